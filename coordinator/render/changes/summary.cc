#include "coordinator/render/changes/summary.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/config/config.h"
#include "coordinator/model/nodes/managers.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/status/node_json.h"
#include "coordinator/render/status/status.h"
#include "coordinator/render/status/timeline.h"
#include "coordinator/render/status/why.h"

namespace skep::coordinator {
namespace {

/// `state` continues the sentence "Cluster NAME".
std::string summary_headline(const std::string& state, const View& view, const Style& style) {
  return append_right_aligned("Cluster " + view.cluster + " " + state + ".",
                              format_duration(view.elapsed), right_edge(style)) +
         "\n";
}

std::string summary_section(const std::vector<std::string>& lines) {
  return lines.empty() ? "" : "\n" + join(lines, "\n") + "\n";
}

/// Local machines and their state belong to root, so commands for them need sudo.
std::string suggest_commands(const View& view, std::vector<std::string> commands) {
  if (view.capabilities.on_this_computer) {
    for (std::string& command : commands) command.insert(0, "sudo ");
  }
  return next_steps(commands);
}

std::string account_changes_text(const View& view, const Style& style) {
  std::string text;
  for (const std::string& change : view.accounts.changes) text += change + ".\n";
  for (const std::string& note : view.accounts.notes) text += hanging_text("Note: ", note, style);
  return text;
}

std::string serving_summary(const View& view, bool via_service, const Style& style) {
  std::string operations;
  for (const OperationView& operation : operations_ended_in_run(view))
    operations += operation_headline(operation, style) + removal_advice(operation, style);
  if (!operations.empty())
    return operations + summary_headline(describe_cluster(view), view, style);
  if (view.changes == 0)
    return summary_headline(describe_cluster(view) + "; nothing to change", view, style);
  if (view.changes == view.accounts.changes.size())
    return summary_headline(describe_cluster(view), view, style);
  std::string text =
      summary_headline(paused_count(view) > 0
                           ? describe_cluster(view)
                           : "is serving with " + plural(view.nodes.size(), "member") +
                                 describe_closed_site(view),
                       view, style) +
      summary_section(timeline_lines(view, style)) +
      summary_section(critical_path_lines(view, style));
  if (!via_service) {
    text +=
        "\nEach node repairs itself, but alerts and recovery from a full outage need the "
        "service:\n  sudo skep serve --install\n";
  }
  const auto member = std::ranges::find(view.nodes, false, &NodeView::arbitrator);
  const std::string first = member == view.nodes.end() ? "NODE" : member->name.value;
  return text + suggest_commands(view, {"skep verify", "skep sql " + first, "skep status --watch"});
}

/// A successful command clears latched conditions such as lost rows, so show them one last time.
std::string latched_conditions_text(const View& view, const Style& style) {
  std::string text;
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (!has_trait(condition.reason, Trait::Latches) || condition.severity != Severity::Critical)
      continue;
    text +=
        "\n" + hanging_text(paint(style, Color::Bad, "CRITICAL") + "  ", condition.message, style);
  }
  return text;
}

/// A classic swarm's managers do not fail a run. Their conditions may lag behind the reports.
std::string manager_warnings_text(const View& view, const Style& style) {
  std::string text;
  for (const NodeView& node : view.nodes) {
    const ReconcilerView* failure = manager_failure(node);
    if (failure == nullptr || node.condition != NodeCondition::None) continue;
    const std::string& name = node.name.value;
    text += hanging_text(paint(style, Color::Warning, "WARNING") + "  ",
                         name + " cannot set up its swarm manager (" +
                             std::string(to_string(failure->reason)) + "). Run `skep why " + name +
                             "`.",
                         style);
  }
  return text.empty() ? "" : "\n" + text;
}

/// A node serves with the disk or the keys that it has, so disks.encryption can look applied.
std::string encryption_warnings_text(const View& view, const Style& style) {
  std::string text;
  for (const NodeView& node : view.nodes) {
    const auto disk = std::ranges::find(node.reconcilers, protocol::reconciler::kEncryption,
                                        &ReconcilerView::name);
    if (disk == node.reconcilers.end() || disk->reason == Reason::None) continue;
    const std::string& name = node.name.value;
    text += hanging_text(paint(style, Color::Warning, "WARNING") + "  ",
                         name + ": " + disk->message + ". Run `skep why " + name + "`.", style);
  }
  return text.empty() ? "" : "\n" + text;
}

/// The result of `up --until STAGE`.
std::string stage_summary(const View& view, const Style& style) {
  return summary_headline(
             "has reached the stage `" + std::string(protocol::to_string(view.target_stage)) + "`",
             view, style) +
         summary_section(timeline_lines(view, style)) +
         suggest_commands(view, {"skep up", "skep status"});
}

std::string failure_summary(const std::string& retry, const View& view, const Style& style,
                            bool stopping = false) {
  if (view.interrupted) return "Interrupted. Progress is saved: run `" + retry + "` to resume.\n";
  // A request can be refused before any node has reported whether it is serving.
  const bool unobserved =
      view.error && view.error->code == Code::Refused && view.failed_node.empty() &&
      std::ranges::none_of(view.nodes,
                           [](const NodeView& node) { return node.health.has_value(); });
  const std::string state = stopping ? "has not fully stopped" : describe_cluster(view);
  std::string text = unobserved ? "" : summary_headline(state, view, style);
  if (view.error) {
    const std::string node = view.failed_node.empty() ? "" : view.failed_node + ": ";
    text +=
        hanging_text(paint(style, Color::Bad, "Error:") + " ", node + view.error->message, style);
    // The explanation of an error on a node is part of that node's block below.
    if (node.empty()) text += explanation_text(view.error->explanation, "", style);
  }
  for (const NodeView& node : view.nodes) {
    if (node.name.value == view.failed_node || has_problem(node))
      text += "\n" + why_text(view, node, style);
  }
  // An operation's error says how to continue, and one that has failed cannot be resumed.
  const OperationView* operation = find_operation(view, view.followed_operation);
  if (operation != nullptr && (operation->failure || operation->obstacle)) return text;
  return text + "\nFix the problem, then run `" + retry + "` to resume.\n";
}

}  // namespace

