#!/bin/bash
# Soak only: it takes minutes.
# Runs tests/sim/conformance/scenarios against real MariaDB Galera and Consul processes. The
# simulator's models must pass the same scenarios.
#
#   scenarios_test.sh [NAME...]
#
# Without names, runs all scenarios; those marked `soak` need SKEP_SOAK=1. Requires root and the
# images from packaging/images/build. Each member has its own network namespace on one bridge. The
# test runs in private namespaces, so it leaves nothing behind.
[ "${1:-}" = inside ] ||
    exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside "$@"
shift
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/play"
. "$root/tests/support/roots"
. "$root/tests/support/slow_change"
cache=${SKEP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/skep}

work=$(mktemp -d /var/tmp/skep-scenarios.XXXXXX)
trap 'umount --lazy "$work" && rmdir "$work"' EXIT
mount -t tmpfs none "$work"
mount -t tmpfs none /run

# Helpers for both worlds.

network() {
    local n
    ip link add br0 up type bridge
    ip link set lo up
    for n in 1 2 3; do
        ip netns add "m$n"
        ip link add "p$n" type veth peer name eth0 netns "m$n"
        ip link set "p$n" master br0 up
        ip -n "m$n" addr add "10.99.0.$n/24" dev eth0
        ip -n "m$n" link set eth0 up
        ip -n "m$n" link set lo up
    done
}

declare -A pid end
log() { echo "$work/log.$1"; }
launch() { # MEMBER COMMAND...
    local n=$1
    shift
    ip netns exec "m$n" "$@" >"$(log "$n")" 2>&1 &
    pid[$n]=$! end[$n]=
}
runs() { # MEMBER; records the exit status if the member has exited
    [ -n "${pid[$1]:-}" ] || return 1
    kill -0 "${pid[$1]}" 2>/dev/null && return 0
    wait "${pid[$1]}"
    end[$1]="exited $?" pid[$1]=
    return 1
}
kill_all() { # MEMBER...; kills them and their children simultaneously
    local n found
    mapfile -t found < <(processes_in "$@")
    for n in "$@"; do [ -z "${pid[$n]:-}" ] || found+=("${pid[$n]}"); done
    { may_fail kill -KILL "${found[@]}"; kill_in "$@"; } 2>/dev/null
    for n in "$@"; do
        [ -z "${pid[$n]:-}" ] || { reap "${pid[$n]}"; end[$n]=killed; }
        pid[$n]=
    done
}

# The "galera" world.

member() { # N
    make_root "$1"
    # The settings of agent/clients/option_file.cc, with less memory.
    cat >"$work/$1/root/etc/mysql/conf.d/skep.cnf" <<END
[mysqld]
bind-address=10.99.0.$1
skip-name-resolve
innodb_buffer_pool_size=16M
innodb_log_file_size=16M
innodb_flush_log_at_trx_commit=1
binlog_format=ROW
innodb_autoinc_lock_mode=2
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_cluster_name=trial
wsrep_cluster_address=gcomm://10.99.0.1,10.99.0.2,10.99.0.3
wsrep_node_name=db$1
wsrep_node_address=10.99.0.$1
wsrep_sst_method=mariabackup
wsrep_sst_auth=mysql:
wsrep_provider_options="gcache.size=8M;gcache.recover=yes;pc.recovery=true"
[sst]
sst-syslog=-1
END
}
data() { echo "$work/$1/root/var/lib/mysql"; }
control() { echo "$work/$1/root/skep/control"; }
sql() { timeout 10 chroot "$work/$1/root" mariadb -NBe "$2" 2>/dev/null; }
status() { sql "$1" "SHOW STATUS LIKE '$2'" | cut -f2; }
position() { chroot "$work/$1/root" /usr/local/bin/skep-db-start recover 2>/dev/null | sed 's/^recovered //'; }

