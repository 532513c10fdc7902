#!/usr/bin/env bash
# Checks that the agent bundle is self-contained by running it in an otherwise empty chroot.
. "$(dirname "$0")/../support/checks"
build=${BUILD:-$root/build-tests}
[ -f "$build/opt-skep.tar" ] || "$root/packaging/bundle" "$build"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{dev,opt/skep}
tar -C "$work/opt/skep" -xf "$build/opt-skep.tar"

agent() { chroot "$work" /opt/skep/bin/skep-agent "$@"; }
libraries() {
  chroot "$work" /opt/skep/lib/ld-linux-x86-64.so.2 --list /opt/skep/bin/skep-agent |
    grep -oP ' => \K/\S*'
}
enroll() {
  agent enroll --node sw1 --cluster 00c0ffee00c0ffee --endpoint tcp://10.77.0.1:7411 \
    --coordinator-key 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7'
}

expect_output "the agent starts" '^skep-agent ' agent --version
expect_eq "every library comes from the bundle" "$(libraries | filter -v '^/opt/skep/')" ""
expect_eq "enrollment is idempotent" "$(enroll)" "$(enroll)"
expect_eq "the key is private" "$(stat -c %a "$work/etc/skep/keys/curve.secret")" 600
expect_output "the service is defined" '^ExecStart=/opt/skep/bin/skep-agent$' \
  cat "$work/etc/systemd/system/skep-agent.service"
for file in bin/skep-agent share/skep-db-start build-id; do
  expect_success "the bundle has $file" test -s "$work/opt/skep/$file"
done
report
