#!/bin/bash
# Tests skep-db-start against real MariaDB and Galera. SKEP_TEST_MARIADB selects the release series.
#
# Needs root, the images from packaging/images/build, and a few minutes. The test runs in private
# namespaces, so it leaves nothing behind.
[ "${1:-}" = inside ] || exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/roots"
cache=${SKEP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/skep}

work=$(mktemp -d /var/tmp/skep-database-start.XXXXXX)
# Unmounting discards everything, without a recursive removal that could cross a mount.
trap 'umount --lazy "$work" && rmdir "$work"' EXIT
mount -t tmpfs none "$work" || exit
ip link set lo up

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
has_settled() { prints Synced status "$1" || ! kill -0 "$(cat "$work/$1/pid")" 2>/dev/null; }
synced() { # N
    if wait_until 120 has_settled "$1" && prints Synced status "$1"; then
        pass "member $1 is Synced"
    else
        fail "member $1 is Synced" "$(tail -n 25 "$work/$1/log")"
    fi
}
# As in a container, the member's other processes, such as SST scripts, die with the server.
stop_with() { # SIGNAL N
    kill_job "$(cat "$work/$2/pid")" "-$1"
    kill_in "$2"
}
crash() { stop_with KILL "$1"; }
stop() { stop_with TERM "$1"; }
# Waits for the view without member 3. A statement during a view change may be rejected.
await_two_members() {
    local n query="SELECT COUNT(*) FROM information_schema.GLOBAL_STATUS
        WHERE (VARIABLE_NAME, VARIABLE_VALUE) IN
        (('WSREP_CLUSTER_SIZE', '2'), ('WSREP_LOCAL_STATE_COMMENT', 'Synced'))"
    for n in 1 2; do wait_until 60 prints 2 sql $n "$query"; done
}
refused() { # N STATUS PATTERN [ARGUMENT...]; expects that exit status and message
    expect_result "refused with $2: $3" "$2" "$3" \
        timeout -s KILL 60 chroot "$work/$1/root" /usr/local/bin/skep-db-start "${@:4}"
}
# The SST script also runs for IST, but only during a real SST does it wait for a stream.
joined_by() { # SST|IST, for member 3
    local kind=IST
    if grep -q "Waiting for SST streaming to complete" "$work/3/log"; then kind=SST; fi
    expect_eq "member 3 joined by $1" "$kind" "$1"
}
position() { program "$1" recover 2>"$work/$1/recovery" | sed 's/^recovered //'; }

unpack_database || exit
for n in 1 2 3; do member $n; done
data=$work/1/root/var/lib/mysql control=$work/1/root/skep/control
volume=$work/3/root/skep/volume status_file=$work/3/root/run/mysqld/wsrep-status.json

echo "-- position recovery on an empty directory changes nothing"
expect_eq "no position" "$(position 1)" 00000000-0000-0000-0000-000000000000:-1
expect_eq "nothing was created" "$(ls -A "$data")" ""

echo "-- an invalid token is rejected"
token 1 bootstrap-everything 1
refused 1 64 "not a valid token"
token 1 bootstrap-from 2 00000000-0000-0000-0000-000000000000:-1
refused 1 64 "cannot bootstrap from"
token 1 bootstrap-empty x
refused 1 64 "not a valid epoch"
refused 1 64 "is not allowed" --wsrep-new-cluster
expect_success "no epoch is recorded" test ! -e "$control/epoch"

echo "-- a first bootstrap is killed just before it records its epoch"
token 1 bootstrap-empty 3
{ strace -P /skep/control/epoch.new -e inject=rename:signal=KILL \
    chroot "$work/1/root" /usr/local/bin/skep-db-start; } >"$work/1/log" 2>&1 || true
expect_success "no epoch is recorded" test ! -e "$control/epoch"
expect_eq "the bootstrap is already marked" "$(cat "$control/bootstrapping")" "epoch 3"

echo "-- an unknown setting is named in the error"
sed -i "s/^\[mysqld\]/&\nno_such_setting=1/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 bootstrap-empty 2
refused 1 69 "refused: mariadb-install-db failed: .*no_such_setting"
sed -i "/^no_such_setting/d" "$work/1/root/etc/mysql/conf.d/skep.cnf"

echo "-- a new cluster is bootstrapped in an empty directory"
token 1 bootstrap-empty 3
start 1
synced 1
expect_success "the token is consumed" test ! -e "$control/token"
expect_eq "epoch is recorded" "$(cat "$control/epoch")" 3
expect_eq "the bootstrap is marked" "$(cat "$control/bootstrapping")" "epoch 3"
expect_eq "mysql has its account" "$(chroot --userspec=mysql:mysql "$work/1/root" \
    mariadb -NBe 'SELECT current_user()' 2>/dev/null)" "mysql@localhost"
