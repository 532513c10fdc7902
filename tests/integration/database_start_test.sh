#!/bin/bash
# Tests skep-db-start against real MariaDB and Galera. SKEP_TEST_MARIADB selects the release series.
#
# Needs root, the images from packaging/images/build, and a few minutes. The test runs in private
# namespaces, so it leaves nothing behind.

set -Eeuo pipefail
trap 'echo "FAIL  line $LINENO: $BASH_COMMAND"' ERR
here=$(cd "$(dirname "$0")" && pwd)
cache=${SKEP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/skep}
if [ "${1:-}" != inside ]; then
    [ "$(id -u)" = 0 ] || { echo "skipped: needs root"; exit 77; }
    [ -d "$cache/images" ] || { echo "skipped: no images in $cache"; exit 77; }
    exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
fi
. "$here/../support/roots"

work=$(mktemp -d /var/tmp/skep-database-start.XXXXXX)
# Unmounting discards everything, without a recursive removal that could cross a mount.
trap 'umount --lazy "$work" && rmdir "$work"' EXIT
mount -t tmpfs none "$work"
ip link set lo up

failures=0
passed() { echo "ok    $*"; }
failed() { echo "FAIL  $*"; failures=$((failures + 1)); }
expect() { # DESCRIPTION EXPECTED ACTUAL
    if [ "$2" = "$3" ]; then passed "$1"; else failed "$1: expected '$2', got '$3'"; fi
}

# Creates a member's root file system, with the same directories as the container.
member() { # N
    make_root "$1"
    cat >"$work/$1/root/etc/mysql/conf.d/skep.cnf" <<END
[mysqld]
bind-address=127.0.1.$1
skip-name-resolve
innodb_buffer_pool_size=16M
innodb_log_file_size=16M
binlog_format=ROW
log_bin=mysql-bin
log_slave_updates=ON
sync_binlog=1
wsrep_gtid_mode=ON
wsrep_gtid_domain_id=700
innodb_autoinc_lock_mode=2
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_cluster_name=trial
wsrep_cluster_address=gcomm://127.0.1.1,127.0.1.2,127.0.1.3
wsrep_node_name=db$1
wsrep_node_address=127.0.1.$1
wsrep_sst_receive_address=127.0.1.$1:44${1}4
wsrep_sst_method=mariabackup
wsrep_sst_auth=mysql:
wsrep_notify_cmd=/usr/local/bin/wsrep-notify
wsrep_status_file=/run/mysqld/wsrep-status.json
wsrep_provider_options="gmcast.listen_addr=tcp://127.0.1.$1:4567;ist.recv_addr=127.0.1.$1:4568;gcache.size=8M;pc.recovery=false"
[sst]
sst-syslog=-1
END
}
token() { echo "${*:2}" >"$work/$1/root/skep/control/token"; }
exec_program() { exec chroot "$work/$1/root" /usr/local/bin/skep-db-start "${@:2}"; }
program() { (exec_program "$@"); }
start() { (exec_program "$@") >"$work/$1/log" 2>&1 & echo $! >"$work/$1/pid"; }
sql() { chroot "$work/$1/root" mariadb -NBe "$2" 2>/dev/null; }
wsrep() { sql "$1" "SHOW STATUS LIKE 'wsrep_$2'" | cut -f2; }
status() { wsrep "$1" local_state_comment; }
synced() { # N: within a minute
    local _
    for _ in {1..300}; do
        if [ "$(status "$1")" = Synced ]; then passed "member $1 is Synced"; return; fi
        kill -0 "$(cat "$work/$1/pid")" 2>/dev/null || break
        sleep 0.2
    done
    failed "member $1 is not Synced"
    tail -n 25 "$work/$1/log"
}
# As in a container, the member's other processes, such as SST scripts, die with the server.
stop_with() { # SIGNAL N
    kill "-$1" "$(cat "$work/$2/pid")"
    wait "$(cat "$work/$2/pid")" 2>/dev/null || true
    kill_in "$2"
}
crash() { stop_with KILL "$1"; }
stop() { stop_with TERM "$1"; }
# Waits for the view without member 3. A statement during a view change may be rejected.
await_two_members() {
    local _ query="SELECT COUNT(*) FROM information_schema.GLOBAL_STATUS
        WHERE (VARIABLE_NAME, VARIABLE_VALUE) IN
        (('WSREP_CLUSTER_SIZE', '2'), ('WSREP_LOCAL_STATE_COMMENT', 'Synced'))"
    for _ in {1..300}; do
        if [ "$(sql 1 "$query")$(sql 2 "$query")" = 22 ]; then return; fi
        sleep 0.2
    done
    failed "members 1 and 2 did not continue without 3"
}
refused() { # N STATUS PATTERN [ARGUMENT...]; expects that exit status and message
    local code=0
    timeout -s KILL 60 chroot "$work/$1/root" /usr/local/bin/skep-db-start "${@:4}" \
        >"$work/$1/log" 2>&1 || code=$?
    expect "refused with $2" "$2" "$code"
    if grep -q "$3" "$work/$1/log"; then passed "prints '$3'"; return; fi
    failed "does not print '$3'"
    cat "$work/$1/log"
}
# The SST script also runs for IST, but only during a real SST does it wait for a stream.
joined_by() { # SST|IST, for member 3
    local kind=IST
    if grep -q "Waiting for SST streaming to complete" "$work/3/log"; then kind=SST; fi
    expect "member 3 joined by $1" "$1" "$kind"
}
position() { program "$1" recover 2>"$work/$1/recovery" | sed 's/^recovered //'; }

