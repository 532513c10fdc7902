#!/usr/bin/env bash
# A real joiner gets every table, although databases and tables are replaced during its SST.
[ "${1:-}" = inside ] || exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/loopback_members"
series=${SKEP_TEST_MARIADB:-11.8}

start() { may_fail run_member "$1" "$series" > "$work/$1/log" 2>&1 & }
files_of() { (cd "$work/$1/root/var/lib/mysql" && find app* | sort | xargs); }

unpack skep/mariadb "$series" "$work/image"
for n in 1 2; do
  create_member $n <<END
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="gmcast.listen_addr=tcp://127.0.1.$n:4567;gcache.size=8M;pc.weight=$((3 - n));pc.recovery=false"
[sst]
sst-syslog=-1
END
done
# While /tmp/hold exists, the donor's stream stalls in the table `last.filler`. That is after the
# other tables have been copied, and before mariadb-backup blocks schema changes.
cat > "$work/1/root/usr/local/bin/hold" <<'END'
#!/bin/bash
while dd bs=1M count=1 iflag=fullblock status=none > /tmp/block && [ -s /tmp/block ]; do
  if grep -q hold-here /tmp/block; then
    touch /tmp/held
    while [ -e /tmp/hold ]; do sleep 0.1; done
  fi
  cat /tmp/block
done
END
chmod +x "$work/1/root/usr/local/bin/hold"
echo compressor=/usr/local/bin/hold >> "$work/1/root/etc/mysql/conf.d/skep.cnf"
touch "$work/1/root/tmp/hold"

echo "bootstrap-empty 1" > "$work/1/root/skep/control/token"
start 1
wait_until 180 sql 1 "CREATE DATABASE app"
sql 1 "CREATE DATABASE app_again; CREATE TABLE app_again.old (id SERIAL);
  CREATE DATABASE app_gone;
  CREATE TABLE app_gone.moved (id SERIAL); INSERT INTO app_gone.moved VALUES (1);
  CREATE TABLE app_gone.aria (id SERIAL) ENGINE=Aria;
  CREATE DATABASE app_aria; CREATE TABLE app_aria.t (id SERIAL) ENGINE=Aria;
  CREATE TABLE app.dropped (id SERIAL) ENGINE=Aria;
  CREATE TABLE app.replaced (id SERIAL) ENGINE=Aria;
  CREATE DATABASE last;
  CREATE TABLE last.filler (id SERIAL, v LONGTEXT) ENGINE=MyISAM SELECT REPEAT('hold-here', 500000) v"
sql 1 "SET GLOBAL innodb_log_checkpoint_now = ON" # Otherwise the tables count as new.
# MariaDB rewrites ddl_recovery.log in place, so a second link, with a name that the SST spares,
# shows whether the old one was kept.
data=$work/2/root/var/lib/mysql
touch "$data"/{ddl_recovery,db-sw2-slow}.log
chown --reference="$work/1/root/var/lib/mysql/ibdata1" "$data"/*.log
ln "$data/ddl_recovery.log" "$work/2/root/var/lib/mysql/old-ddl.err"
start 2
wait_until 180 test -e "$work/1/root/tmp/held"
sql 1 "DROP DATABASE app_again; CREATE DATABASE app_again;
  CREATE TABLE app_again.new (id SERIAL); INSERT INTO app_again.new VALUES (2);
  RENAME TABLE app_gone.moved TO app.moved; DROP DATABASE app_gone; DROP DATABASE app_aria;
  DROP TABLE app.dropped, app.replaced;
  CREATE TABLE app.replaced (id SERIAL); INSERT INTO app.replaced VALUES (3)"
rm "$work/1/root/tmp/hold"

expect_within "the member joins" 180 prints $'wsrep_ready\tON' sql 2 "SHOW STATUS LIKE 'wsrep_ready'"
expect_output "it has the table of a database that was created again" '^2$' \
  sql 2 "SELECT * FROM app_again.new"
expect_output "it has a table that was renamed out of a dropped database" '^1$' \
  sql 2 "SELECT * FROM app.moved"
expect_output "it has a table that replaced one of Aria" '^3$' sql 2 "SELECT * FROM app.replaced"
expect_eq "it has the donor's files and no others" "$(files_of 2)" "$(files_of 1)"
expect_eq "it has not recovered with its old DDL log" "$(stat -c %h "$work/2/root/var/lib/mysql/old-ddl.err")" 1
expect_success "it has kept its other logs" test -e "$data/db-sw2-slow.log"
kill_in 1 2

# The filter changes nothing else, so mbstream still notices a damaged stream.
passes_unchanged() { # FILE
  chroot "$work/2/root" /skep/start filter-sst < "$1" > "$1.out" && cmp "$1" "$1.out"
}
is_unchanged_if_cut() {
  local size
  for size in {0..80} 70000; do
    head -c "$size" "$work/stream" > "$work/cut"
    passes_unchanged "$work/cut"
  done
}
chroot "$work/1/root" sh -c 'cd /usr/bin && mbstream -c bash sed' > "$work/stream"
expect_success "a stream without removals passes unchanged" passes_unchanged "$work/stream"
expect_success "so does a truncated one" is_unchanged_if_cut
printf 'XBSTCK01\0?\1\0\0\0x' | cat - "$work/stream" > "$work/unknown"
expect_output "so does an unknown one, with a warning" "unknown format" \
  passes_unchanged "$work/unknown"
report
