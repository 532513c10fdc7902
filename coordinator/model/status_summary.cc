#include "coordinator/model/status_summary.h"

#include <algorithm>
#include <array>

namespace skep::coordinator {
namespace {

/// It answers its clients, whatever is still to be proved of it.
bool accepts_clients(const NodeView& node) {
  if (node.beside != Beside::None || !node.health) return false;
  const protocol::GaleraSample& seen = node.health->galera;
  return seen.answered && seen.ready && seen.cluster_status == "Primary";
}

}  // namespace

bool serves_clients(const NodeView& node) {
  const bool gives = accepts_clients(node) && node.health->galera.state.starts_with("Donor");
  return gives || (node.beside == Beside::None && node.stage == protocol::Stage::Serving);
}

std::size_t serving_count(const View& view) {
  return static_cast<std::size_t>(std::ranges::count_if(view.nodes, serves_clients));
}

std::size_t paused_count(const View& view) {
  return static_cast<std::size_t>(
      std::ranges::count(view.nodes, Beside::Paused, &NodeView::beside));
}

bool as_wanted(const View& view) {
  const std::size_t serve = serving_count(view);
  return serve > 0 && serve + paused_count(view) == view.nodes.size();
}

bool as_asked(const View& view) {
  if (paused_count(view) == view.nodes.size()) return true;
  if (view.until == protocol::Stage::Serving) return as_wanted(view);
  return std::ranges::all_of(view.nodes, [&view](const NodeView& node) {
    return node.beside == Beside::Paused ||
           (node.beside == Beside::None && node.stage >= view.until);
  });
}

std::string cluster_words(const View& view) {
  if (view.down) {
    return view.state_uuid.empty() ? "is down; it holds no data" : "is down; the data is kept";
  }
  const auto members = static_cast<std::size_t>(std::ranges::count_if(view.nodes, accepts_clients));
  if (!view.serves) return "does not serve";
  if (as_wanted(view)) {
    const std::size_t rest = paused_count(view);
    return rest == 0 ? "serves"
                     : "serves; " + counted(rest) + (rest == 1 ? " node" : " nodes") + " paused";
  }
  const std::size_t short_of = view.nodes.size() - members;
  if (short_of == 0) return "serves; looks again at members that came a moment ago";
  return "serves, " + counted(short_of) + (short_of == 1 ? " node short" : " nodes short");
}

std::string counted(std::size_t number) {
  constexpr std::array<std::string_view, 10> kWords{"no",   "one", "two",   "three", "four",
                                                    "five", "six", "seven", "eight", "nine"};
  return number < kWords.size() ? std::string(kWords[number]) : std::to_string(number);
}

}  // namespace skep::coordinator