expect_result "another user cannot log in as root" 1 'Access denied' \
    chroot --userspec=nobody:nogroup "$work/1/root" mariadb -u root -e 'DO 1'
expect_eq "the server replaced the start program" "$(cat "/proc/$(cat "$work/1/pid")/comm")" mariadbd
sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); INSERT INTO d.t VALUES (1)"
state=$(wsrep 1 cluster_state_uuid)

echo "-- a token cannot be used twice"
crash 1
token 1 bootstrap-empty 3
refused 1 64 "epoch 3 is not above 3"
expect_eq "the refused token is moved away" "$(cat "$control/token.refused")" "bootstrap-empty 3"

echo "-- a new cluster replaces only the data of an unconfirmed bootstrap"
found=$(position 1)
expect_output "recovers $found" "^$state:[0-9]+$" echo "$found"
rm "$control/bootstrapping"
token 1 bootstrap-empty 4
refused 1 65 "already holds a database"
echo "epoch 3" >"$control/bootstrapping"
token 1 bootstrap-empty 5
cp -a "$data" "$work/1/saved"
start 1
synced 1
expect_eq "the old data is set aside" "$(cd "$work/1/root/skep/volume/replaced.5/d" && ls t.ibd)" t.ibd
expect_eq "the new database is empty" "$(sql 1 "SHOW DATABASES LIKE 'd'")" ""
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
expect_eq "the row is there" "$(sql 1 'SELECT count(*) FROM d.t')" 1
expect_eq "same cluster UUID" "$(wsrep 1 cluster_state_uuid)" "$state"

echo "-- joining: rsync, then mariabackup"
token 2 join-rsync 7
SECONDS=0
start 2
synced 2
echo "      $SECONDS s"
expect_success "by rsync" grep -q wsrep_sst_rsync "$work/2/log"
SECONDS=0
start 3
synced 3
echo "      $SECONDS s"
joined_by SST
for n in 2 3; do expect_eq "row on member $n" "$(sql $n 'SELECT count(*) FROM d.t')" 1; done

echo "-- a crashed member rejoins by IST"
crash 3
await_two_members
sql 1 "INSERT INTO d.t VALUES (2), (3)"
start 3
synced 3
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 3
expect_success "with its position" \
    grep -q "starting mariadbd .*--wsrep_start_position=$state:" "$work/3/log"
joined_by IST

echo "-- a member keeps its position if the requested transfer never began"
crash 3
await_two_members
sql 1 "INSERT INTO d.t VALUES (4); SET GLOBAL wsrep_desync=ON"
sql 2 "SET GLOBAL wsrep_desync=ON"
found=$(position 3)
start 3
wait_until 60 grep -q "No donor candidates" "$work/3/log"
crash 3
expect_eq "Galera has zeroed the UUID" \
    "$(sed -n 's/^uuid: *//p' "$work/3/root/var/lib/mysql/grastate.dat")" 00000000-0000-0000-0000-000000000000
again=$(position 3)
expect_eq "its position is found" "$again" "$found"
[ "$found" = "$again" ] || tail -n 25 "$work/3/recovery"
for n in 1 2; do sql $n "SET GLOBAL wsrep_desync=OFF"; done
start 3
synced 3
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 4
joined_by IST

echo "-- data from another cluster is not overwritten"
crash 3
echo 0dae1307-1606-11e4-aa94-5255b1455aa0 >"$work/3/root/skep/control/cluster-uuid"
chown 0:0 "$work/3/root/var/lib/mysql/ibdata1" # as after unpacking an archive
files() { find "$work/3/root/var/lib/mysql" -printf '%P %i %s %T@ %U:%G %m\n' | sort; }
before=$(files)
refused 3 66 "has state UUID $state, but the cluster has 0dae1307"
expect_eq "nothing was touched" "$(diff <(echo "$before") <(files))" ""
echo "$state" >"$work/3/root/skep/control/cluster-uuid" # for all starts that follow

echo "-- a database without grastate.dat, such as a backup, is not overwritten"
rm -f "$work/3/root/var/lib/mysql"/{grastate.dat,skep-intact}
before=$(files)
refused 3 66 "holds a database without grastate.dat"
expect_eq "nothing was touched" "$(diff <(echo "$before") <(files))" ""
token 3 join-sst 7
SKEP_VOLUME=/tmp refused 3 66 "cannot be renamed within its volume"
expect_eq "nothing was touched" "$(diff <(echo "$before") <(files))" ""
rm "$work/3/root/skep/control/token"