std::string up_summary_text(const View& view, const Style& style, const std::string& retry,
                            bool via_service) {
  if (view.interrupted)
    return failure_summary(retry, view, style) + interrupted_operation_text(view, via_service);
  const std::string accounts = account_changes_text(view, style);
  if (view.error || !has_reached_target(view))
    return accounts + failure_summary(retry, view, style);
  if (paused_count(view) == view.nodes.size()) {
    return summary_headline("was not changed: every node is paused", view, style) +
           suggest_commands(view, {"skep resume --all"});
  }
  return accounts +
         (is_fully_serving(view) ? serving_summary(view, via_service, style)
                                 : stage_summary(view, style)) +
         manager_warnings_text(view, style) + encryption_warnings_text(view, style) +
         latched_conditions_text(view, style);
}

std::string recover_summary_text(const View& view, const Style& style, const std::string& retry,
                                 bool via_service) {
  if (view.error || view.interrupted) return failure_summary(retry, view, style);
  if (is_fully_serving(view))
    return serving_summary(view, via_service, style) + latched_conditions_text(view, style);
  return summary_headline(describe_cluster(view), view, style) +
         suggest_commands(view, {"skep verify", "skep status"}) +
         latched_conditions_text(view, style);
}

void up_fields(Fields& f, const View& view, int exit_code) {
  f.envelope("up", view.cluster, view.at);
  f("serving", is_fully_serving(view));
  f("duration_s", view.elapsed);
  f("changes", view.changes);
  f("probes", view.observations);
  f("oldest_probe_age_s", view.oldest_observation);
  f("state_uuid", view.state_uuid);
  f("interrupted", view.interrupted);
  add_nodes(f, view);
  f.nested("operations", operations_ended_in_run(view), operation_fields);
  add_timeline(f, view);
  add_failure(f, view, exit_code);
}

std::string down_summary_text(const View& view, const DownSummary& summary, const Style& style,
                              const std::string& retry) {
  if (view.error || view.interrupted || !view.down)
    return failure_summary(retry, view, style, /*stopping=*/true);
  std::string text = summary_headline(
      view.changes == 0 ? "is stopped; nothing to change" : "is stopped", view, style);
  if (!summary.last_stopped.empty())
    text += "The last member to stop was " + summary.last_stopped + ".\n";
  std::vector<std::string> kept{"machines", "agents"};
  if (!summary.purged) kept.emplace_back("packages");
  if (!summary.wiped) kept.emplace_back("data");
  text += "\n" + labeled_text("Kept", {join(kept, ", ")}, style);
  if (summary.wiped) text += labeled_text("Deleted", {"the data on every node"}, style);
  if (summary.purged) {
    text += labeled_text(
        "Removed",
        {"the packages that Skep installed, except storage tools and shared dependencies"}, style);
  }
  std::vector<std::string> commands{"skep up  # start it again"};
  if (view.capabilities.on_this_computer)
    commands.emplace_back("skep local destroy  # or delete the machines and their data");
  return text + suggest_commands(view, commands) + latched_conditions_text(view, style);
}

void down_fields(Fields& f, const View& view, const DownSummary& summary, int exit_code) {
  f.envelope("down", view.cluster, view.at);
  f("down", view.down && !view.error);
  f("duration_s", view.elapsed);
  f("changes", view.changes);
  f("last_stopped", summary.last_stopped);
  f("purged", summary.purged,
    "Whether --purge was given. The packages are removed once `down` is true.");
  f("wiped", summary.wiped);
  f("interrupted", view.interrupted);
  add_nodes(f, view);
  add_failure(f, view, exit_code);
}

}  // namespace skep::coordinator
