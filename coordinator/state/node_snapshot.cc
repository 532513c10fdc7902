#include "coordinator/state/node_snapshot.h"

#include <algorithm>

#include "common/base64.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kSnapshotSeparator = "--skep--";

/// No cluster counts this far. A higher value would be an attempt to make a counter overflow.
constexpr std::uint64_t kMaxStoredCounter = std::uint64_t{1} << 48U;

bool has_plausible_counters(const protocol::PersistentState& state) {
  return std::max({state.term, state.generation, state.epoch, state.credential_revision,
                   static_cast<std::uint64_t>(state.highest_seqno) + 1}) <= kMaxStoredCounter;
}

}  // namespace

std::string node_snapshot_script() {
  return protocol::print_state_script() + "printf '\\n--skep--\\n'\nbase64 " + protocol::kSpecPath +
         " 2>/dev/null || :\n";
}

Result<NodeSnapshot> parse_node_snapshot(const NodeId& node, std::string_view output) {
  const auto separator = output.find(kSnapshotSeparator);
  if (separator == std::string_view::npos) {
    return Error{Code::Corrupt, node.value + ": the agent state was truncated in transfer"};
  }
  NodeSnapshot snapshot{.node = node};
  const std::string_view state_text = output.substr(0, separator);
  if (is_blank(state_text)) return snapshot;
  auto decoded = protocol::decode_state(state_text);
  if (!decoded) return std::move(decoded).error().within(node.value);
  if (decoded->cluster.empty()) {
    return Error{Code::Corrupt, node.value + ": the agent state has no cluster id"};
  }
  if (!has_plausible_counters(*decoded))
    return Error{Code::Corrupt, node.value + ": the agent state has an impossibly high counter"};
  snapshot.state = std::move(*decoded);
  const auto bytes = decode_base64(output.substr(separator + kSnapshotSeparator.size()));
  if (!bytes || bytes->empty()) return snapshot;
  auto spec = protocol::decode_node_spec(*bytes);
  if (!spec) return std::move(spec).error().within(node.value + ": cannot read the stored spec");
  // A node is trusted only about itself. An existing host is asked under its name in skep.yaml.
  if ((spec->node != node && configured_name(spec->node) != node) || !spec->has_peer(spec->node))
    return Error{Code::Corrupt, node.value + ": the stored spec belongs to another node"};
  snapshot.node = spec->node;
  snapshot.spec = std::move(*spec);
  return snapshot;
}

}  // namespace skep::coordinator
