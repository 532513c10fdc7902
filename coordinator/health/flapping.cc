#include "coordinator/health/flapping.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/health/flow_control.h"
#include "coordinator/health/outcomes.h"
#include "coordinator/model/nodes/episodes.h"
#include "coordinator/model/nodes/routing.h"

namespace skep::coordinator {
namespace {

std::vector<const NodeState*> badly_linked_peers(const Fleet& fleet, const NodeState& node) {
  std::vector<const NodeState*> peers;
  for (const NodeState& peer : fleet.nodes) {
    if (&peer != &node && packet_loss(node, peer).is_recurring()) peers.push_back(&peer);
  }
  return peers;
}

/// A bad link has two ends, and both see it. The fault is at the end that has more bad links. A
/// node's links do not all reach that threshold at the same moment, so any other losses count next.
/// If the ends are equal, doing without either helps, and clients would rather keep their writer.
bool is_at_fault(const PolicyInput& input, const NodeState& node, const NodeState& peer) {
  const auto writer = current_writer(input.fleet, input.now.tick);
  const auto guilt = [&](const NodeState& end) {
    const auto lossy_links = std::ranges::count_if(input.fleet.nodes, [&](const NodeState& other) {
      return &other != &end && packet_loss(end, other).count > 0;
    });
    return std::tuple(badly_linked_peers(input.fleet, end).size(), lossy_links, end.name != writer,
                      end.name);
  };
  return guilt(node) > guilt(peer);
}

/// Returns the lapses of the node's member that all other nodes have seen. A node whose own link is
/// bad sees every member lapse.
Series agreed_lapses(const Fleet& fleet, const NodeState& node) {
  std::optional<Series> fewest;
  for (const NodeState& observer : fleet.nodes) {
    if (&observer == &node || observer.phase != Phase::Online || !observer.health) continue;
    const Series seen = current_or_slow_series(peer_history(observer, node.name).lapses);
    if (!fewest || seen.count < fewest->count) fewest = seen;
  }
  return fewest.value_or(Series{});
}

/// A member needs a while to return after each loss, so its lapses outlast the link's condition.
bool had_bad_link_lately(const Fleet& fleet, const NodeState& node) {
  constexpr Duration kLookback{90'000};
  const auto is_recent = [&](const protocol::Episode& loss) { return loss.age < kLookback; };
  return std::ranges::any_of(fleet.nodes, [&](const NodeState& peer) {
    const auto losses = std::ranges::count_if(peer_history(peer, node.name).packet_loss, is_recent);
    return Series{.count = static_cast<std::size_t>(losses)}.is_recurring();
  });
}

bool check_link(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  std::vector<std::string> peers;
  std::vector<std::string> evidence;
  bool is_heavy_loss = false;
  for (const NodeState* peer : badly_linked_peers(input.fleet, node)) {
    if (!is_at_fault(input, node, *peer)) continue;
    const Series losses = packet_loss(node, *peer);
    is_heavy_loss = is_heavy_loss || losses.is_dense();
    peers.push_back(peer->name.value);
    evidence.push_back(fmt::format("probes to or from {} were lost {} times in {}",
                                   peer->name.value, losses.count, whole_seconds(losses.span)));
  }
  if (peers.empty()) return false;

  // TCP hides a loss of one packet in a hundred, which thus does not explain a slowness under load.
  const Tick now = input.now.tick;
  const bool is_down = !current_writer(input.fleet, now);
  const bool loss_explains_delay =
      is_heavy_loss && (is_down || are_commits_held_back(input.fleet, now));
  const bool does_harm = are_commits_disturbed(input.fleet, now) || loss_explains_delay ||
                         agreed_lapses(input.fleet, node).is_recurring();
  const std::string message = "its link to " + join(peers, ", ") + " keeps losing packets";
  const std::vector<std::string> diagnosis{
      "skep check  # tests the network, with packets of each size",
      "skep ssh " + node.name.value + " -- ip -s link  # look for errors"};
  conditions.add(Reason::LinkUnstable, message, mild_if(!does_harm)).explanation = {
      .cause =
          "Each commit waits until all members have received it. Look at this node's cable, "
          "interface, MTU and switch port, and at any firewall on UDP port 4789.",
      .evidence = std::move(evidence),
      .fix = is_down ? diagnosis : with_ejection(input, node.name, diagnosis)};
  return true;
}

}  // namespace

void check_flapping(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  if (check_link(input, node, conditions)) return;
  const Series lapses = agreed_lapses(input.fleet, node);
  if (!lapses.is_recurring() || had_bad_link_lately(input.fleet, node)) return;
  const std::string& name = node.name.value;
  const std::string message =
      fmt::format("MariaDB has dropped out or stopped answering {} times in {}", lapses.count,
                  whole_seconds(lapses.span));
  conditions.add(Reason::MemberFlapping, message).explanation = {
      .cause =
          "MariaDB keeps crashing, or it, its disk or its machine keeps freezing. Each time, its "
          "clients wait or fail, and all commits may pause.",
      .fix =
          with_ejection(input, node.name, {"skep logs " + name, "skep ssh " + name + " -- dmesg"})};
}

}  // namespace skep::coordinator
