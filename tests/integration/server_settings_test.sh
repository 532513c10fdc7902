#!/usr/bin/env bash
# Checks what Skep assumes about MariaDB's settings against each release series in the image cache.
[ "${1:-}" = inside ] || exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/roots"
cache=${XDG_CACHE_HOME:-$HOME/.cache}/skep
scratch=$(mktemp -d)
trap 'umount --lazy "$scratch" && rmdir "$scratch"' EXIT
mount -t tmpfs none "$scratch"
ip link set lo up

inside() { chroot "$work/1/root" "$@"; }
sql() { inside mariadb -NBe "$1" 2>&1; }
# Like Skep, this goes by the log: the exit status does not show every error.
validation_errors() { may_fail inside mariadbd "$@" --help --verbose 2>&1 > /dev/null | filter -F '[ERROR] '; }
mapfile -t variables < <(sed -n 's/^DYNAMIC(\(.*\))$/\1/p' "$root/protocol/mariadb/dynamic_variables.def")
strict_mode=$(sed -n 's/.*kStrictWsrepMode = "\(.*\)";/\1/p' "$root/protocol/mariadb/server_settings.h")

check_plugins() {
  local plugin
  for plugin in auth_ed25519 auth_pam server_audit provider_{bzip2,lz4,lzma,lzo,snappy}; do
    expect_eq "$series: $plugin can be installed" "$(sql "INSTALL SONAME '$plugin'")" ""
  done
}

check_strict_mode() {
  local statement
  sql "CREATE DATABASE r; CREATE TABLE r.old (i INT) ENGINE=MyISAM; CREATE TABLE r.t (i INT);
    SET GLOBAL wsrep_mode='$strict_mode'"
  for statement in "CREATE TABLE r.m (i INT) ENGINE=MEMORY" "ALTER TABLE r.t ENGINE=Aria" \
    "INSERT INTO r.old VALUES (1)" "SET wsrep_on=OFF; INSERT INTO r.t VALUES (1)" \
    "DROP TABLE mysql.db"; do
    expect_result "$series: $statement is rejected" 1 4165 sql "$statement"
  done
  expect_success "$series: ordinary statements work" sql "USE r; INSERT INTO t VALUES (1);
    CREATE TEMPORARY TABLE scratch ENGINE=MEMORY SELECT 1; CREATE SEQUENCE s NOCACHE; DO NEXTVAL(s);
    CREATE VIEW v AS SELECT * FROM t; CREATE PROCEDURE p() DO 1; ANALYZE TABLE t PERSISTENT FOR ALL;
    CREATE USER u; GRANT ALL ON r.* TO u; ALTER TABLE old ENGINE=InnoDB; DROP DATABASE r"
}

# Asks the server which lines switch off authentication. Skep must refuse each of them.
check_spellings() {
  local file=$work/1/root/tmp/my.cnf prefix name line lines=() effective=0
  for prefix in '' loose- enable_ hot. loose-hot. hot.enable-loose-; do
    for name in skip-grant-tables SKIP_GRANT_TABLES skip-gr skip-skip-grant=0; do
      lines+=("$prefix$name")
    done
  done
  lines+=("loose_zz=$(printf '%04085d' 0)skip-grant-tables")
  printf 'cluster: vega\nnodes: [sw1]\ngalera: {config_file: %s}\n' "$file" > "$work/skep.yaml"
  for line in "${lines[@]}"; do
    printf '[mariadb]\n%s\n' "$line" > "$file"
    may_fail inside mariadbd --defaults-file=/tmp/my.cnf --help --verbose 2> /dev/null |
      contains '^skip-grant-tables *TRUE' || continue
    effective=$((effective + 1))
    expect_exit "$series: ${line:0:40} is refused" 2 \
      "${BUILD:-$root/build-tests}/bin/skep" -c "$work/skep.yaml" check --config-only
  done
  expect_success "$series: the server takes most of these spellings" test $effective -gt 15
}

for archive in "$cache"/images/mariadb-*.tar; do
  series=$(basename "${archive##*-}" .tar)
  work=$scratch/$series
  unpack skep/mariadb "$series" "$work/image"
  make_root 1
  printf '%s\n' '[mariadb]' datadir=/var/lib/mysql innodb_log_file_size=16M max_connections=500 \
    binlog_format=ROW wsrep_on=ON wsrep_provider=/usr/lib/galera/libgalera_smm.so \
    wsrep_cluster_address=gcomm:// wsrep_node_address=127.0.0.1 \
    wsrep_provider_options=gcache.size=8M > "$work/1/root/etc/mysql/conf.d/skep.cnf"

  expect_eq "$series: valid options log no error" "$(validation_errors --log-bin=binlog)" ""
  for option in no_such_option=1 sql_mode=WRONG innodb_flush_method=wrong; do
    expect_output "$series: $option is rejected" ERROR validation_errors "--$option"
  done

  check_spellings

  inside mariadb-install-db --user=mysql --skip-test-db --force > /dev/null 2>&1
  may_fail inside mariadbd > /dev/null 2>&1 &
  expect_within "$series: the server starts" 60 prints 1 sql "SELECT COUNT(*) > 0 FROM mysql.user"
  before=$(sql "SHOW GLOBAL VARIABLES")
  expect_eq "$series: all listed variables are dynamic" \
    "$(sql "SET $(printf 'GLOBAL %s=DEFAULT, ' "${variables[@]}") GLOBAL max_connections=500")" ""
  expect_eq "$series: DEFAULT is the value without the option" \
    "$(diff <(echo "$before") <(sql "SHOW GLOBAL VARIABLES"))" ""
  check_plugins
  check_strict_mode
  kill_in 1
done
report
