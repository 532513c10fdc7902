#include "coordinator/policy/spec/engine_version.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "protocol/report/operating_system.h"

namespace skep::coordinator {
namespace {

/// The reconciler that changes the version knows the new one first.
std::string_view reported_engine_version(const NodeState& node) {
  for (const char* name : {protocol::reconciler::kSoftware, protocol::reconciler::kPackages}) {
    const ReconcilerStatus* status = node.reconciler(name);
    if (status != nullptr && !status->report.findings.packages.engine_version.empty())
      return status->report.findings.packages.engine_version;
  }
  return {};
}

}  // namespace

std::optional<Decision> pin_engine_version(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    const std::string version(reported_engine_version(node));
    if (!node.hello || version.empty()) continue;
    const std::string system = protocol::system_name(node.hello->facts);
    const std::string& pinned = input.state.get(fact::kEngineVersion.of(system));
    if (pinned == version) continue;
    const auto agrees = [&](const NodeState& other) {
      return other.hello && (protocol::system_name(other.hello->facts) != system ||
                             reported_engine_version(other) == version);
    };
    if (!pinned.empty() && !std::ranges::all_of(input.fleet.nodes, agrees)) continue;
    return Decision{.entries = {Put{{{fact::kEngineVersion.of(system), version}}}},
                    .event = EventKind::EngineVersionPinned,
                    .message = "new " + system + " nodes will get Docker " + version};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
