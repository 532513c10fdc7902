#!/bin/bash
# Kills skep-db-start before each system call that creates, renames, removes or syncs a file.
#
# After each kill the program is restarted, as the agent would. It must then have launched the
# server safely, and must reject the same token. MariaDB is replaced by scripts that record their
# arguments; database_start_test.sh uses the real one. Needs root.
[ "${1:-}" = inside ] || exec unshare --mount "$0" inside
. "$(dirname "$0")/../support/checks"
program=${BUILD:-$root/build-tests}/bin/skep-db-start
mount -t tmpfs none /run || exit
export work=/run/cut uuid=0dae1307-1606-11e4-aa94-5255b1455aa0
export SKEP_VOLUME=$work/volume SKEP_DATA=$work/volume/data SKEP_CONTROL=$work/volume/control

mkdir -p "$work/bin" "$SKEP_VOLUME" /run/mysqld
mount -t tmpfs -o size=1m none "$SKEP_VOLUME"
install "$program" "$work/bin/skep-db-start"

fake() { # NAME; reads the script from stdin
    { echo '#!/bin/sh'; cat; } >"$work/bin/$1"
    chmod 755 "$work/bin/$1"
}
fake mariadb-install-db <<<'touch "$SKEP_DATA/ibdata1"; mkdir "$SKEP_DATA/mysql"'
fake mariadbd <<'END'
case "$*" in
*--version*) echo "mariadbd  Ver 11.8.3-MariaDB for Linux" ;;
*--wsrep-recover*) echo "WSREP: Recovered position: $uuid:42" ;;
*) shift; echo "started${*:+ $*}" >>"$work/starts" ;;
esac
END

no_data() { :; }
member_data() {
    mkdir "$SKEP_DATA"/{mysql,d}
    touch "$SKEP_DATA"/{ibdata1,d/t.ibd,gvwstate.dat}
    printf 'uuid:    %s\nseqno:   -1\nsafe_to_bootstrap: 0\n' "$uuid" >"$SKEP_DATA/grastate.dat"
}
large_member_data() { member_data && fallocate -l 600K "$SKEP_DATA/ibdata1"; }

start() { # [WRAPPER...]; prints the exit status
    local status=0
    { PATH=$work/bin:$PATH "$@" setpriv --reuid=nobody skep-db-start; } >>"$work/log" 2>&1 ||
        status=$?
    echo "$status"
}

# Kills the program before its Nth SYSCALL, and restarts it. Sets `killed` if it got that far.
kill_once() { # SETUP TOKEN SYSCALL N
    find "$SKEP_VOLUME" /run/mysqld -mindepth 1 -delete
    mkdir "$SKEP_DATA" "$SKEP_CONTROL"
    truncate -s 0 "$work/starts" "$work/log"
    "$1"
    echo "$2" >"$SKEP_CONTROL/token"
    chown -R nobody "$work" /run/mysqld
    killed=$(($(start strace -o /dev/null -e "inject=$3:signal=KILL:when=$4") == 137))
    # If the epoch was already recorded, the first restart only rejects the token.
    [ "$(start)" = 0 ] || start >/dev/null
}

kill_everywhere() { # SETUP TOKEN CHECK STATUS_OF_REPEATED_TOKEN
    local syscall n kills=0
    for syscall in mkdir rename unlink fsync; do
        for ((n = 1, killed = 1; killed; n++, kills += killed)); do
            kill_once "$1" "$2" "$syscall" "$n"
            echo "$2" >"$SKEP_CONTROL/token"
            if [ "$(start)" = "$4" ] && "$3"; then continue; fi
            fail "$2, $3: killed before $syscall number $n" "$(cat "$work/log")"
            return
        done
    done
    expect_success "$2, $3: $kills kills" test $kills -gt 0
}

bootstraps_at_most_once() {
    local count
    count=$(filter -c new-cluster "$work/starts")
    ((count == 1 || (killed && count == 0)))
}
holds_all_data() {
    [ "$(cd "$1" && echo * d/*)" = "d grastate.dat gvwstate.dat ibdata1 mysql d/t.ibd" ]
}
# The marker allows the next epoch to set a partial database aside.
marks_the_bootstrap() { bootstraps_at_most_once && [ -e "$SKEP_CONTROL/bootstrapping" ]; }
keeps_its_position() {
    bootstraps_at_most_once && [ -s "$work/starts" ] &&
        ! grep -qv "position=$uuid:42" "$work/starts"
}
sets_everything_aside() {
    [ "$(sort -u "$work/starts")" = started ] && [ -z "$(ls -A "$SKEP_DATA")" ] &&
        holds_all_data "$SKEP_VOLUME/replaced.7"
}
stays_stopped() { [ ! -s "$work/starts" ] && holds_all_data "$SKEP_DATA"; }

kill_everywhere no_data "bootstrap-empty 7" marks_the_bootstrap 64
kill_everywhere member_data "bootstrap-from 7 $uuid:42" keeps_its_position 64
kill_everywhere member_data "join-sst 7" sets_everything_aside 64
kill_everywhere large_member_data "join-sst 7" stays_stopped 72
report
