#include "coordinator/runtime/state/node_snapshot.h"

#include "common/base64.h"
#include "common/strings.h"
#include "protocol/codec.h"
#include "protocol/state_file.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kParting = "--skep--";

}  // namespace

std::string bequest_script() {
  return protocol::print_state_script() + "printf '\\n--skep--\\n'\nbase64 " + protocol::kSpecPath +
         " 2>/dev/null || :\n";
}

Result<Bequest> read_bequest(const NodeId& node, std::string_view printed) {
  const auto parting = printed.find(kParting);
  if (parting == std::string_view::npos) {
    return Error{Code::Corrupt, node.value + ": its answer was cut short"};
  }
  Bequest bequest{.node = node};
  const std::string_view kept = printed.substr(0, parting);
  if (is_blank(kept)) return bequest;
  auto read = protocol::decode_state(kept);
  if (!read) return std::move(read).error().within(node.value);
  if (read->cluster.empty()) {
    return Error{Code::Corrupt, node.value + ": the agent state has no cluster id"};
  }
  bequest.kept = std::move(*read);
  const auto bytes = decode_base64(printed.substr(parting + kParting.size()));
  if (!bytes || bytes->empty()) return bequest;
  auto goal = protocol::decode_node_spec(*bytes);
  if (!goal) return std::move(goal).error().within(node.value + ": its last goal");
  // What a node keeps is believed about itself only.
  if (goal->node != node) return Error{Code::Corrupt, node.value + " keeps the goal of another"};
  bequest.goal = std::move(*goal);
  return bequest;
}

}  // namespace skep::coordinator
