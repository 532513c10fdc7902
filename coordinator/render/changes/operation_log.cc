#include "coordinator/render/changes/operation_log.h"

#include <fmt/format.h>

#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

std::string progress_log_line(const View& view, const NodeId& node, std::string_view status,
                              const std::string& text) {
  return "[" + format_duration(view.elapsed) + "] " + (node.empty() ? view.cluster : node.value) +
         "  " + pad(std::string(status), kStepStatusWidth) + text;
}

std::vector<std::string> OperationLog::update(const View& view) {
  std::vector<std::string> lines;
  if (const OperationView* operation = find_operation(view, id_))
    log_steps(view, *operation, lines);
  // `skep up` may follow several operations, one after the other.
  const OperationView* next = find_operation(view, view.followed_operation);
  if (next == nullptr || next->id == id_) return lines;
  const bool resumed = next->started_at < view.at - view.elapsed;
  id_ = next->id;
  logged_ = {.index = resumed ? current_step_index(*next) : 0};
  lines.push_back(fmt::format("{} (operation {})", next->title, id_));
  log_steps(view, *next, lines);
  return lines;
}

void OperationLog::log_steps(const View& view, const OperationView& operation,
                             std::vector<std::string>& lines) {
  const auto title_with_time = [](const Step& step) {
    return fmt::format("{} ({})", step_title(step.kind), format_duration(step.duration));
  };
  const std::size_t current = current_step_index(operation);
  for (std::size_t i = logged_.index; i < current; ++i) {
    const Step& ended = operation.steps[i];
    lines.push_back(progress_log_line(view, ended.node, protocol::to_string(ended.state),
                                      title_with_time(ended)));
  }
  // The index also goes back, if the operation has to release its node and try again.
  if (current != logged_.index) logged_ = {.index = current};
  if (current == operation.steps.size()) return;

  const Step& step = operation.steps[current];
  if (!logged_.started) {
    lines.push_back(
        progress_log_line(view, step.node, "started", std::string(step_title(step.kind))));
    logged_ = {.index = current, .started = true, .at = view.elapsed};
  }
  const NodeView* node = find_node(view, step.node);
  const bool transfer = node != nullptr && node->transfer && node->transfer->remaining;
  const std::string activity = step_activity(view, operation);
  const bool due = view.elapsed - logged_.at >= kProgressLogInterval ||
                   (transfer && !logged_.transfer) || (verbose_ && activity != logged_.activity);
  if (!due) return;
  lines.push_back(
      progress_log_line(view, step.node, operation.obstacle ? "blocked" : "running",
                        title_with_time(step) + (activity.empty() ? "" : ": " + activity)));
  logged_.transfer = transfer;
  logged_.at = view.elapsed;
  logged_.activity = activity;
}

}  // namespace skep::coordinator
