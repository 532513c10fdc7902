#!/bin/sh
# Checks that the agent bundle is self-contained by running it in an otherwise empty chroot.
set -eu
cd "$(dirname "$0")/../.."
build=${BUILD:-build}
[ "$(id -u)" = 0 ] || { echo "needs root" >&2; exit 1; }
[ -f "$build/opt-skep.tar" ] || packaging/bundle "$build"

root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
mkdir -p "$root/opt/skep"
tar -C "$root/opt/skep" -xf "$build/opt-skep.tar"

# The agent starts and prints its version.
version=$(chroot "$root" /opt/skep/bin/skep-agent --version)
case $version in
  "skep-agent "*) ;;
  *) echo "unexpected version: $version" >&2; exit 1 ;;
esac

# Every library comes from the bundle.
external=$(chroot "$root" /opt/skep/lib/ld-linux-x86-64.so.2 --list /opt/skep/bin/skep-agent |
  sed -n 's/.* => \(\/[^ ]*\) .*/\1/p' | grep -v '^/opt/skep/' || true)
[ -z "$external" ] || { echo "libraries outside the bundle: $external" >&2; exit 1; }

# Enrollment is idempotent and creates the files that the service needs.
enroll() {
  chroot "$root" /opt/skep/bin/skep-agent enroll --node sw1 --cluster 00c0ffee00c0ffee \
    --endpoint tcp://10.77.0.1:7411 \
    --coordinator-key 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7'
}
mkdir -p "$root/dev"
first=$(enroll)
[ "$first" = "$(enroll)" ] || { echo "enrollment is not idempotent" >&2; exit 1; }
[ "$(stat -c %a "$root/etc/skep/keys/curve.secret")" = 600 ]
grep -q '^ExecStart=/opt/skep/bin/skep-agent$' "$root/etc/systemd/system/skep-agent.service"
for file in bin/skep-agent share/skep-db-start build-id; do
  [ -s "$root/opt/skep/$file" ] || { echo "missing $file" >&2; exit 1; }
done
