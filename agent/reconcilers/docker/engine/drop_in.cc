#include "agent/reconcilers/docker/engine/drop_in.h"

#include "agent/reconcilers/docker/engine/facts.h"
#include "common/strings.h"

namespace skep::agent::engine {
namespace {

// A killed daemon leaves its containers' ports on the bridge, where they capture the traffic of new
// containers (README.md). The ports are listed before the start but deleted only after it, because
// the old MariaDB container may serve until then.
constexpr const char* kDeleteStaleBridgePorts =
    "ExecStartPre=-/bin/sh -c 'ls /sys/class/net/docker_gwbridge/brif 2>/dev/null"
    " >/run/skep/former-ports'\n"
    "ExecStartPost=-/usr/bin/xargs -r -n 1 -a /run/skep/former-ports ip link delete\n";

// Kills the containerd tasks that have the same ID and PID before and after the start. Docker has
// lost track of those, and could never start their containers again (README.md).
constexpr const char* kDeleteOrphanedTasks =
    "ExecStartPre=-/bin/sh -c 'timeout 10 ctr -n moby tasks list | tail -n +2 | tr -s \" \""
    " >/run/skep/former-tasks'\n"
    "ExecStartPost=-/bin/sh -c 'timeout 10 ctr -n moby tasks list | tr -s \" \""
    " | grep -Fxf /run/skep/former-tasks | cut -d \" \" -f 1"
    " | xargs -r -n 1 timeout 10 ctr -n moby tasks delete --force'\n";

// Gives Docker four times the CPU share of a busy database (README.md). Without a CPU cgroup the
// kernel schedules by autogroup, where nice -6 has the same effect (sched(7)).
constexpr const char* kRaiseCpuPriority =
    "CPUWeight=400\n"
    "ExecStartPost=-/bin/sh -c 'echo -6 >/proc/${MAINPID}/autogroup'\n";

}  // namespace

std::string drop_in(const std::string& program, const Desired& desired) {
  const Paths paths;
  std::string text = "# Written by Skep. Removed by `skep down`.\n[Unit]\n";
  text += "ConditionPathIsMountPoint=" + desired.docker_path + "\n\n[Service]\n";
  text += "ExecStart=\nExecStart=" + program + " -H fd:// -H tcp://" + desired.address +
          ":2376 --containerd=/run/containerd/containerd.sock\n";
  // Unlike Environment=, a file is not shown to every user by `systemctl show`.
  text += "EnvironmentFile=-" + paths.environment + "\n";
  // The unit's own ExecReload only sends a signal, so give Docker time to act on it.
  text += "ExecReload=/bin/sleep 1\n";
  return text + kDeleteOrphanedTasks + kDeleteStaleBridgePorts + kRaiseCpuPriority;
}

Secret environment_file(const protocol::NodeSpec& spec) {
  std::string text;
  // Without this exception, the swarm's own connections would use the proxy too.
  for (const auto& [name, value] : proxy_environment(spec.http_proxy, {spec.private_subnet}))
    text += to_upper(name) + "=" + value + "\n";
  // daemon.json has no key for it, and the Consul client in docker-ce cannot read a token file.
  if (const Secret& token = spec.consul.store.token; !token.empty())
    text += "CONSUL_HTTP_TOKEN=" + token.reveal() + "\n";
  return Secret(text);
}

}  // namespace skep::agent::engine
