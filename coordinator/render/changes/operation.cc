#include "coordinator/render/changes/operation.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/status/transfer.h"

namespace skep::coordinator {
namespace {

std::string operation_state_text(const OperationView& operation, const Style& style) {
  const std::string name(protocol::to_string(operation.state));
  if (operation.state == OperationState::Succeeded) return paint(style, Color::Good, name);
  if (operation.state == OperationState::Aborted) return paint(style, Color::Warning, name);
  if (operation.state != OperationState::Running) return paint(style, Color::Bad, name);
  if (operation.suspended) return paint(style, Color::Warning, "suspended");
  return paint(style, Color::Warning, operation.failure ? "unwinding" : name);
}

std::string step_state_text(const OperationView& operation, const Step& step, const Style& style) {
  const bool running = step.state == StepState::Running;
  if (running && (operation.obstacle || operation.suspended))
    return operation_state_text(operation, style);
  const Color color = running                           ? Color::Warning
                      : step.state == StepState::Done   ? Color::Good
                      : step.state == StepState::Failed ? Color::Bad
                                                        : Color::None;
  return paint(style, color, std::string(protocol::to_string(step.state)));
}

std::string operation_start_time(const OperationView& operation) {
  const std::string time = format_rfc3339(operation.started_at);
  return time.substr(0, time.find('T')) + " " + clock_time(operation.started_at);
}

void operation_problem_fields(Fields& f, const Error& error) {
  f.share("problem", Fields::Nullable::Yes);
  f("reason", error.reason);
  f("message", error.message);
  f.explain(error.explanation);
}

}  // namespace

std::size_t current_step_index(const OperationView& operation) {
  const auto found = std::ranges::find(operation.steps, StepState::Running, &Step::state);
  return static_cast<std::size_t>(found - operation.steps.begin());
}

std::string step_activity(const View& view, const OperationView& operation) {
  const std::size_t current = current_step_index(operation);
  if (current == operation.steps.size()) return "";
  const NodeView* node = find_node(view, operation.steps[current].node);
  if (node == nullptr) return operation.activity;
  if (node->transfer) return transfer_text(*node->transfer);
  const bool failing = !node->in_maintenance && !serves_clients(*node);
  if (!failing || node->why.summary.empty()) return operation.activity;
  return node->why.summary + " (see `skep why " + node->name.value + "`)";
}

std::vector<std::string> operation_lines(const View& view, const OperationView& operation,
                                         std::size_t distance, const Style& style) {
  std::vector<TableRow> rows;
  for (const Step& step : operation.steps) {
    rows.push_back({"", step_state_text(operation, step, style), step.node.value,
                    std::string(step_title(step.kind)),
                    step.state == StepState::Pending ? "" : format_duration(step.duration)});
  }
  const std::vector<std::string> table = split_lines(table_text(rows));
  const std::size_t current = current_step_index(operation);
  const std::size_t first = current - std::min(current, distance);
  const std::size_t end = std::min(table.size(), current + distance + 1);
  const std::string activity = step_activity(view, operation);

  std::vector<std::string> lines{
      append_right_aligned(fmt::format("{} (operation {})", operation.title, operation.id),
                           format_duration(operation.duration), right_edge(style))};
  if (first > 0) lines.push_back("  … " + plural(first, "earlier step"));
  for (std::size_t i = first; i < end; ++i) {
    lines.push_back(table[i]);
    if (i == current && !activity.empty())
      lines.push_back(ellipsize("             " + activity, style.width));
  }
  if (end < table.size()) lines.push_back("  … " + plural(table.size() - end, "more step"));
  return lines;
}

std::string operation_headline(const OperationView& operation, const Style& style) {
  const std::string subject = fmt::format("Operation {} ({})", operation.id, operation.title);
  const std::string state = operation_state_text(operation, style);
  const std::size_t current = current_step_index(operation);
  if (current == operation.steps.size()) {
    return fmt::format("{} {}{} after {}.\n", subject,
                       operation.state == OperationState::Aborted ? "was " : "", state,
                       format_duration(operation.duration)) +
           (operation.summary.empty() ? "" : hanging_text("", operation.summary + ".", style));
  }
  const auto* work = std::get_if<CommandParams>(&operation.params);
  if (work != nullptr && !operation.failure) {
    return fmt::format("{} is {} in `{}` (process {}){}\n", subject, state, sanitize(work->command),
                       work->pid, operation.activity.empty() ? "" : ": " + operation.activity);
  }
  return fmt::format("{} is {}: step {} of {}, {}\n", subject, state, current + 1,
                     operation.steps.size(), step_title(operation.steps[current].kind));
}

std::string removal_advice(const OperationView& operation, const Style& style) {
  const bool removed = std::ranges::any_of(operation.steps, [](const Step& step) {
    return step.state == StepState::Done &&
           (step.kind == StepKind::Destroy || step.kind == StepKind::ReleaseHost);
  });
  if (!removed) return "";
  return hanging_text("Note: ",
                      "The removed machine's certificates are still valid, and it knew the gossip "
                      "key. Run `skep rotate all`, then renew any `skep state export`.",
                      style);
}

std::string operation_text(const View& view, const OperationView& operation, const Style& style) {
  std::string text = join(operation_lines(view, operation, operation.steps.size(), style), "\n") +
                     "\n\n" + operation_headline(operation, style);
  for (const std::optional<Error>& problem : {operation.failure, operation.obstacle}) {
    if (!problem || problem->reason == Reason::OperationAborted) continue;
    text += labeled_text("Problem", {problem->message}, style) +
            explanation_text(problem->explanation, "", style);
  }
  const bool needs_operator = operation.obstacle || operation.suspended;
  if (&operation != current_operation(view) || !needs_operator) return text;
  std::vector<std::string> commands{"skep operation resume"};
  if (!operation.failure && !operation.abort_refusal) commands.emplace_back("skep operation abort");
  return text + next_steps(commands);
}

std::string operations_text(const View& view, const Style& style) {
  if (view.operations.empty()) return "No operations have been recorded.\n";
  std::vector<TableRow> rows{{"ID", "STATE", "STARTED (UTC)", "DURATION", "OPERATION"}};
  for (const OperationView& operation : view.operations) {
    rows.push_back({std::to_string(operation.id), operation_state_text(operation, style),
                    operation_start_time(operation), format_duration(operation.duration),
                    operation.title});
  }
  return table_text(rows);
}

std::string interrupted_operation_text(const View& view, bool via_service) {
  const OperationView* operation = current_operation(view);
  if (operation == nullptr) return "";
  if (const auto* work = std::get_if<CommandParams>(&operation->params))
    return fmt::format("Operation {} ({}) continues in `{}`.\n", operation->id, operation->title,
                       sanitize(work->command));
  std::vector<std::string> commands{via_service ? "skep operation resume  # follow it again"
                                                : "skep operation resume  # continue it"};
  if (!operation->failure && !operation->abort_refusal)
    commands.emplace_back("skep operation abort  # or stop it");
  return fmt::format("Operation {} ({}) {}.\n", operation->id, operation->title,
                     via_service ? "continues in the service"
                                 : "is suspended. A member that it has stopped stays stopped") +
         next_steps(commands);
}

std::vector<OperationView> operations_ended_in_run(const View& view) {
  std::vector<OperationView> ended = view.operations;
  std::erase_if(ended, [&](const OperationView& operation) {
    return !is_final(operation.state) ||
           operation.started_at + operation.duration <= view.at - view.elapsed;
  });
  return ended;
}

void operation_fields(Fields& f, const OperationView& operation) {
  f.share("operation", Fields::Nullable::Yes);
  f("id", operation.id);
  f("kind", operation.kind);
  f("title", operation.title);
  f("state", operation.state);
  f("suspended", operation.suspended,
    "Whether it is unfinished and no coordinator is advancing it.");
  f("started_at", operation.started_at);
  f("duration_s", operation.duration);
  f("activity", operation.activity);
  f("summary", operation.summary, "What it has found or done. Usually empty.");
  f.nested("steps", operation.steps, [](Fields& s, const Step& step) {
    s("name", protocol::to_string(step.kind));
    s("title", step_title(step.kind));
    s("machine", step.node, "Empty if the step concerns the whole cluster.");
    s("state", step.state);
    s("duration_s", step.duration);
  });
  f.nested("obstacle", operation.obstacle, operation_problem_fields);
  f.nested("failure", operation.failure, operation_problem_fields);
}

void operation_show_fields(Fields& f, const OperationView& operation) {
  f.nested("operation", operation, operation_fields);
}

void operation_list_fields(Fields& f, const View& view) {
  f.envelope("operation list", view.cluster, view.at);
  f.nested("operations", view.operations, operation_fields);
}

}  // namespace skep::coordinator
