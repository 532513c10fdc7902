#!/bin/bash
# The start program of the database container, killed before each thing that it moves, makes or removes.
#
# After every cut it is started until it becomes the server, as the agent would; then it must refuse
# the same token.  The server is a stand-in that says how it was started: database_start_test.sh has
# the real one.  Needs root.
# shellcheck disable=SC2016,SC2317

set -Eeuo pipefail
trap 'echo "FAIL  line $LINENO: $BASH_COMMAND"' ERR
program=$(cd "$(dirname "$0")" && pwd)/../../packaging/database/start
if [ "${1:-}" != inside ]; then
    [ "$(id -u)" = 0 ] || { echo "skipped: needs root"; exit 77; }
    exec unshare --mount "$0" inside
fi
mount -t tmpfs none /run
export work=/run/cut uuid=0dae1307-1606-11e4-aa94-5255b1455aa0
export SKEP_VOLUME=$work/volume SKEP_DATA=$work/volume/data SKEP_CONTROL=$work/volume/control

stand_in() { # NAME, and its text on stdin
    mkdir -p "$work/bin"
    { echo '#!/bin/sh'; cat; } >"$work/bin/$1"
    chmod 755 "$work/bin/$1"
}
stand_in id <<<'echo 999'
stand_in df <<<'echo "$free"'
stand_in mariadb-install-db <<<'touch "$SKEP_DATA/ibdata1"; mkdir "$SKEP_DATA/mysql"'
stand_in mariadbd <<'END'
case "$*" in
*--wsrep-recover*) echo "WSREP: Recovered position: $uuid:42" ;;
*) shift; echo "started${*:+ $*}" >>"$work/starts" ;;
esac
END
stand_in deed <<'END'
# Several at once are moved one by one.
if [ "$1" = -t ] && [ $# -gt 4 ]; then
    to=$2; shift 3
    for each; do "$0" -t "$to" -- "$each"; done
    exit
fi
read -r left <"$work/deeds-left"
echo $((left - 1)) >"$work/deeds-left"
[ "$left" != 0 ] || kill -KILL 0
exec "/bin/${0##*/}" "$@"
END
for name in cp ln mkdir mv rm touch; do ln -s deed "$work/bin/$name"; done

nothing() { :; }
a_member() {
    mkdir "$SKEP_DATA"/{mysql,d}
    touch "$SKEP_DATA"/{ibdata1,d/t.ibd,gvwstate.dat}
    printf 'uuid:    %s\nseqno:   -1\nsafe_to_bootstrap: 0\n' "$uuid" >"$SKEP_DATA/grastate.dat"
}
start() { # DEEDS: so many are done; -1: all
    echo "$1" >"$work/deeds-left"
    (PATH=$work/bin:$PATH setsid --wait "$program"; exit) >>"$work/log" 2>&1
}

failures=0
cut_everywhere() { # DATA TOKEN FREE_KIB CHECK
    local deeds=0 was_cut=1 left again
    export free=$3
    while ((was_cut)); do
        rm -rf "$SKEP_VOLUME" "$work/log"
        mkdir -p "$SKEP_DATA" "$SKEP_CONTROL"
        : >"$work/starts"
        "$1"
        echo "$2" >"$SKEP_CONTROL/token"
        start "$deeds" || true
        read -r left <"$work/deeds-left"
        was_cut=$((left < 0))
        # A token whose epoch was used up is refused, once.  Who was not cut is restarted.
        start -1 || start -1 || true
        echo "$2" >"$SKEP_CONTROL/token"
        again=0
        start -1 || again=$?
        if ! "$4" || ((again != 64)); then
            echo "FAIL  $2, $4: cut after $deeds deeds"
            cat "$work/log"
            failures=$((failures + 1))
            return
        fi
        deeds=$((deeds + 1))
    done
    echo "ok    $2, $4: $((deeds - 1)) cuts"
    ((deeds > 1)) || failures=$((failures + 1))
}

seeds() { grep -c new-cluster "$work/starts" || true; }
seeds_once_at_most() { (($(seeds) <= 1)) && { ((was_cut)) || (($(seeds) == 1)); }; }
# What a first seed has begun is known as that: the next epoch may put it aside.
marks_what_it_made() { seeds_once_at_most && [ -e "$SKEP_CONTROL/seeding" ]; }
keeps_its_position() { seeds_once_at_most && [ -s "$work/starts" ] && ! grep -qv "position=$uuid:42" "$work/starts"; }
claims_no_position() { [ "$(sort -u "$work/starts")" = started ]; }
has_all_aside() {
    claims_no_position && [ -z "$(ls -A "$SKEP_DATA")" ] &&
        [ "$(cd "$SKEP_VOLUME/aside.7" && echo * d/*)" = "d grastate.dat gvwstate.dat ibdata1 mysql d/t.ibd" ]
}
keeps_its_state_files() {
    claims_no_position && [ "$(cd "$SKEP_CONTROL" && echo ./*.replaced)" = "./grastate.dat.replaced ./gvwstate.dat.replaced" ]
}

cut_everywhere nothing "seed-empty 7" 1 marks_what_it_made
cut_everywhere a_member "seed-from 7 $uuid:42" 1 keeps_its_position
cut_everywhere a_member "join-sst 7" 100000000 has_all_aside
cut_everywhere a_member "join-sst 7" 1 keeps_its_state_files
echo "-- $failures failed"
exit $((failures > 0))
