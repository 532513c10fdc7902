#!/bin/bash
# The start program of the database container against the real MariaDB and Galera.
#
# Needs root, the container images in the cache (packaging/images/build), and two minutes.  Runs in
# network, mount and process namespaces of its own: whatever happens, nothing is left running.

set -Eeuo pipefail
trap 'echo "FAIL  line $LINENO: $BASH_COMMAND"' ERR
here=$(cd "$(dirname "$0")" && pwd)
cache=${SKEP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/skep}
if [ "${1:-}" != inside ]; then
    [ "$(id -u)" = 0 ] || { echo "skipped: needs root"; exit 77; }
    [ -d "$cache/registry" ] || { echo "skipped: no images in $cache"; exit 77; }
    exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
fi
. "$here/../support/roots"

work=$(mktemp -d /var/tmp/skep-database-start.XXXXXX)
# All that is mounted goes with the mount namespace; never a recursive removal across mounts.
trap 'umount --lazy "$work" && rmdir "$work"' EXIT
mount -t tmpfs none "$work"
ip link set lo up

failures=0
passed() { echo "ok    $*"; }
failed() { echo "FAIL  $*"; failures=$((failures + 1)); }
expect() { # WORDS WANTED GOT
    if [ "$2" = "$3" ]; then passed "$1"; else failed "$1: wanted '$2', got '$3'"; fi
}

# A member: a root file system of its own; volume, control and socket directories as in the container.
member() { # N
    make_root "$1"
    cat >"$work/$1/root/etc/mysql/conf.d/skep.cnf" <<END
[mysqld]
bind-address=127.0.1.$1
skip-name-resolve
innodb_buffer_pool_size=16M
innodb_log_file_size=16M
binlog_format=ROW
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
wsrep_provider_options="gmcast.listen_addr=tcp://127.0.1.$1:4567;ist.recv_addr=127.0.1.$1:4568;gcache.size=8M;pc.recovery=false"
[sst]
sst-syslog=-1
END
}
token() { echo "${*:2}" >"$work/$1/root/skep/control/token"; }
program_itself() { exec chroot "$work/$1/root" /usr/local/bin/skep-db-start "${@:2}"; }
program() { (program_itself "$@"); }
start() { (program_itself "$@") >"$work/$1/log" 2>&1 & echo $! >"$work/$1/pid"; }
sql() { chroot "$work/$1/root" mariadb -NBe "$2" 2>/dev/null; }
status() { sql "$1" "SHOW STATUS LIKE 'wsrep_local_state_comment'" | cut -f2; }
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
# What else runs there, scripts of a transfer for one, ends with it, as with a container.
end_by() { # SIGNAL N
    kill "-$1" "$(cat "$work/$2/pid")"
    wait "$(cat "$work/$2/pid")" 2>/dev/null || true
    kill_in "$2"
}
cut_down() { end_by KILL "$1"; }
stop() { end_by TERM "$1"; }
# A statement in the middle of a view change may be turned away.
two_go_on() {
    local _ is_over="SELECT COUNT(*) FROM information_schema.GLOBAL_STATUS WHERE (VARIABLE_NAME, VARIABLE_VALUE) IN
        (('WSREP_CLUSTER_SIZE', '2'), ('WSREP_LOCAL_STATE_COMMENT', 'Synced'))"
    for _ in {1..300}; do
        if [ "$(sql 1 "$is_over")$(sql 2 "$is_over")" = 22 ]; then return; fi
        sleep 0.2
    done
    failed "members 1 and 2 do not go on without 3"
}
refused() { # N EXIT WORDS [ARGUMENTS]: the start ends with EXIT and says WORDS
    local code=0
    timeout -s KILL 60 chroot "$work/$1/root" /usr/local/bin/skep-db-start "${@:4}" >"$work/$1/log" 2>&1 || code=$?
    expect "refused with $2" "$2" "$code"
    if grep -q "$3" "$work/$1/log"; then passed "says '$3'"; else failed "does not say '$3'"; cat "$work/$1/log"; fi
}
position() { program "$1" recover 2>"$work/$1/recovery" | sed 's/^recovered //'; }

