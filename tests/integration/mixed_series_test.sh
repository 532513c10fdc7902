#!/usr/bin/env bash
# A real 10.11 donor sends an IST to an 11.8 joiner, but refuses an SST before it does any harm.
# Soak only, because it builds the 10.11 image.
. "$(dirname "$0")/../support/checks"
if [ "${1:-}" != inside ]; then
  "$root/packaging/images/build" --mariadb 10.11 || exit
  exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
fi
. "$root/tests/support/loopback_members"
declare -A series pid

create() { # MEMBER SERIES
  series[$1]=$2
  [ -d "$work/$2" ] || unpack skep/mariadb "$2" "$work/$2"
  ln -sfn "$2" "$work/image"
  create_member "$1" <<END
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="gmcast.listen_addr=tcp://127.0.1.$1:4567;gcache.size=8M;pc.weight=$((4 - $1));pc.recovery=false"
[sst]
sst-syslog=-1
END
}
run() { run_member "$1" "${series[$1]}" "${@:2}"; }
start() { may_fail run "$1" > "$work/$1/log" 2>&1 & pid[$1]=$!; }
has_rows() { prints "$2" sql "$1" "SELECT COUNT(*) FROM t.t"; }
insert() { sql 1 "INSERT INTO t.t (v) VALUES (REPEAT('x', 1000000))"; }

create 1 10.11
create 2 10.11
create 3 11.8
echo "bootstrap-empty 1" > "$work/1/root/skep/control/token"
start 1
wait_until 60 sql 1 "CREATE DATABASE t; CREATE TABLE t.t (id SERIAL PRIMARY KEY, v LONGTEXT)"
start 2
expect_within "an SST within a series works" 90 has_rows 2 0
insert
wait_until 10 has_rows 2 1
kill_in 2

cp -a "$work/2/root/var/lib/mysql/." "$work/3/root/var/lib/mysql"
insert
start 3
expect_within "11.8 recovers the data of a crashed 10.11 member and joins" 90 has_rows 3 2
expect_output "the donor has learned its series" /mariadb-11.8/ cat "$work/1/log"
expect_output "it joined by IST" "Running IST" cat "$work/3/log"
sql 3 SHUTDOWN
wait "${pid[3]}"
position=$(run 3 recover 2> /dev/null)

# Without its gcache, the donor can offer only an SST.
insert
sql 1 SHUTDOWN
wait "${pid[1]}"
rm "$work/1/root/var/lib/mysql/galera.cache"
echo "bootstrap-from 2 $(run 1 recover 2> /dev/null | cut -d' ' -f2)" > "$work/1/root/skep/control/token"
start 1
wait_until 60 has_rows 1 3
start 3
expect_within "the donor refuses an SST" 60 grep -q "refusing an SST" "$work/1/log"
wait_until 30 grep -q "Will never receive state" "$work/3/log"
kill_in 3
expect_eq "the joiner keeps its data and position" "$(run 3 recover 2> /dev/null)" "$position"
expect_success "the donor keeps serving" insert
kill_in 1
report
