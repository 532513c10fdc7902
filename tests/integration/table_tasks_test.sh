#!/usr/bin/env bash
# Gives table_tasks.cc a Galera member and pt-online-schema-change. Arguments are passed on to it.
[ "${1:-}" = inside ] ||
  exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside "$@"
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/roots"
cache=${XDG_CACHE_HOME:-$HOME/.cache}/skep
work=$(mktemp -d)
trap 'umount --lazy "$work" && rmdir "$work"' EXIT
mount -t tmpfs none "$work"
mount -t tmpfs none /run
ip link set lo up

unpack skep/mariadb "${SKEP_TEST_MARIADB:-11.8}" "$work/image"
make_root 1
export SKEP_TOOLKIT_ROOT=$work/toolkit
unpack skep/toolkit 1 "$SKEP_TOOLKIT_ROOT"
mount --mkdir --rbind /dev "$SKEP_TOOLKIT_ROOT/dev"
install -d -o 999 -g 999 /run/skep/mysqld
mount --mkdir --bind /run/skep/mysqld "$work/1/root/run/mysqld"
mount --mkdir --bind /run/skep "$SKEP_TOOLKIT_ROOT/run/skep"

inside() { chroot "$work/1/root" "$@"; }
printf '%s\n' '[mariadb]' datadir=/var/lib/mysql innodb_log_file_size=16M binlog_format=ROW \
  wsrep_on=ON wsrep_provider=/usr/lib/galera/libgalera_smm.so wsrep_cluster_address=gcomm:// \
  wsrep_node_address=127.0.0.1 wsrep_provider_options=gcache.size=8M log_bin_trust_function_creators=ON \
  > "$work/1/root/etc/mysql/conf.d/skep.cnf"
inside mariadb-install-db --user=mysql --skip-test-db --force > /dev/null 2>&1
may_fail inside mariadbd > /dev/null 2>&1 &
expect_within "the server starts" 60 prints 1 inside mariadb -NBe "SELECT COUNT(*) > 0 FROM mysql.user"

status=0
"${BUILD:-$root/build-tests}/bin/table_tasks" "${@:2}" || status=$?
expect_eq "the tasks pass their tests" $status 0
kill_in 1
report