unpack_database
for n in 1 2 3; do member $n; done
data=$work/1/root/var/lib/mysql control=$work/1/root/skep/control
whole="Waiting for SST streaming to complete"

echo "-- position recovery on an empty directory changes nothing"
expect "no position" 00000000-0000-0000-0000-000000000000:-1 "$(position 1)"
expect "nothing made" "" "$(ls -A "$data")"

echo "-- what is no token is refused, once"
token 1 seed-everything 1
refused 1 64 "not a valid token"
token 1 seed-from 2 00000000-0000-0000-0000-000000000000:-1
refused 1 64 "cannot bootstrap from"
token 1 seed-empty x
refused 1 64 "not a valid epoch"
refused 1 64 "is not allowed" --wsrep-new-cluster
expect "no epoch begun" "" "$(cat "$control/epoch" 2>/dev/null || true)"

echo "-- a first seed that is cut as it uses up its epoch"
mkdir -p "$work/1/root/usr/local/sbin"
# shellcheck disable=SC2016
printf '#!/bin/sh\ncase "$1" in *epoch.new) kill -9 $PPID ;; esac\nexec /bin/sync "$@"\n' >"$work/1/root/usr/local/sbin/sync"
chmod 755 "$work/1/root/usr/local/sbin/sync"
token 1 seed-empty 3
program 1 >"$work/1/log" 2>&1 || true
expect "no epoch begun" "" "$(cat "$control/epoch" 2>/dev/null || true)"
expect "what will fill the directory is known as ours" "epoch 3" "$(cat "$control/seeding")"
rm "$work/1/root/usr/local/sbin/sync"

echo "-- a setting that the server does not know is named"
sed -i "s/^\[mysqld\]/&\nno_such_setting=1/" "$work/1/root/etc/mysql/conf.d/skep.cnf"
token 1 seed-empty 2
refused 1 69 "refused: mariadb-install-db failed: .*no_such_setting"
sed -i "/^no_such_setting/d" "$work/1/root/etc/mysql/conf.d/skep.cnf"

echo "-- an empty directory is seeded"
printf "it's a \\\\ 'secret'\n" >"$work/1/root/run/password"
token 1 seed-empty 3
export MARIADB_ROOT_PASSWORD_FILE=/run/password
start 1
synced 1
expect "token used up" "" "$(ls "$control/token" 2>/dev/null || true)"
expect "epoch begun" 3 "$(cat "$control/epoch")"
expect "marked as being seeded" "epoch 3" "$(cat "$control/seeding")"
expect "mysql has its account" "mysql@localhost" "$(chroot --userspec=mysql:mysql "$work/1/root" \
    mariadb -NBe 'SELECT current_user()' 2>/dev/null)"
expect "the root password is known" "root@localhost" "$(chroot --userspec=nobody:nogroup "$work/1/root" \
    env MYSQL_PWD="it's a \\ 'secret'" mariadb -u root -NBe 'SELECT current_user()' 2>&1)"
expect "it is process $(cat "$work/1/pid")" mariadbd "$(cat "/proc/$(cat "$work/1/pid")/comm")"
sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); INSERT INTO d.t VALUES (1)"
state=$(sql 1 "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" | cut -f2)

echo "-- the same token a second time"
cut_down 1
token 1 seed-empty 3
refused 1 64 "epoch 3 is not above 3"
expect "the refused token is out of the way" "seed-empty 3" "$(cat "$control/token.refused")"

echo "-- a seed that was cut, and a directory with a state"
found=$(position 1)
if [[ $found =~ ^$state:[0-9]+$ ]]; then passed "recovers $found"; else failed "recovers '$found'"; fi
rm "$control/seeding"
token 1 seed-empty 4
refused 1 65 "already holds a database"
echo "epoch 3" >"$control/seeding"
token 1 seed-empty 5
cp -a "$data" "$work/1/saved"
start 1
synced 1
expect "what was there is aside" "$work" "$(cd "$control/aside.5/mysql" && echo "$work")"
expect "the new one is empty" "" "$(sql 1 "SHOW DATABASES LIKE 'd'")"
stop 1
rm -rf "$control/seeding" "$control/aside.5"
find "$data" -mindepth 1 -delete
cp -a "$work/1/saved/." "$data"

