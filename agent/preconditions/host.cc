// The systemd units and programs that start the member.

#include <array>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

/// Only the agent has to be enabled. It starts the others.
constexpr const char* kAgentUnit = "skep-agent.service";
constexpr std::array kRequiredUnits{kAgentUnit, "docker.service", "docker.socket",
                                    "containerd.service"};
constexpr std::array kMountedPrograms{database::kStartProgram, database::kNotifyProgram};

}  // namespace

Probes probe_units(const Node& /*node*/) {
  Probes probes;
  for (const char* unit : kRequiredUnits) probes.emplace_back(InspectUnit{unit});
  return probes;
}

Finding check_units(const Node& node, Results results) {
  const Explanation explanation{.cause = "Without this unit, MariaDB stays down after a reboot."};
  for (std::size_t i = 0; i < results.size(); ++i) {
    ASSIGN_OR_RETURN(const auto status, as<UnitStatus>(results[i]));
    const std::string unit = kRequiredUnits[i];
    if (status.load == "masked")
      return fixed_by_command(node, unit + " is masked", explanation,
                              {"systemctl", "unmask", unit});
    if (unit == kAgentUnit && status.load == "loaded" && !status.enabled) {
      return fixed_by_command(node, unit + " is disabled", explanation,
                              {"systemctl", "enable", unit});
    }
  }
  return std::nullopt;
}

Probes probe_programs(const Node& node) {
  if (node.spec.is_arbitrator()) return {};
  RunTool tool = probe_tool({"stat", "--dereference", "--format=%n %A"});
  for (const std::string_view path : kMountedPrograms) tool.argv.emplace_back(path);
  return {std::move(tool)};
}

/// A running container keeps a mounted file even after it has been deleted on the host.
Finding check_programs(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto listing, as<ToolResult>(results[0]));
  for (const std::string_view program : kMountedPrograms) {
    const std::string path(program);
    const std::string mode = text_between(listing.out, path + " ", "\n");  // "-rwxr-xr-x"
    if (mode.starts_with('-') && mode.ends_with('x')) continue;
    Explanation explanation{.cause = "MariaDB's container needs this program to start."};
    if (mode.starts_with('-'))
      return fixed_by_command(node, path + " is not executable", explanation,
                              {"chmod", "755", path});
    explanation.fix = {node.ssh("rm -f /opt/skep/build-id"), node.ssh("systemctl stop skep-agent"),
                       "skep up  # installs the agent's files again"};
    return Problem{.message = path + " is missing", .explanation = std::move(explanation)};
  }
  return std::nullopt;
}

}  // namespace skep::agent::preconditions