echo "-- the position is recovered despite a corrupt grastate.dat"
echo "garbage" >"$work/3/root/var/lib/mysql/grastate.dat"
start 3
synced 3
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 4
joined_by IST

echo "-- an interrupted SST leaves no position"
stop 3
touch "$work/3/root/var/lib/mysql/sst_in_progress"
echo 1 >"$work/3/root/var/lib/mysql/wsrep_sst.pid" # the id of an unrelated process
expect_eq "no position" "$(position 3)" 00000000-0000-0000-0000-000000000000:-1
start 3
synced 3
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 4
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
expect_eq "same cluster UUID on member 3" "$(wsrep 3 cluster_state_uuid)" "$state"
expect_eq "the view is set aside" \
    "$(grep ^member: "$work/3/root/skep/control/gvwstate.single-member")" "member: $alone 1"
crash 3
rm "$work/3/root/skep/control/gvwstate.single-member"
touch "$work/3/root/var/lib/mysql/sst_in_progress"
start 3
synced 3
expect_success "a view with other members is kept" \
    test ! -e "$work/3/root/skep/control/gvwstate.single-member"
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
echo "${found##*:} 2" >"$data/skep-ahead"
expect_eq "its position is found" "$(position 1)" "$found"
refused 1 66 "transactions that the cluster does not have"
token 1 bootstrap-from 8 "$found"
start 1
synced 1
expect_eq "rows on member 1" "$(sql 1 'SELECT count(*) FROM d.t')" 4
expect_eq "same cluster UUID on member 1" "$(wsrep 1 cluster_state_uuid)" "$state"
expect_success "the marker is gone" test ! -e "$data/skep-ahead"

echo "-- a forced SST happens once"
token 3 join-sst 8
start 3
synced 3
joined_by SST
expect_eq "the log says where the data is" "$(grep -c "old data to replaced.8" "$work/3/log")" 1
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
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 4
stop 3

echo "-- a forced SST keeps the old data"
rm -r "$volume"/replaced.*
before=$(ls -A "$volume/data")
token 3 join-sst 10
start 3
synced 3
joined_by SST
expect_eq "every file is set aside" "$(ls -A "$volume/replaced.10")" "$before"
expect_eq "including the tables" "$(ls "$volume/replaced.10/d/t.ibd")" "$volume/replaced.10/d/t.ibd"
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 4
stop 3

echo "-- without space for the old data, a forced SST waits"
mount -o "remount,size=$(($(du -sk "$volume" | cut -f1) + 1024))k" "$volume"
before=$(files)
token 3 join-sst 11
refused 3 72 "no space to keep the old data"
expect_eq "nothing was touched" "$(diff <(echo "$before") <(files))" ""
expect_eq "nothing more is set aside" "$(ls -d "$volume"/replaced.*)" "$volume/replaced.10"
mount -o remount,size=1g "$volume"
start 3
synced 3
joined_by SST
series=$(sql 3 'SELECT VERSION()' | cut -d. -f1,2)
expect_eq "the series is recorded after an SST" "$(cat "$volume/data/skep-series")" "$series"

echo "-- two members crash during DDL: one bootstraps, and the other needs an SST"
. "$root/tests/support/slow_change"
sql 1 "USE d; $slow_table"
found=$state:$(wsrep 1 last_committed)
may_fail sql 1 "USE d; $slow_change" &
for n in 1 3; do wait_until 60 prints 1 sql $n "$slow_change_runs"; done
crash 3
crash 1
expect_eq "Galera has zeroed the UUID" \
    "$(sed -n 's/^uuid: *//p' "$data/grastate.dat")" 00000000-0000-0000-0000-000000000000