echo "-- seeding from a position"
seqno=${found##*:}
token 1 seed-from 6 "$state:$((seqno + 1))"
refused 1 66 "asked to bootstrap from"
token 1 seed-from 7 "$found"
start 1
synced 1
expect "the row is there" 1 "$(sql 1 'SELECT count(*) FROM d.t')"
expect "same history" "$state" "$(sql 1 "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" | cut -f2)"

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
grep -q "$whole" "$work/3/log" && passed "by mariabackup" || failed "not by mariabackup"
for n in 2 3; do expect "row on member $n" 1 "$(sql $n 'SELECT count(*) FROM d.t')"; done

echo "-- one is cut and comes back by itself"
cut_down 3
two_go_on
sql 1 "INSERT INTO d.t VALUES (2), (3)"
start 3
synced 3
expect "rows on member 3" 3 "$(sql 3 'SELECT count(*) FROM d.t')"
grep -q "starts mariadbd --wsrep_start_position=$state:" "$work/3/log" &&
    passed "with its position" || failed "without a position"
# The script of a whole transfer runs either way; what tells them apart is that it waits for data.
grep -q "$whole" "$work/3/log" && failed "took a whole transfer" || passed "took only what it missed"

echo "-- a transfer that was asked for and never began has cost nothing"
cut_down 3
two_go_on
sql 1 "INSERT INTO d.t VALUES (4); SET GLOBAL wsrep_desync=ON"
sql 2 "SET GLOBAL wsrep_desync=ON"
found=$(position 3)
start 3
for _ in {1..300}; do grep -q "No donor candidates" "$work/3/log" && break; sleep 0.2; done
cut_down 3
expect "it has disowned its state" 00000000-0000-0000-0000-000000000000 \
    "$(sed -n 's/^uuid: *//p' "$work/3/root/var/lib/mysql/grastate.dat")"
again=$(position 3)
expect "its position is found" "$found" "$again"
[ "$found" = "$again" ] || tail -n 25 "$work/3/recovery"
for n in 1 2; do sql $n "SET GLOBAL wsrep_desync=OFF"; done
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
grep -q "$whole" "$work/3/log" && failed "took a whole transfer" || passed "took only what it missed"

echo "-- data of another history than the pinned one: no copy takes their place"
cut_down 3
echo 0dae1307-1606-11e4-aa94-5255b1455aa0 >"$work/3/root/skep/control/history"
chown 0:0 "$work/3/root/var/lib/mysql/ibdata1" # as whoever unpacked it left it
files() { find "$work/3/root/var/lib/mysql" -printf '%P %i %s %T@ %U:%G %m\n' | sort; }
before=$(files)
refused 3 66 "has state UUID $state, but the cluster has 0dae1307"
expect "nothing was touched" "" "$(diff <(echo "$before") <(files))"
echo "$state" >"$work/3/root/skep/control/history" # for all starts that follow

echo "-- a database without grastate.dat, as a backup is: no copy takes its place either"
rm -f "$work/3/root/var/lib/mysql"/{grastate.dat,skep-whole}
before=$(files)
refused 3 66 "holds a database without grastate.dat"
expect "nothing was touched" "" "$(diff <(echo "$before") <(files))"
token 3 join-sst 7
refused 3 66 "holds a database without grastate.dat" # a file that it makes shows that nothing can be put aside
expect "nothing in the folder was touched" "" "$(diff <(echo "$before" | grep -v '^ ') <(files | grep -v '^ '))"
rm "$work/3/root/skep/control/token"

echo "-- garbage where its state was saved: its position is found in the data"
echo "garbage" >"$work/3/root/var/lib/mysql/grastate.dat"
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
grep -q "$whole" "$work/3/log" && failed "took a whole transfer" || passed "took only what it missed"

echo "-- a transfer that was cut: the directory counts for nothing"
stop 3
touch "$work/3/root/var/lib/mysql/sst_in_progress"
echo 1 >"$work/3/root/var/lib/mysql/wsrep_sst.pid" # its number is another's now
expect "no position" 00000000-0000-0000-0000-000000000000:-1 "$(position 3)"
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
grep -q "$whole" "$work/3/log" && passed "took a whole transfer" || failed "took no whole transfer"

echo "-- no state, and a last view of its own alone: it joins all the same"
stop 3
alone=0dae1307-1606-11e4-aa94-5255b1455aa0
sed -i "s/pc.recovery=false/pc.recovery=true/" "$work/3/root/etc/mysql/conf.d/skep.cnf"
touch "$work/3/root/var/lib/mysql/sst_in_progress"
printf '%s\n' "my_uuid: $alone" "#vwbeg" "view_id: 3 $alone 12" "bootstrap: 0" "member: $alone 1" "#vwend" \
    >"$work/3/root/var/lib/mysql/gvwstate.dat"
start 3
synced 3
expect "same history on member 3" "$state" "$(sql 3 "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" | cut -f2)"
expect "the view is aside" "member: $alone 1" "$(grep ^member: "$work/3/root/skep/control/gvwstate.alone")"
cut_down 3
rm "$work/3/root/skep/control/gvwstate.alone"
touch "$work/3/root/var/lib/mysql/sst_in_progress"
start 3
synced 3
expect "a view with others stays" "" "$(ls "$work/3/root/skep/control/gvwstate.alone" 2>/dev/null || true)"
sed -i "s/pc.recovery=true/pc.recovery=false/" "$work/3/root/etc/mysql/conf.d/skep.cnf"

echo "-- a position that cannot be found starts nothing"
stop 2
mv "$work/2/root/var/lib/mysql/ibdata1" "$work/2/ibdata1"
echo "garbage" >"$work/2/root/var/lib/mysql/ibdata1"
refused 2 67 "no position could be recovered from /var/lib/mysql: .*InnoDB"

stop 3
stop 1

echo "-- a member that Galera made disown its state, since it was ahead of its group"
found=$(position 1)
sed -i "s/^uuid:.*/uuid:    00000000-0000-0000-0000-000000000000/; s/^seqno:.*/seqno:   -1/" "$data/grastate.dat"
expect "no position by itself" 00000000-0000-0000-0000-000000000000:-1 "$(position 1)"
echo "${found##*:} 2" >"$data/skep-ahead"
expect "its position is found" "$found" "$(position 1)"
refused 1 66 "transactions that the cluster does not have"
token 1 seed-from 8 "$found"
start 1
synced 1
expect "rows on member 1" 4 "$(sql 1 'SELECT count(*) FROM d.t')"
expect "same history on member 1" "$state" "$(sql 1 "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" | cut -f2)"
expect "that is over" "" "$(ls "$data/skep-ahead" 2>/dev/null || true)"

echo "-- what is of another branch joins by a whole copy, once"
token 3 join-sst 8
start 3
synced 3
grep -q "$whole" "$work/3/log" && passed "took a whole transfer" || failed "took no whole transfer"
grep -q "what it had is overwritten by the copy: " "$work/3/log" && passed "says what became of its data" ||
    failed "does not say what became of its data"
stop 3
token 3 join-sst 8
refused 3 64 "epoch 8 is not above 8"
start 3
synced 3
grep -q "$whole" "$work/3/log" && failed "took a whole transfer" || passed "took only what it missed"
stop 3

echo "-- cut once it has given up its state and used up its token: the next start takes the copy"
mkdir -p "$work/3/root/usr/local/sbin"
printf '#!/bin/sh\nexit 9\n' >"$work/3/root/usr/local/sbin/mariadbd"
chmod 755 "$work/3/root/usr/local/sbin/mariadbd"
token 3 join-sst 9
refused 3 9 "joins without a state"
rm "$work/3/root/usr/local/sbin/mariadbd"
start 3
synced 3
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
stop 3

echo "-- what it had stays on its volume, where that has space for both"
volume=$work/3/volume
mkdir -p "$volume" "$work/3/root/skep/volume"
cp -a "$work/3/root/var/lib/mysql" "$volume/data"
mount --bind "$volume/data" "$work/3/root/var/lib/mysql"
mount --bind "$volume" "$work/3/root/skep/volume"
before=$(ls -A "$volume/data")
free() { # KIB: what df tells on member 3
    printf '#!/bin/sh\necho %s\n' "$1" >"$work/3/root/usr/local/sbin/df"
    chmod 755 "$work/3/root/usr/local/sbin/df"
}
free 100000000
token 3 join-sst 10
start 3
synced 3
grep -q "$whole" "$work/3/log" && passed "took a whole transfer" || failed "took no whole transfer"
expect "all of it is aside" "$(grep -vx skep-whole <<<"$before")" "$(ls -A "$volume/aside.10")"
expect "with its rows" "$volume/aside.10/d/t.ibd" "$(ls "$volume/aside.10/d/t.ibd")"
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
stop 3
free 1
token 3 join-sst 11
start 3
synced 3
expect "nothing more is put aside" "$volume/aside.10" "$(ls -d "$volume"/aside.*)"
grep -q "by the copy: its volume has no space for both" "$work/3/log" && passed "says why" || failed "does not say why"

echo "-- two are cut in a schema change: their rows count, and only a whole copy hands them on"
. "$here/../support/slow_change"
sql 1 "USE d; $slow_table"
found=$state:$(sql 1 "SHOW STATUS LIKE 'wsrep_last_committed'" | cut -f2)
{ sql 1 "USE d; $slow_change" || true; } &
for _ in {1..300}; do [ "$(sql 1 "$slow_change_runs")$(sql 3 "$slow_change_runs")" = 11 ] && break; sleep 0.1; done
cut_down 3
cut_down 1
expect "it has disowned its state" 00000000-0000-0000-0000-000000000000 "$(sed -n 's/^uuid: *//p' "$data/grastate.dat")"
expect "its position is found, and again" "$found $found" "$(position 1) $(position 1)"
token 1 seed-from 12 "$found"
start 1
synced 1
expect "same history on member 1" "$state" "$(sql 1 "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'" | cut -f2)"
expect "it has no write set of before" $((${found##*:} + 1)) "$(sql 1 "SHOW STATUS LIKE 'wsrep_local_cached_downto'" | cut -f2)"
sql 1 "SET GLOBAL wsrep_provider_options='pc.weight=2'; SET GLOBAL wsrep_desync=ON" # a majority alone, and no donor
start 3
for _ in {1..300}; do grep -q "No donor candidates" "$work/3/log" && break; sleep 0.2; done
cut_down 3
expect "a copy that never began has cost the other nothing" "$found" "$(position 3)"
for _ in {1..300}; do [ "$(sql 1 "SHOW STATUS LIKE 'wsrep_cluster_size'" | cut -f2)" = 1 ] && break; sleep 0.2; done
sql 1 "SET GLOBAL wsrep_desync=OFF"
start 3
synced 3
grep -q "$whole" "$work/3/log" && passed "took a whole transfer" || failed "took no whole transfer"
expect "rows on member 3" 4 "$(sql 3 'SELECT count(*) FROM d.t')"
expect "that is over" "" "$(ls "$data/skep-unsure" "$volume/data/skep-unsure" 2>/dev/null || true)"
stop 3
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
expect "root wrote through no link" "" "$(find "$control" -name victim)"

echo "-- inconsistent data is never overwritten"
mv "$data/skep-ahead" "$data/skep-inconsistent"
refused 1 66 inconsistent
token 1 join-sst 13
refused 1 66 inconsistent
expect "its position is still recovered" "$found" "$(position 1)"
echo "-- $failures failed"
exit $((failures > 0))
