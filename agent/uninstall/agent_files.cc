// Stops the agent and deletes its files. A coordinator on the same host may have files in the same
// directories, and those must stay.

#include <algorithm>
#include <array>

#include "agent/reconcilers/host/packages/paths.h"
#include "agent/uninstall/steps.h"
#include "common/strings.h"

namespace skep::agent::uninstall {
namespace {

constexpr const char* kAgentUnit = "skep-agent.service";
/// The agent's unit creates this transient one (packaging/systemd/skep-db-stop).
constexpr const char* kShutdownUnit = "skep-db-stop.service";

/// The build ID goes first, because the installer takes it to mean that all files are present.
constexpr std::array kAgentPaths{"/opt/skep/build-id",
                                 "/opt/skep",
                                 "/opt/skep.new",
                                 "/opt/skep.old",
                                 "/etc/skep/agent.conf",
                                 "/etc/skep/consul",
                                 "/etc/skep/firewall",
                                 "/etc/skep/galera",
                                 "/etc/skep/keys",
                                 "/etc/skep/swarm-manager",
                                 "/etc/skep/tls",
                                 "/etc/systemd/system/skep-agent.service",
                                 "/run/skep"};

/// The entries of /var/lib/skep with which `skep up` starts safely on the kept data.
constexpr std::array kKeptWithData{
    "disk-claim.json",        "disk-keys", "state.json",      "consul",
    "consul.quorum-recovery", "pulling",   "pulling-for-task"};

void remove_state(Host& host) {
  const bool keeps_data = host.exists(kClaimPath);
  // The packages that the data needs are removed when it is erased.
  const bool keeps_packages = !host.read(packages::kInstallRecordPath).value_or("").empty();
  host.remove(kBaselinePath);
  for (const std::string& name : host.list("/var/lib/skep")) {
    const std::string path = "/var/lib/skep/" + name;
    const bool needed =
        std::ranges::count(kKeptWithData, name) > 0 || (name == "undo" && keeps_packages);
    const bool is_coordinators =
        name == ".skep" || name == "skep.yaml" || host.try_run({"ls", path + "/.skep"});
    if (!(keeps_data && needed) && !is_coordinators) host.remove(path);
  }
  host.remove_if_empty("/var/lib/skep");
}

}  // namespace

void stop_agent(Host& host) {
  // The agent enables its own unit, so it has to stop first.
  if (const auto state = host.unit(kAgentUnit).active; state != "inactive" && state != "failed")
    host.change("stop the agent", ChangeUnit{.verb = UnitVerb::Stop, .unit = kAgentUnit});
  if (host.unit(kAgentUnit).enabled)
    host.change("disable the agent", ChangeUnit{.verb = UnitVerb::Disable, .unit = kAgentUnit});
  host.try_run({"systemctl", "stop", kShutdownUnit});
  host.try_run({"systemctl", "reset-failed", kAgentUnit});
}

void remove_agent(Host& host) {
  for (const char* path : kAgentPaths) host.remove(path);
  host.remove_if_empty("/etc/skep");
  host.change("reload systemd", ChangeUnit{.verb = UnitVerb::Reload});
  remove_state(host);
}

}  // namespace skep::agent::uninstall