unpack_database
for n in 1 2 3; do member $n; done
data=$work/1/root/var/lib/mysql control=$work/1/root/skep/control
volume=$work/3/root/skep/volume

echo "-- position recovery on an empty directory changes nothing"
expect "no position" 00000000-0000-0000-0000-000000000000:-1 "$(position 1)"
expect "nothing was created" "" "$(ls -A "$data")"

echo "-- an invalid token is rejected"
token 1 bootstrap-everything 1
refused 1 64 "not a valid token"
token 1 bootstrap-from 2 00000000-0000-0000-0000-000000000000:-1
refused 1 64 "cannot bootstrap from"
token 1 bootstrap-empty x
refused 1 64 "not a valid epoch"
refused 1 64 "is not allowed" --wsrep-new-cluster
expect "no epoch is recorded" "" "$(cat "$control/epoch" 2>/dev/null || true)"

echo "-- a first bootstrap is killed just before it records its epoch"
token 1 bootstrap-empty 3
{ strace -P /skep/control/epoch.new -e inject=rename:signal=KILL \
    chroot "$work/1/root" /usr/local/bin/skep-db-start; } >"$work/1/log" 2>&1 || true
expect "no epoch is recorded" "" "$(cat "$control/epoch" 2>/dev/null || true)"
expect "the bootstrap is already marked" "epoch 3" "$(cat "$control/bootstrapping")"

echo "-- an unknown setting is named in the error"
sed -i "s/^\[mysqld\]/&\nno_such_setting=1/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 bootstrap-empty 2
refused 1 69 "refused: mariadb-install-db failed: .*no_such_setting"
sed -i "/^no_such_setting/d" "$work/1/root/etc/mysql/conf.d/skep.cnf"

echo "-- a new cluster is bootstrapped in an empty directory"
token 1 bootstrap-empty 3
start 1
synced 1
expect "the token is consumed" "" "$(ls "$control/token" 2>/dev/null || true)"
expect "epoch is recorded" 3 "$(cat "$control/epoch")"
expect "the bootstrap is marked" "epoch 3" "$(cat "$control/bootstrapping")"
expect "mysql has its account" "mysql@localhost" "$(chroot --userspec=mysql:mysql "$work/1/root" \
    mariadb -NBe 'SELECT current_user()' 2>/dev/null)"
expect "another user cannot log in as root" 1 \
    "$(chroot --userspec=nobody:nogroup "$work/1/root" mariadb -u root -e 'DO 1' 2>&1 |
        grep -c 'Access denied' || true)"
expect "the server replaced the start program" mariadbd "$(cat "/proc/$(cat "$work/1/pid")/comm")"
sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); INSERT INTO d.t VALUES (1)"
state=$(wsrep 1 cluster_state_uuid)

echo "-- a token cannot be used twice"
crash 1
token 1 bootstrap-empty 3
refused 1 64 "epoch 3 is not above 3"
expect "the refused token is moved away" "bootstrap-empty 3" "$(cat "$control/token.refused")"