galera_setup() { unpack_database; }
galera_reset() {
    local n
    for n in 1 2 3; do
        if [ -d "$work/$n/root/proc/1" ]; then
            umount --recursive "$work/$n/root" && rm -rf --one-file-system "${work:?}/$n"
        fi
        member "$n" || exit 1
    done
    first='' table_created='' killed=''
}
galera_start() { local n; for n in "$@"; do launch "$n" chroot "$work/$n/root" /usr/local/bin/skep-db-start; done; }
galera_start_with_noted() {
    local n
    for n in "$@"; do
        launch "$n" chroot --userspec=mysql:mysql "$work/$n/root" mariadbd --wsrep_start_position="${noted[$n]}"
    done
}
declare -A noted
galera_note() { local n; for n in "$@"; do noted[$n]=$(status "$n" wsrep_cluster_state_uuid):$(status "$n" wsrep_last_committed); done; }
galera_stop() {
    local n
    for n in "$@"; do kill "${pid[$n]}"; while runs "$n"; do sleep 0.1; done; done
}
galera_kill() { killed=$*; kill_all "$@"; }
galera_wipe() { find "$(data "$1")" -mindepth 1 -delete; }
galera_forget() { rm -f "$(control "$1")/$2"; }
galera_token() {
    local n=$1 here token
    shift
    token=$*
    if [[ $token = *here* ]]; then
        here=$(position "$n")
        token=${token/here+1/${here%:*}:$((${here##*:} + 1))}
        token=${token/here/$here}
    fi
    echo "$token" >"$(control "$n")/token"
}
galera_insert() {
    local i text=
    [ -n "$table_created" ] || { sql "$1" "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY AUTO_INCREMENT)"; table_created=yes; }
    [ -n "$first" ] || first=$(status "$1" wsrep_cluster_state_uuid)
    for ((i = 0; i < $2; i++)); do text+="INSERT INTO d.t VALUES (NULL);"; done
    sql "$1" "$text"
}
galera_lag() {
    local _
    chroot "$work/$1/root" mariadb -NBe "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(600)" >/dev/null 2>&1 &
    for _ in {1..50}; do
        [ "$(status "$1" wsrep_local_state)" = 2 ] && return
        sleep 0.1
    done
    return 1
}
galera_alter() {
    local n
    sql "$1" "USE d; $slow_table"
    chroot "$work/$1/root" mariadb d -e "$slow_change" >/dev/null 2>&1 &
    for n in "$@"; do await_value 1 alters "$n" || return; done
}
galera_alters() { sql "$1" "$slow_change_runs"; }
galera_partition() { local n; for n in "$@"; do ip link set "p$n" down; done; }
galera_heal() { local n; for n in 1 2 3; do ip link set "p$n" up; done; }
# Starts a cluster of N members. It is bootstrapped only once; later scenarios start from a copy of
# the data directories that was taken after killing all members.
galera_given() {
    local n members=()
    for ((n = 1; n <= $1; n++)); do members+=("$n"); done
    if [ -d "$work/saved.$1" ]; then
        for n in "${members[@]}"; do
            cp -a "$work/saved.$1/$n/data/." "$(data "$n")"
            cp -a "$work/saved.$1/$n/control/." "$(control "$n")"
        done
        galera_start "${members[@]}"
        for n in "${members[@]}"; do await_value "Synced of $1" see "$n" || return; done
        table_created=yes first=$(status 1 wsrep_cluster_state_uuid)
        return
    fi
    galera_token 1 bootstrap-empty 1
    galera_start 1
    await_value "Synced of 1" see 1 || return
    for n in "${members[@]:1}"; do
        galera_token "$n" join-rsync 1
        galera_start "$n"
        await_value "Synced of $n" see "$n" || return
    done
    galera_insert 1 1
    for n in "${members[@]}"; do await_value 1 rows "$n" || return; done
    kill_all "${members[@]}"
    for n in "${members[@]}"; do
        mkdir -p "$work/saved.$1/$n"
        cp -a "$(data "$n")" "$work/saved.$1/$n/data"
        cp -a "$(control "$n")" "$work/saved.$1/$n/control"
    done
    galera_reset
    galera_given "$1"
}

galera_see() {
    local state
    if ! runs "$1"; then echo "${end[$1]:-down}"; return; fi
    state=$(sql "$1" "SET wsrep_sync_wait=0; SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS
        WHERE VARIABLE_NAME IN ('WSREP_CLUSTER_SIZE', 'WSREP_CLUSTER_STATUS', 'WSREP_LOCAL_STATE_COMMENT')
        ORDER BY VARIABLE_NAME" | tr '\n' ' ')
    # shellcheck disable=SC2086
    set -- "$1" $state
    if [ $# -lt 4 ]; then
        if [ -e "$(data "$1")/sst_in_progress" ]; then echo receiving; else echo waiting; fi
    elif [ "$3" = Primary ]; then echo "$4 of $2"
    else echo "$3"; fi
}
galera_rows() { sql "$1" "SET wsrep_dirty_reads=1, wsrep_sync_wait=0; SELECT count(*) FROM d.t"; }
galera_history() {
    case $(status "$1" wsrep_cluster_state_uuid) in
    "$first") echo first ;;
    "" | 00000000-*) echo none ;;
    *) echo other ;;
    esac
}
# The SST script also runs for IST, but only during a real SST does it wait for a stream.
galera_transfer() { if grep -q "Waiting for SST streaming to complete" "$(log "$1")"; then echo SST; else echo IST; fi; }
galera_logged() { if grep -qF -- "$wanted" "$(log "$1")"; then echo "$wanted"; else tail -n 1 "$(log "$1")"; fi; }
galera_control() { cat "$(control "$1")/$2" 2>/dev/null || echo none; }
galera_saved() {
    local file
    file=$(data "$1")/grastate.dat
    [ -f "$file" ] || { echo none; return; }
    if grep -q '^seqno: *-1$' "$file"; then printf 'unknown, '; else printf 'known, '; fi
    if grep -q '^safe_to_bootstrap: 1$' "$file"; then echo safe; else echo unsafe; fi
}
galera_view() { if [ -e "$(data "$1")/gvwstate.dat" ]; then echo saved; else echo none; fi; }
galera_recovers() {
    case $(position "$1") in
    00000000-*) echo zero ;;
    "$first":*) echo first ;;
    *) echo other ;;
    esac
}
galera_ahead() { if [ "$(position "$1" | cut -d: -f2)" -gt "$(position "$wanted" | cut -d: -f2)" ]; then echo "$wanted"; else echo "not ahead"; fi; }
galera_equal() { if [ "$(position "$1")" = "$(position "$wanted")" ]; then echo "$wanted"; else echo "not equal"; fi; }
galera_resolve() {
    local n limit=$((SECONDS + 10))
    case $1 in
    donor) # a donor is selected shortly after the joiner's request
        while [ $SECONDS -lt $limit ]; do
            for n in 1 2 3; do [[ $(galera_see "$n") = Donor* ]] && { echo "$n"; return; }; done
            sleep 0.1
        done ;;
    others) for n in 1 2 3; do [ -n "${pid[$n]:-}" ] && [ "$n" != "$killed" ] && echo "$n"; done ;;
    killed) echo "$killed" ;;
    *) echo "$1" ;;
    esac
}

