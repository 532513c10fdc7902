#!/usr/bin/env bash
# A real member that is known to differ joins by IST, but its donor refuses to send an SST.
[ "${1:-}" = inside ] || exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/loopback_members"
series=${SKEP_TEST_MARIADB:-11.8} data=$work/2/root/var/lib/mysql

start() { may_fail run_member "$1" "$series" > "$work/$1/log" 2>&1 & }
has_rows() { prints "$2" sql "$1" "SELECT COUNT(*) FROM t.t"; }
insert() { sql 1 "INSERT INTO t.t (v) VALUES (REPEAT('x', 1000000))"; }
is_gone() { [ -z "$(processes_in "$1")" ]; }
stop_second() {
  sql 2 SHUTDOWN
  wait_until 120 is_gone 2
}

unpack skep/mariadb "$series" "$work/image"
for n in 1 2; do
  create_member $n <<END
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="gmcast.listen_addr=tcp://127.0.1.$n:4567;gcache.size=8M;pc.weight=$((3 - n));pc.recovery=false"
[sst]
sst-syslog=-1
END
done
echo "bootstrap-empty 1" > "$work/1/root/skep/control/token"
start 1
wait_until 180 sql 1 "CREATE DATABASE t; CREATE TABLE t.t (id SERIAL PRIMARY KEY, v LONGTEXT)"
start 2
wait_until 300 has_rows 2 0
sql 2 "SET wsrep_on=OFF; INSERT INTO t.t VALUES (1000, 'only here')"
stop_second

touch "$data/skep-inconsistent" # as the agent does after `skep verify --data`
insert
start 2
expect_within "it joins by IST, and keeps its own row" 180 has_rows 2 2
stop_second

# Without its gcache, the donor can offer only an SST.
insert
sql 1 SHUTDOWN
wait_until 120 is_gone 1
rm "$work/1/root/var/lib/mysql/galera.cache"
position=$(run_member 1 "$series" recover 2> /dev/null)
echo "bootstrap-from 2 ${position#* }" > "$work/1/root/skep/control/token"
start 1
wait_until 180 has_rows 1 2
start 2
expect_within "the donor refuses an SST" 180 grep -q "must set its data aside" "$work/1/log"
wait_until 60 grep -q "Will never receive state" "$work/2/log"
kill_in 2
expect_result "the next start leaves the data to the agent" 66 "data is inconsistent" \
  run_member 2 "$series"
expect_success "the row is still there" grep -qa "only here" "$data/t/t.ibd"
kill_in 1
report