expect_eq "the status file lists no error" "$(jq -c .errors "$status_file")" "[]"
expect_eq "recovery is repeatable" "$(position 1) $(position 1)" "$found $found"
sed -i "s/pc.recovery=/pc.weight=2;&/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 bootstrap-from 12 "$found"
start 1
synced 1
expect_eq "same cluster UUID on member 1" "$(wsrep 1 cluster_state_uuid)" "$state"
expect_eq "its gcache was discarded" "$(wsrep 1 local_cached_downto)" $((${found##*:} + 1))
refused 3 66 "without a valid state"
touch "$volume/data/skep.no-vote-lost" # as the agent does after reading the status file
# Member 1 keeps quorum on its own, but is not available as a donor.
sql 1 "SET GLOBAL wsrep_desync=ON"
start 3
wait_until 60 grep -q "No donor candidates" "$work/3/log"
crash 3
expect_eq "an SST that never began leaves the position" "$(position 3)" "$found"
wait_until 60 prints 1 wsrep 1 cluster_size
sql 1 "SET GLOBAL wsrep_desync=OFF"
start 3
synced 3
joined_by SST
expect_eq "rows on member 3" "$(sql 3 'SELECT count(*) FROM d.t')" 4
expect_eq "the markers are gone" \
    "$(find "$data" "$volume/data" -name skep-interrupted-ddl -o -name skep.no-vote-lost)" ""

echo "-- a member that loses a vote is recognized even if wsrep-notify has not marked it"
sql 3 "SET wsrep_on=OFF; INSERT INTO d.t VALUES (5)"
sql 1 "INSERT INTO d.t VALUES (5)"
wait_until 60 prints Inconsistent status 3
crash 3
rm -f "$volume/data/skep-inconsistent"
refused 3 66 "data is inconsistent"

# Removes the traces of a lost vote that a power cut can take with it.
forget_vote() {
    expect_output "the status file lists an error" '^[1-9]' jq '.errors | length' "$status_file"
    rm -f "$volume/data/skep-inconsistent" "$status_file"
}
rejoin_by_sst() { # EPOCH
    rm -rf "$volume"/replaced.* "$volume/data/skep-inconsistent"
    wait_until 60 prints 1 wsrep 1 cluster_size
    token 3 join-sst "$1"
    start 3
    synced 3
}

echo "-- it is not overwritten if the power fails before anything records the vote"
rejoin_by_sst 12
sql 3 "SET wsrep_on=OFF; INSERT INTO d.t VALUES (6)"
sql 1 "INSERT INTO d.t VALUES (6)"
wait_until 60 prints Inconsistent status 3
crash 3
forget_vote
refused 3 66 "without a valid state"

echo "-- nor if it had shut down by then"
rejoin_by_sst 13
sql 3 "CREATE TABLE d.own (i INT PRIMARY KEY); SET wsrep_on=OFF; INSERT INTO d.own VALUES (1)"
sql 1 "SET wsrep_sync_wait=1; INSERT INTO d.own VALUES (1)"
wait_until 60 prints Inconsistent status 3
stop 3
forget_vote
refused 3 66 "without a valid state"

echo "-- nor if a write set failed during IST, where there is no vote"
rejoin_by_sst 14
sql 3 "SET wsrep_on=OFF; INSERT INTO d.t VALUES (7)"
stop 3
sql 1 "INSERT INTO d.t VALUES (7)"
start 3
wait_until 120 grep -q "Inconsistency detected" "$work/3/log"
wait_until 60 grep -q 00000000-0000 "$volume/data/grastate.dat"
may_fail crash 3 # It may have exited.
forget_vote
refused 3 66 "without a valid state"
stop 1

echo "-- a server of the wrong release series does not open the data"
SKEP_SERIES=10.6 refused 1 71 "the cluster needs 10.6"
echo 99.1 >"$data/skep-series"
refused 1 71 "was used by 99.1"
refused 1 71 "was used by 99.1" recover
echo 10.6 >"$data/skep-series"
position 1 >/dev/null
expect_eq "a newer server records its series" "$(cat "$data/skep-series")" "$series"

echo "-- a member that restores its view by itself keeps the GTID domain"
sed -i "s/pc.recovery=false/pc.recovery=true/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 bootstrap-from 13 "$(position 1)"
start 1
synced 1
crash 1
start 1
synced 1
expect_eq "a write is logged in that domain" \
    "$(sql 1 "CREATE DATABASE domain; SELECT SUBSTRING_INDEX(@@last_gtid, '-', 1)")" 700
stop 1

echo "-- a member that had only received more than its group is not ahead"
found=$(position 1)
echo "999999 ${found##*:}" >"$data/skep-ahead"
touch "$data/ibtmp1"
expect_eq "its position is recovered" "$(position 1)" "$found"
expect_eq "the marker is gone" "$(find "$data" -name skep-ahead)" ""

echo "-- a member that has applied more does not join"
echo "999999 $((${found##*:} - 1))" >"$data/skep-ahead"
touch "$data/ibtmp1"
ln -s /skep/control/victim "$data/grastate.dat.new"
refused 1 66 "the cluster does not have"
expect_eq "the symbolic link was not followed" "$(find "$control" -name victim)" ""

echo "-- inconsistent data is never overwritten"
mv "$data/skep-ahead" "$data/skep-inconsistent"
refused 1 66 inconsistent
token 1 join-sst 14
refused 1 66 inconsistent
expect_eq "its position is still recovered" "$(position 1)" "$found"
report
