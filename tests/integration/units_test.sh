#!/usr/bin/env bash
# Boots the node image as a container with a real systemd. Runs units_real_test in it, and then the
# agent as a service.
. "$(dirname "$0")/../support/checks"
build=$(realpath "${BUILD:-$root/build-tests}")
rootfs=${ROOTFS:-${XDG_CACHE_HOME:-$HOME/.cache}/skep/node/debian12}
[ -d "$rootfs" ] || { echo "no node image; run packaging/images/build" >&2; exit 1; }

# A private mount namespace hides the test's mounts and removes them on exit.
if [ "${1:-}" != inside ]; then
  work=$(mktemp -d)
  status=0
  BUILD=$build unshare --mount --propagation private "$0" inside "$work" || status=$?
  rm -rf "$work"
  exit "$status"
fi
work=$2
mkdir "$work/layers" "$work/cgroup"
mount -t tmpfs none "$work/layers"
mkdir "$work/layers/upper" "$work/layers/work" "$work/layers/root"
machine=$work/layers/root
mount -t overlay none -o "lowerdir=$(realpath "$rootfs"),upperdir=$work/layers/upper,workdir=$work/layers/work" "$machine" ||
  exit
mkdir -p "$machine/opt/skep"
cp -a "$build/opt-skep/." "$machine/opt/skep/"
cp "$build/bin/units_real_test" "$machine/opt/skep/bin/"

# Use cgroup v2, whichever version the host has.
mount -t cgroup2 none "$work/cgroup" || exit
mount --bind "$work/cgroup" /sys/fs/cgroup || exit
group=/sys/fs/cgroup/skep-units-$$
mkdir "$group"
sh -c "echo \$\$ > $group/cgroup.procs; exec env SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn \
  --quiet --register=no --keep-unit --settings=no --boot --directory=$machine --machine=skep-units-$$ \
  --private-network --link-journal=no --console=pipe" > "$work/console" 2>&1 &
nspawn=$!
finish() {
  pkill -KILL -P "$nspawn"
  reap "$nspawn"
  find "$group" -depth -type d -exec rmdir {} + 2> /dev/null
}
trap finish EXIT

in_machine() { nsenter --target "$(pgrep -o -P "$nspawn")" --all "$@"; }
has_booted() { [[ $(may_fail in_machine systemctl is-system-running 2>&1) == @(running|degraded) ]]; }
agent_property() { in_machine systemctl show --value --property="$1" skep-agent.service; }
wait_until 60 has_booted || { tail -n 20 "$work/console" >&2; exit 1; }

expect_output "units_real_test passes" 'PASSED +\] [1-9]' \
  in_machine /opt/skep/lib/ld-linux-x86-64.so.2 --library-path /opt/skep/lib \
  /opt/skep/bin/units_real_test

in_machine /opt/skep/bin/skep-agent enroll --node sw1 --cluster 00c0ffee00c0ffee \
  --endpoint ipc:///run/skep/relay.sock \
  --coordinator-key 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7' > "$work/enrolled"
in_machine systemctl daemon-reload
in_machine systemctl start skep-agent.service
expect_eq "the agent becomes ready without a coordinator" "$(agent_property ActiveState)" active
in_machine kill -KILL "$(agent_property MainPID)"
expect_within "it is restarted after a kill" 30 prints 1 agent_property NRestarts
expect_within "it becomes ready again" 30 prints active agent_property ActiveState
in_machine systemctl stop skep-agent.service
expect_eq "it stops cleanly" "$(agent_property Result)" success
report