echo "-- a new cluster replaces only the data of an unconfirmed bootstrap"
found=$(position 1)
[[ $found =~ ^$state:[0-9]+$ ]] && passed "recovers $found" || failed "recovers '$found'"
rm "$control/bootstrapping"
token 1 bootstrap-empty 4
refused 1 65 "already holds a database"
echo "epoch 3" >"$control/bootstrapping"
token 1 bootstrap-empty 5
cp -a "$data" "$work/1/saved"
start 1
synced 1
expect "the old data is set aside" t.ibd "$(cd "$work/1/root/skep/volume/replaced.5/d" && ls t.ibd)"
expect "the new database is empty" "" "$(sql 1 "SHOW DATABASES LIKE 'd'")"
stop 1
rm -rf "$control/bootstrapping" "$work/1/root/skep/volume/replaced.5"
find "$data" -mindepth 1 -delete
cp -a "$work/1/saved/." "$data"

echo "-- bootstrapping from a position"
seqno=${found##*:}
token 1 bootstrap-from 6 "$state:$((seqno + 1))"
refused 1 66 "asked to bootstrap from"
token 1 bootstrap-from 7 "$found"
start 1
synced 1
expect "the row is there" 1 "$(sql 1 'SELECT count(*) FROM d.t')"
expect "same cluster UUID" "$state" "$(wsrep 1 cluster_state_uuid)"

echo "-- joining: rsync, then mariabackup"
token 2 join-rsync 7
SECONDS=0
start 2
synced 2
echo "      $SECONDS s"
grep -q "wsrep_sst_rsync" "$work/2/log" && passed "by rsync" || failed "not by rsync"
SECONDS=0
start 3
synced 3
echo "      $SECONDS s"
joined_by SST
for n in 2 3; do expect "row on member $n" 1 "$(sql $n 'SELECT count(*) FROM d.t')"; done

echo "-- a crashed member rejoins by IST"
crash 3
await_two_members
sql 1 "INSERT INTO d.t VALUES (2), (3)"
start 3
synced 3
expect "rows on member 3" 3 "$(sql 3 'SELECT count(*) FROM d.t')"
grep -q "starting mariadbd .*--wsrep_start_position=$state:" "$work/3/log" &&
    passed "with its position" || failed "without a position"
joined_by IST

echo "-- a member keeps its position if the requested transfer never began"
crash 3
await_two_members
sql 1 "INSERT INTO d.t VALUES (4); SET GLOBAL wsrep_desync=ON"
sql 2 "SET GLOBAL wsrep_desync=ON"
found=$(position 3)
start 3
for _ in {1..300}; do grep -q "No donor candidates" "$work/3/log" && break; sleep 0.2; done
crash 3
expect "Galera has zeroed the UUID" 00000000-0000-0000-0000-000000000000 \
    "$(sed -n 's/^uuid: *//p' "$work/3/root/var/lib/mysql/grastate.dat")"
again=$(position 3)
expect "its position is found" "$found" "$again"
[ "$found" = "$again" ] || tail -n 25 "$work/3/recovery"
for n in 1 2; do sql $n "SET GLOBAL wsrep_desync=OFF"; done
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
joined_by IST

echo "-- data from another cluster is not overwritten"
crash 3
echo 0dae1307-1606-11e4-aa94-5255b1455aa0 >"$work/3/root/skep/control/cluster-uuid"
chown 0:0 "$work/3/root/var/lib/mysql/ibdata1" # as after unpacking an archive
files() { find "$work/3/root/var/lib/mysql" -printf '%P %i %s %T@ %U:%G %m\n' | sort; }
before=$(files)
refused 3 66 "has state UUID $state, but the cluster has 0dae1307"
expect "nothing was touched" "" "$(diff <(echo "$before") <(files))"
echo "$state" >"$work/3/root/skep/control/cluster-uuid" # for all starts that follow

echo "-- a database without grastate.dat, such as a backup, is not overwritten"
rm -f "$work/3/root/var/lib/mysql"/{grastate.dat,skep-intact}
before=$(files)
refused 3 66 "holds a database without grastate.dat"
expect "nothing was touched" "" "$(diff <(echo "$before") <(files))"
token 3 join-sst 7
SKEP_VOLUME=/tmp refused 3 66 "cannot be renamed within its volume"
expect "nothing was touched" "" "$(diff <(echo "$before") <(files))"
rm "$work/3/root/skep/control/token"

echo "-- the position is recovered despite a corrupt grastate.dat"
echo "garbage" >"$work/3/root/var/lib/mysql/grastate.dat"
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
joined_by IST

echo "-- an interrupted SST leaves no position"
stop 3
touch "$work/3/root/var/lib/mysql/sst_in_progress"
echo 1 >"$work/3/root/var/lib/mysql/wsrep_sst.pid" # the id of an unrelated process
expect "no position" 00000000-0000-0000-0000-000000000000:-1 "$(position 3)"
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
joined_by SST

echo "-- a member without state does not restore a view of only itself"
stop 3
alone=0dae1307-1606-11e4-aa94-5255b1455aa0
sed -i "s/pc.recovery=false/pc.recovery=true/" "$work/3/root/etc/mysql/conf.d/skep.cnf"
touch "$work/3/root/var/lib/mysql/sst_in_progress"
printf '%s\n' "my_uuid: $alone" "#vwbeg" "view_id: 3 $alone 12" "bootstrap: 0" \
    "member: $alone 1" "#vwend" >"$work/3/root/var/lib/mysql/gvwstate.dat"
start 3
synced 3
expect "same cluster UUID on member 3" "$state" "$(wsrep 3 cluster_state_uuid)"
expect "the view is set aside" "member: $alone 1" \
    "$(grep ^member: "$work/3/root/skep/control/gvwstate.single-member")"
crash 3
rm "$work/3/root/skep/control/gvwstate.single-member"
touch "$work/3/root/var/lib/mysql/sst_in_progress"
start 3
synced 3
expect "a view with other members is kept" "" \
    "$(ls "$work/3/root/skep/control/gvwstate.single-member" 2>/dev/null || true)"
sed -i "s/pc.recovery=true/pc.recovery=false/" "$work/3/root/etc/mysql/conf.d/skep.cnf"

echo "-- the server does not start if recovery fails"
stop 2
mv "$work/2/root/var/lib/mysql/ibdata1" "$work/2/ibdata1"
echo "garbage" >"$work/2/root/var/lib/mysql/ibdata1"
refused 2 67 "no position could be recovered from /var/lib/mysql: .*InnoDB"

stop 3
stop 1

echo "-- a member that was ahead of the cluster may bootstrap, but not join"
found=$(position 1)
sed -i "s/^uuid:.*/uuid:    00000000-0000-0000-0000-000000000000/; s/^seqno:.*/seqno:   -1/" \
    "$data/grastate.dat"
expect "no position without the marker" 00000000-0000-0000-0000-000000000000:-1 "$(position 1)"
echo "${found##*:} 2" >"$data/skep-ahead"
expect "its position is found" "$found" "$(position 1)"
refused 1 66 "transactions that the cluster does not have"
token 1 bootstrap-from 8 "$found"
start 1
synced 1
expect "rows on member 1" 4 "$(sql 1 'SELECT count(*) FROM d.t')"
expect "same cluster UUID on member 1" "$state" "$(wsrep 1 cluster_state_uuid)"
expect "the marker is gone" "" "$(ls "$data/skep-ahead" 2>/dev/null || true)"

echo "-- a forced SST happens once"
token 3 join-sst 8
start 3
synced 3
joined_by SST
expect "the log says where the data is" 1 "$(grep -c "old data to replaced.8" "$work/3/log")"
stop 3
token 3 join-sst 8
refused 3 64 "epoch 8 is not above 8"
start 3
synced 3
joined_by IST
stop 3

echo "-- a forced SST still happens if the server fails after the token was consumed"
mkdir -p "$work/3/root/usr/local/sbin"
printf '#!/bin/sh\nexit 9\n' >"$work/3/root/usr/local/sbin/mariadbd"
chmod 755 "$work/3/root/usr/local/sbin/mariadbd"
token 3 join-sst 9
refused 3 9 "joining without a position"
rm "$work/3/root/usr/local/sbin/mariadbd"
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
stop 3

echo "-- a forced SST keeps the old data"
rm -r "$volume"/replaced.*
before=$(ls -A "$volume/data")
token 3 join-sst 10
start 3
synced 3
joined_by SST
expect "every file is set aside" "$before" "$(ls -A "$volume/replaced.10")"
expect "including the tables" "$volume/replaced.10/d/t.ibd" "$(ls "$volume/replaced.10/d/t.ibd")"
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
stop 3

echo "-- without space for the old data, a forced SST waits"
mount -o "remount,size=$(($(du -sk "$volume" | cut -f1) + 1024))k" "$volume"
before=$(files)
token 3 join-sst 11
refused 3 72 "no space to keep the old data"
expect "nothing was touched" "" "$(diff <(echo "$before") <(files))"
expect "nothing more is set aside" "$volume/replaced.10" "$(ls -d "$volume"/replaced.*)"
mount -o remount,size=1g "$volume"
start 3
synced 3
joined_by SST
series=$(sql 3 'SELECT VERSION()' | cut -d. -f1,2)
expect "the series is recorded after an SST" "$series" "$(cat "$volume/data/skep-series")"

echo "-- two members crash during DDL: one bootstraps, and the other needs an SST"
. "$here/../support/slow_change"
sql 1 "USE d; $slow_table"
found=$state:$(wsrep 1 last_committed)
{ sql 1 "USE d; $slow_change" || true; } &
for _ in {1..300}; do
    [ "$(sql 1 "$slow_change_runs")$(sql 3 "$slow_change_runs")" = 11 ] && break
    sleep 0.1
done
crash 3
crash 1
expect "Galera has zeroed the UUID" 00000000-0000-0000-0000-000000000000 \
    "$(sed -n 's/^uuid: *//p' "$data/grastate.dat")"
expect "recovery is repeatable" "$found $found" "$(position 1) $(position 1)"
sed -i "s/pc.recovery=/pc.weight=2;&/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 bootstrap-from 12 "$found"
start 1
synced 1
expect "same cluster UUID on member 1" "$state" "$(wsrep 1 cluster_state_uuid)"
expect "its gcache was discarded" $((${found##*:} + 1)) "$(wsrep 1 local_cached_downto)"
# Member 1 keeps quorum on its own, but is not available as a donor.
sql 1 "SET GLOBAL wsrep_desync=ON"
start 3
for _ in {1..300}; do grep -q "No donor candidates" "$work/3/log" && break; sleep 0.2; done
crash 3
expect "an SST that never began leaves the position" "$found" "$(position 3)"
for _ in {1..300}; do [ "$(wsrep 1 cluster_size)" = 1 ] && break; sleep 0.2; done
sql 1 "SET GLOBAL wsrep_desync=OFF"
start 3
synced 3
joined_by SST
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
expect "the marker is gone" "" \
    "$(ls "$data/skep-interrupted-ddl" "$volume/data/skep-interrupted-ddl" 2>/dev/null || true)"

echo "-- a member that loses a vote is recognized even if wsrep-notify has not marked it"
sql 3 "SET wsrep_on=OFF; INSERT INTO d.t VALUES (5)"
sql 1 "INSERT INTO d.t VALUES (5)"
for _ in {1..300}; do [ "$(status 3)" = Inconsistent ] && break; sleep 0.2; done
crash 3
rm -f "$volume/data/skep-inconsistent"
refused 3 66 "data is inconsistent"
stop 1

echo "-- a server of the wrong release series does not open the data"
SKEP_SERIES=10.6 refused 1 71 "the cluster needs 10.6"
echo 99.1 >"$data/skep-series"
refused 1 71 "was used by 99.1"
refused 1 71 "was used by 99.1" recover
echo 10.6 >"$data/skep-series"
position 1 >/dev/null
expect "a newer server records its series" "$series" "$(cat "$data/skep-series")"

echo "-- a member that restores its view by itself keeps the GTID domain"
sed -i "s/pc.recovery=false/pc.recovery=true/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 bootstrap-from 13 "$(position 1)"
start 1
synced 1
crash 1
start 1
synced 1
expect "a write is logged in that domain" 700 \
    "$(sql 1 "CREATE DATABASE domain; SELECT SUBSTRING_INDEX(@@last_gtid, '-', 1)")"
stop 1

echo "-- a member that had only received more than its group is not ahead"
found=$(position 1)
echo "999999 ${found##*:}" >"$data/skep-ahead"
touch "$data/ibtmp1"
expect "its position is recovered" "$found" "$(position 1)"
expect "the marker is gone" "" "$(find "$data" -name skep-ahead)"

echo "-- a member that has applied more does not join"
echo "999999 $((${found##*:} - 1))" >"$data/skep-ahead"
touch "$data/ibtmp1"
ln -s /skep/control/victim "$data/grastate.dat.new"
refused 1 66 "the cluster does not have"
expect "the symbolic link was not followed" "" "$(find "$control" -name victim)"

echo "-- inconsistent data is never overwritten"
mv "$data/skep-ahead" "$data/skep-inconsistent"
refused 1 66 inconsistent
token 1 join-sst 14
refused 1 66 inconsistent
expect "its position is still recovered" "$found" "$(position 1)"
echo "-- $failures failed"
exit $((failures > 0))
