#include "coordinator/model/status_summary.h"

#include <algorithm>
#include <array>

namespace skep::coordinator {
namespace {

/// It answers its clients, whatever is still to be proved of it.
bool accepts_clients(const NodeView& node) {
  if (node.condition != NodeCondition::None || !node.health) return false;
  const protocol::GaleraSample& sample = node.health->galera;
  return sample.answered && sample.ready && sample.cluster_status == "Primary";
}

}  // namespace

bool serves_clients(const NodeView& node) {
  const bool is_donor = accepts_clients(node) && node.health->galera.state.starts_with("Donor");
  return is_donor || (node.condition == NodeCondition::None && node.stage == protocol::Stage::Serving);
}

std::size_t serving_count(const View& view) {
  return static_cast<std::size_t>(std::ranges::count_if(view.nodes, serves_clients));
}

std::size_t paused_count(const View& view) {
  return static_cast<std::size_t>(
      std::ranges::count(view.nodes, NodeCondition::Paused, &NodeView::condition));
}

bool is_fully_serving(const View& view) {
  const std::size_t serving = serving_count(view);
  return serving > 0 && serving + paused_count(view) == view.nodes.size();
}

bool has_reached_target(const View& view) {
  if (paused_count(view) == view.nodes.size()) return true;
  if (view.target_stage == protocol::Stage::Serving) return is_fully_serving(view);
  return std::ranges::all_of(view.nodes, [&view](const NodeView& node) {
    return node.condition == NodeCondition::Paused ||
           (node.condition == NodeCondition::None && node.stage >= view.target_stage);
  });
}

std::string describe_cluster(const View& view) {
  if (view.down) {
    return view.state_uuid.empty() ? "is down; it holds no data" : "is down; the data is kept";
  }
  const auto members = static_cast<std::size_t>(std::ranges::count_if(view.nodes, accepts_clients));
  if (!view.serving) return "does not serve";
  if (is_fully_serving(view)) {
    const std::size_t paused = paused_count(view);
    return paused == 0 ? "serves"
                     : "serves; " + spell_number(paused) + (paused == 1 ? " node" : " nodes") + " paused";
  }
  const std::size_t missing = view.nodes.size() - members;
  if (missing == 0) return "serves; looks again at members that came a moment ago";
  return "serves, " + spell_number(missing) + (missing == 1 ? " node short" : " nodes short");
}

std::string spell_number(std::size_t number) {
  constexpr std::array<std::string_view, 10> kNames{"no",   "one", "two",   "three", "four",
                                                    "five", "six", "seven", "eight", "nine"};
  return number < kNames.size() ? std::string(kNames[number]) : std::to_string(number);
}

}  // namespace skep::coordinator
