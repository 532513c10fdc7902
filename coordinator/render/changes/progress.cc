#include "coordinator/render/changes/progress.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/time.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/status/transfer.h"

namespace skep::coordinator {
namespace {

/// A shorter step usually only confirms that there is nothing to do.
constexpr Duration kMinLoggedStep{1'000};
/// The agents of running machines reconnect within this time at the start of every command.
constexpr Duration kQuietReconnectTime{5'000};
/// How many steps of an operation are drawn before and after the current one, to fit 24 rows.
constexpr std::size_t kVisibleStepDistance = 8;

/// Indexed by the stage that a node has reached: each step leads to the next stage.
constexpr auto kUpSteps = std::to_array<std::string_view>({
    "Start machine and connect",
    "Install agent",
    "Set up packages, disks and Docker",
    "Start Consul",
    "Join Docker swarm",
    "Connect overlay network",
    "Start MariaDB",
    "Sync and verify",
});
static_assert(kUpSteps.size() == static_cast<std::size_t>(protocol::Stage::Serving));

constexpr auto kDownSteps =
    std::to_array<std::string_view>({"Connect", "Stop MariaDB", "Stop Consul, swarm and Docker"});

constexpr auto kErasureSteps =
    std::to_array<std::string_view>({"Connect", "Stop MariaDB", "Erase Consul, swarm and Docker"});

/// Returns what holds the node up, or the progress of its state transfer. Omits routine work.
std::string step_detail(const NodeView& node) {
  if (node.condition != NodeCondition::None) return node.condition_message;
  if (node.transfer) return transfer_text(*node.transfer);
  const auto current = std::ranges::find(node.reconcilers, node.reconciler, &ReconcilerView::name);
  const bool working =
      current != node.reconcilers.end() && current->state == protocol::ReconcilerState::Working;
  return working ? "" : node.activity;
}

bool is_member_running(const NodeView& node) {
  return node.stage >= protocol::Stage::Networked && node.health &&
         node.health->galera.container_running;
}

}  // namespace

const OperationView* ProgressTracker::shown_operation(const View& view) const {
  const OperationView* operation = find_operation(view, view.followed_operation);
  if (operation == nullptr || kind_ == RunKind::Operate) return operation;
  // An operation waits while `skep up` starts a stopped cluster.
  const bool active = view.serving || std::ranges::any_of(view.nodes, &NodeView::in_maintenance);
  return active && !is_final(operation->state) ? operation : nullptr;
}

std::span<const std::string_view> ProgressTracker::steps(const View& view) const {
  if (kind_ != RunKind::Up && kind_ != RunKind::Down && kind_ != RunKind::Recover) return {};
  if (erasing_) return kErasureSteps;
  if (kind_ == RunKind::Down) return kDownSteps;
  return std::span(kUpSteps).first(static_cast<std::size_t>(view.target_stage));
}

std::size_t ProgressTracker::current_step(const View& view, const NodeView& node) const {
  const std::size_t end = steps(view).size();
  if (end == 0 || node.condition == NodeCondition::Paused ||
      node.condition == NodeCondition::Stopped)
    return end;
  // The stage of a node that is not connected is out of date.
  const bool reconnecting = node.last_seen && !node.health && node.reconcilers.empty();
  if (node.condition == NodeCondition::Lost || reconnecting) return 0;
  if (kind_ == RunKind::Down || erasing_) {
    if (!node.health) return 0;
    return node.health->galera.container_running ? 1 : 2;
  }
  const bool busy = !node.reconciler.empty() || has_problem(node);
  return std::min(static_cast<std::size_t>(node.stage), busy ? end - 1 : end);
}

std::vector<std::string> ProgressTracker::update(const View& view) {
  std::vector<std::string> lines = operation_log_.update(view);
  const bool erasing = view.rebuild.pending || view.rebuild.erasing;
  if (std::exchange(erasing_, erasing) != erasing) nodes_.clear();
  if (shown_operation(view) != nullptr) {
    nodes_.clear();
    return lines;
  }
  for (const NodeView& node : view.nodes) update_node(view, node, lines);
  return lines;
}

void ProgressTracker::update_node(const View& view, const NodeView& node,
                                  std::vector<std::string>& lines) {
  NodeProgress& progress = nodes_[node.name];
  const auto names = steps(view);
  const auto add_line = [&](const std::string& status, const std::string& text) {
    lines.push_back(progress_log_line(view, node.name, status, text));
    progress.last_logged = view.elapsed;
  };
  const auto name_with_time = [&] {
    return std::string(names[progress.step]) + " (" +
           format_duration(view.elapsed - progress.started) + ")";
  };

  const std::size_t step = current_step(view, node);
  // A member briefly stops serving while it is another's donor. That does not restart its steps.
  if (progress.step == names.size() && is_member_running(node) && !has_problem(node)) return;
  if (step != progress.step) {
    // A node that falls back to an earlier step has not completed this one.
    if (progress.announced && step > progress.step) add_line("done", name_with_time());
    progress = {.step = step, .started = view.elapsed};
  }
  if (step == names.size()) return;
  if (!progress.announced) {
    const Duration quiet = step == 0 && node.last_seen ? kQuietReconnectTime : kMinLoggedStep;
    if (!verbose_ && view.elapsed - progress.started < quiet) return;
    progress.announced = true;
    add_line("started", std::string(names[step]));
  }
  if (has_problem(node) && progress.logged_problems.insert(node.why.reason).second) {
    add_line("blocked", std::string(names[step]) + ": " + node.why.summary);
  }
  if (verbose_ && !node.activity.empty() && node.activity != progress.logged_activity) {
    progress.logged_activity = node.activity;
    add_line("", node.activity);
  }
  if (view.elapsed - progress.last_logged >= kProgressLogInterval) {
    const std::string detail = step_detail(node);
    const char* status = has_problem(node) ? "blocked" : node.gate ? "waiting" : "running";
    add_line(status, name_with_time() + (detail.empty() ? "" : ": " + detail));
  }
}

std::string ProgressTracker::step_status(const View& view, std::size_t step,
                                         const Style& style) const {
  bool running = false;
  bool waiting = false;
  bool pending = false;
  for (const NodeView& node : view.nodes) {
    const std::size_t current = nodes_.at(node.name).step;
    if (current < step) pending = true;
    if (current != step) continue;
    if (has_problem(node)) return paint(style, Color::Bad, "blocked");
    (node.gate ? waiting : running) = true;
  }
  if (running) return paint(style, Color::Warning, "running");
  if (waiting) return "waiting";
  return pending ? "pending" : paint(style, Color::Good, "done");
}

std::vector<std::string> ProgressTracker::screen(const View& view, const Style& style) const {
  if (const OperationView* operation = shown_operation(view))
    return operation_lines(view, *operation, kVisibleStepDistance, style);
  const auto names = steps(view);
  if (names.empty()) return {};
  const std::string action = kind_ == RunKind::Down      ? "Stopping"
                             : view.rebuild.unfinished   ? "Rebuilding"
                             : kind_ == RunKind::Recover ? "Recovering"
                                                         : "Bringing up";
  std::string time = format_duration(view.elapsed);
  if (view.remaining) time += ", about " + format_duration(*view.remaining) + " left";
  std::vector<std::string> lines{
      append_right_aligned(action + " cluster " + view.cluster, time, right_edge(style))};
  const std::string indent(kStepStatusWidth + 4, ' ');
  for (std::size_t step = 0; step < names.size(); ++step) {
    lines.push_back("  " + pad(step_status(view, step, style), kStepStatusWidth) +
                    std::string(names[step]));
    for (const NodeView& node : view.nodes) {
      const NodeProgress& progress = nodes_.at(node.name);
      if (progress.step != step) continue;
      const std::string detail = step_detail(node);
      lines.push_back(ellipsize(indent + node.name.value + "  " +
                                    format_duration(view.elapsed - progress.started) +
                                    (detail.empty() ? "" : "  " + detail),
                                style.width));
    }
  }
  return lines;
}

}  // namespace skep::coordinator
