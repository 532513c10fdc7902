#!/usr/bin/env bash
# Checks what Skep assumes about TLS in Galera and its SST scripts (galera.md 12) on real members.
# Soak only, because it takes two minutes. SKEP_TEST_MARIADB chooses the release series.
[ "${1:-}" = inside ] || exec unshare --net --mount --pid --fork --kill-child --mount-proc "$0" inside
. "$(dirname "$0")/../support/checks"
. "$root/tests/support/loopback_members"
. "$root/tests/e2e/probes/galera"
series=${SKEP_TEST_MARIADB:-11.8}
cluster=(127.0.1.1 my_wsrep_cluster)

certify() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@" 2> /dev/null; }
issue() { # DIRECTORY ISSUER TRUSTED_AUTHORITY...
  mkdir -p "$work/$1"
  certify -subj /CN=node -CA "$work/$2" -CAkey "$work/$2.key" -addext basicConstraints=CA:FALSE \
    -keyout "$work/$1/key.pem" -out "$work/$1/cert.pem"
  (cd "$work" && cat "${@:3}" > "$1/ca.pem" && chmod 644 "$1"/*)
}
create() { # MEMBER ISSUER
  create_member "$1" <<END
ssl_ca=/client/ca.pem
ssl_cert=/client/cert.pem
ssl_key=/client/key.pem
wsrep_provider=/usr/lib/libgalera_smm.so
loose_plugin_wsrep_provider=OFF
wsrep_provider_options="gmcast.listen_addr=ssl://127.0.1.$1:4567;gcache.size=8M;socket.ssl=yes;\
socket.ssl_ca=/tls/ca.pem;socket.ssl_cert=/tls/cert.pem;socket.ssl_key=/tls/key.pem"
[sst]
sst-syslog=-1
encrypt=4
tca=/tls/ca.pem
tcert=/tls/cert.pem
tkey=/tls/key.pem
[sst_joiner]
sockopt=forever,interval=0.01
END
  issue "$1/root/tls" "$2" old new
  issue "$1/root/client" other other
}
start() { # MEMBER ORDER
  echo "$2 1" > "$work/$1/root/skep/control/token"
  may_fail run_member "$1" "$series" > "$work/$1/log" 2>&1 &
}
has_row() { prints planted-value sql "$1" "SELECT v FROM t.t"; }
handshake() { sleep 1 | timeout 5 openssl s_client -connect "$@" 2>&1; }

# Starts a joiner, and lets strangers connect to it while the only donor is unavailable.
join_despite_strangers() { # MEMBER METHOD
  sql 1 "SET GLOBAL wsrep_desync=ON"
  start "$1" join-rsync
  wait_until 60 grep -qs 'Prepared IST receiver' "$work/$1/log"
  echo hello > "/dev/tcp/127.0.1.$1/4444"
  sleep 1
  expect_result "$2: the joiner needs a certificate" 1 'alert certificate required' \
    handshake "127.0.1.$1:4444"
  expect_result "$2: the joiner rejects another CA" 1 'alert unknown ca' \
    handshake "127.0.1.$1:4444" -cert "$work/stranger/cert.pem" -key "$work/stranger/key.pem"
  sql 1 "SET GLOBAL wsrep_desync=OFF"
  expect_within "$2: it then joins" 90 has_row "$1"
  expect_success "$2: by that method" grep -q "Running: 'wsrep_sst_$2" "$work/$1/log"
}

# Makes member 1 the donor for REQUEST. Prints its log once that has failed.
failed_donation() ( # REQUEST
  local known
  known=$(wc -l < "$work/1/log")
  news() { tail -n "+$((known + 1))" "$work/1/log"; }
  has_ended() { news | contains 'Shifting JOINED -> SYNCED'; }
  enter_galera_probe "$work/friend"
  request_state_transfer "$1" "${cluster[@]}" "$work/friend"
  wait_until 30 has_ended
  news
)

for name in old new other; do
  certify -subj /CN=$name -keyout "$work/$name.key" -out "$work/$name"
done
issue friend new old new other
issue stranger other old new other
unpack skep/mariadb "$series" "$work/image"
create 1 old
create 2 new
create 3 new
rm "$work"/3/root/usr/bin/{stunnel,openssl}
start 1 bootstrap-empty
wait_until 90 sql 1 "CREATE DATABASE t; CREATE TABLE t.t (v CHAR(20) PRIMARY KEY);
  INSERT INTO t.t VALUES ('planted-value')"

nobody=(setpriv --reuid=65534 --regid=65534 --clear-groups)
expect_exit "plain text is rejected" 1 can_obtain_sst "${cluster[@]}" "" "${nobody[@]}"
expect_exit "another CA is rejected" 1 can_join_galera "${cluster[@]}" "$work/stranger"
expect_success "the bundle's second CA obtains an SST" \
  can_obtain_sst "${cluster[@]}" "$work/friend" "${nobody[@]}"
expect_success "it has the data" grep -qa planted-value "$work/stolen-sst"

(cd "$work/stranger" && exec socat -u openssl-listen:5555,fork,cert=cert.pem,key=key.pem,verify=0 -) \
  > "$work/received" 2> /dev/null &
for method in mariabackup rsync; do
  expect_output "$method: the donor rejects another CA" 'certificate verify failed' \
    failed_donation "$method:127.0.0.1:5555/mariadb-$series//1"
done
expect_eq "nothing was sent" "$(wc -c < "$work/received")" 0
expect_output "other methods are refused" 'refusing an SST by mysqldump' \
  failed_donation mysqldump:127.0.0.1:5555

join_despite_strangers 2 rsync
expect_exit "its one-time secret is not logged" 1 grep -E '[0-9a-f]{32}@' "$work"/[12]/log
sql 2 SHUTDOWN
wait $!
join_despite_strangers 3 mariabackup # The image lacks stunnel.

issue 1/root/tls other other
issue 1/root/client new new
kill_in 3
wait_until 30 prints $'wsrep_ready\tOFF' sql 1 "SHOW STATUS LIKE 'wsrep_ready'"
expect_success "a member without quorum reloads" sql 1 "SET wsrep_on=OFF; FLUSH LOCAL SSL"
sql 1 "SET GLOBAL wsrep_provider_options='pc.bootstrap=true'"
wait_until 30 sql 1 "CREATE USER anybody"
expect_output "clients see the new certificate" 'issuer=CN ?= ?new' \
  handshake 127.0.1.1:3306 -starttls mysql
expect_result "so do members" 1 'issuer=CN ?= ?other' handshake 127.0.1.1:4567
expect_success "the new CA is trusted" can_join_galera "${cluster[@]}" "$work/stranger"
expect_success "the old one is not forgotten" can_join_galera "${cluster[@]}" "$work/friend"
kill_in 1
report