# The "consul" world.

consul_setup() { unpack skep/consul '*' "$work/consul"; consul=$(find "$work/consul" -type f -name consul -perm -u+x -print -quit); }
consul_reset() { killed=; rm -rf --one-file-system "${work:?}/data"; mkdir -p "$work"/data/{1,2,3}; }
consul_start() {
    local n
    for n in "$@"; do
        launch "$n" "$consul" agent -server -bootstrap-expect=3 -node="m$n" -bind="10.99.0.$n" -data-dir="$work/data/$n" \
            -retry-join=10.99.0.1 -retry-join=10.99.0.2 -retry-join=10.99.0.3 -retry-interval=1s -log-level=warn
    done
}
consul_kill() { killed=$*; kill_all "$@"; }
consul_api() { ip netns exec "m$1" curl -sf --max-time 3 "http://127.0.0.1:8500/v1/$2"; }
consul_see() {
    runs "$1" || { echo down; return; }
    case $(consul_api "$1" status/leader) in
    '""') echo "no leader" ;;
    '') echo down ;;
    *) echo leader ;;
    esac
}
consul_voters() { consul_api "$1" operator/raft/configuration | jq '.Servers | length'; }
consul_put() { ip netns exec "m$1" curl -sf --max-time 3 -X PUT -d "$2" http://127.0.0.1:8500/v1/kv/trial >/dev/null; }
consul_resign() {
    local n
    n=$(consul_resolve "$1")
    ip netns exec "m$n" curl -sf --max-time 10 -X DELETE "http://127.0.0.1:8500/v1/operator/raft/peer?address=10.99.0.$n:8300" && consul_kill "$n"
}
consul_get() { consul_api "$1" 'kv/trial?raw'; }
consul_recover() {
    printf '[{"id": "%s", "address": "10.99.0.%s:8300", "non_voter": false}]' "$(cat "$work/data/$1/node-id")" "$1" >"$work/data/$1/raft/peers.json"
}
consul_resolve() {
    local n leader
    case $1 in
    leader)
        for n in 1 2 3; do
            leader=$(consul_api "$n" status/leader | sed -n 's/^"10\.99\.0\.\([123]\):.*/\1/p')
            [ -n "$leader" ] && { echo "$leader"; return; }
        done ;;
    others) for n in 1 2 3; do [[ " $killed " = *" $n "* ]] || echo "$n"; done ;;
    killed) echo "$killed" ;;
    *) echo "$1" ;;
    esac
}

network
log_tails() {
    local n
    for n in 1 2 3; do [ ! -e "$(log $n)" ] || tail -v -n "${LINES_OF_LOG:-8}" "$(log $n)"; done
}
declare -A initialized
for file in "$root"/tests/sim/conformance/scenarios/*.txt; do
    name=$(basename "$file" .txt)
    [ $# = 0 ] || [[ " $* " = *" $name "* ]] || continue
    world=$(sed -n 's/^world //p' "$file")
    declare -F "${world}_setup" >/dev/null || continue
    [ $# = 0 ] && ! is_soak && grep -qx soak "$file" && continue
    [ -n "${initialized[$world]:-}" ] || { "${world}_setup"; initialized[$world]=yes; }
    kill_all 1 2 3
    "${world}_reset"
    started_at=$SECONDS
    if play "$file"; then
        pass "$name ($((SECONDS - started_at)) s)"
    else
        fail "$name: $why" "$(log_tails)"
    fi
    galera_heal
done
kill_all 1 2 3
report
