#include "coordinator/cli/render/summary.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/json.h"
#include "common/strings.h"
#include "coordinator/cli/render/timeline.h"
#include "coordinator/cli/render/node_json.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/why.h"
#include "coordinator/health/health_monitor.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kWatchIndent = 9;
constexpr std::size_t kEdgePastRight = 1;  // the figures of an end stand one further right

std::string headline(const std::string& message, const View& view, const Style& style) {
  return append_right_aligned(message, format_duration(view.elapsed), right_edge(style) + kEdgePastRight) + "\n";
}

std::string lines(const std::vector<std::string>& all) {
  std::string text;
  for (const std::string& line : all) text += line + "\n";
  return text;
}

/// The machines of a playground are root's, and so is what is known of them.
std::string next(const View& view, const std::vector<std::string>& commands) {
  const std::string sudo = view.provider == "local" ? "sudo " : "";
  return "  next   " + sudo + join(commands, " · " + sudo) + "\n";
}

std::string serves(const View& view, bool via_service, const Style& style) {
  const std::string nodes = std::to_string(view.nodes.size());
  if (view.changes == 0) {
    return headline(view.cluster + " serves; nothing to change. " + std::to_string(view.observations) +
                        " looks on " + nodes + (view.nodes.size() == 1 ? " node" : " nodes") +
                        ", oldest " + format_tenths(view.oldest_observation) + " ago.",
                    view, style);
  }
  const bool rests = paused_count(view) > 0;
  std::string text = rests ? headline(view.cluster + " " + describe_cluster(view) + ".", view, style)
                           : headline(view.cluster + " serves. " + nodes + " of " + nodes +
                                          " Synced, Primary, size " + nodes + ", state UUID " +
                                          short_uuid(view.state_uuid),
                                      view, style);
  const auto drawn = timeline_lines(view, style);
  if (!drawn.empty()) text += "\n" + lines(drawn);
  const auto path = critical_path_lines(view, style);
  text += "\n" + lines(path);
  const std::string first = view.nodes.empty() ? "NODE" : view.nodes.front().name.value;
  if (!via_service) {
    const auto says = wrap(
        "nodes go on by themselves; a cluster that stops as a whole stays down, and nobody is "
        "told, unless a coordinator stays: " +
            std::string(view.provider == "softlayer" ? "skep serve" : "sudo skep serve --install"),
        style.width - kWatchIndent);
    for (const std::string& line : says) {
      text += (&line == &says.front() ? "  watch  " : std::string(kWatchIndent, ' ')) + line + "\n";
    }
  }
  return text +
         next(view, {"skep verify", "skep sql " + first, "skep status --watch", "skep down"});
}

/// It goes off the record with this end, so that whoever acted is to have read it.
std::string found(const View& view, const Style& style) {
  std::string text;
  for (const ActiveCondition& one : view.verdict.conditions) {
    const bool stays = std::ranges::find(kLatchedReasons, one.reason) != kLatchedReasons.end();
    if (!stays || one.severity != Severity::Critical) continue;
    std::string head = "  found  ";
    for (const std::string& line : wrap(one.message, style.width - kWatchIndent)) {
      text += head + line + "\n";
      head = std::string(kWatchIndent, ' ');
    }
  }
  return text;
}

/// After `up --until STAGE`.
std::string stands(const View& view, const Style& style) {
  std::string text = headline(view.cluster + ": every node is " +
                                  std::string(protocol::to_string(view.target_stage)) + ", as asked.",
                              view, style);
  const auto drawn = timeline_lines(view, style);
  if (!drawn.empty()) text += "\n" + lines(drawn);
  return text + "\n" + next(view, {"skep up", "skep status", "skep down"});
}

/// Nodes that keep the command from its aim, each with its block.
std::string hindrances(const View& view, const Style& style) {
  std::string text;
  for (const NodeView& node : view.nodes) {
    const bool named = node.name.value == view.failed_node;
    const bool beside = node.condition == NodeCondition::Refused || node.condition == NodeCondition::Lost;
    const bool fails = std::ranges::any_of(
        node.reconcilers, [](const ReconcilerView& reconciler) { return reconciler.state == protocol::ReconcilerState::Failed; });
    if (named || beside || fails) text += "\n" + why_text(node, style);
  }
  return text;
}

std::string ended_early(const std::string& retry, const View& view, const Style& style,
                        bool takes_down = false) {
  if (view.interrupted) {
    return headline(
        view.cluster + ": interrupted; everything begun is in the ledger. `" + retry + "` resumes.",
        view, style);
  }
  const std::string who = view.failed_node.empty() ? "" : view.failed_node + ": ";
  std::string text =
      headline(view.cluster + " " + (takes_down ? "is not down yet" : describe_cluster(view)) + ".",
               view, style);
  if (view.error) text += lines(wrap("  " + who + view.error->message, style.width));
  // The explanation of an error on a node is part of that node's block below.
  if (view.error && view.failed_node.empty() && view.error->explanation != Explanation{}) {
    text += full_text("", view.error->explanation) + "\n";
  }
  text += hindrances(view, style);
  return text + "\n`" + retry + "` resumes once that is mended.\n";
}

Json critical_path_json(const View& view) {
  Json path = Json::array();
  for (const Span& span : view.critical_path) {
    path.push_back({{"node", span.node.value},
                    {"what", to_string(span.activity)},
                    {"from_s", to_seconds(span.from)},
                    {"took_s", to_seconds(span.to - span.from)}});
  }
  return path;
}

Json timeline_json(const View& view) {
  Json all = Json::array();
  for (const NodeView& node : view.nodes) {
    Json spans = Json::array();
    for (const Span& span : node.spans) {
      spans.push_back({{"what", to_string(span.activity)},
                       {"from_s", to_seconds(span.from)},
                       {"to_s", to_seconds(span.to)}});
    }
    all.push_back({{"name", node.name.value}, {"spans", std::move(spans)}});
  }
  return all;
}

}  // namespace

std::string up_summary_text(const View& view, const Style& style, const std::string& retry,
                        bool via_service) {
  if (view.error || view.interrupted || !has_reached_target(view)) return ended_early(retry, view, style);
  if (paused_count(view) == view.nodes.size()) {
    return headline(view.cluster + ": every node is paused; nothing was touched.", view, style) +
           "\n" + next(view, {"skep resume --all"});
  }
  return (is_fully_serving(view) ? serves(view, via_service, style) : stands(view, style)) + found(view, style);
}

std::string recover_summary_text(const View& view, const Style& style, const std::string& retry,
                             bool via_service) {
  if (view.error || view.interrupted) return ended_early(retry, view, style);
  if (is_fully_serving(view)) return serves(view, via_service, style) + found(view, style);
  return headline(view.cluster + " " + describe_cluster(view) + ".", view, style) + "\n" +
         next(view, {"skep verify", "skep status"}) + found(view, style);
}

Json up_json(const View& view, int exit_code) {
  Json document = json_envelope("up", view.cluster, view.at);
  document["serves"] = is_fully_serving(view);
  document["took_s"] = to_seconds(view.elapsed);
  document["changes"] = view.changes;
  document["looks"] = view.observations;
  document["oldest_look_s"] = to_seconds(view.oldest_observation);
  document["state_uuid"] = view.state_uuid;
  document["interrupted"] = view.interrupted;
  document["nodes"] = nodes_json(view);
  document["bars"] = timeline_json(view);
  document["critical_path"] = critical_path_json(view);
  if (exit_code != 0) document["error"] = failure_json(view, exit_code);
  return document;
}

std::string down_summary_text(const View& view, const DownSummary& summary, const Style& style,
                          const std::string& retry) {
  if (view.error || view.interrupted || !view.down) return ended_early(retry, view, style, true);
  std::string text = headline(
      view.cluster + " is down." + (view.changes == 0 ? " Nothing was left to take off." : ""),
      view, style);
  if (!summary.last_stopped.empty()) text += "  last   " + summary.last_stopped + "\n";
  text += std::string("  kept   machines, ") + (summary.purged ? "" : "packages, ") + "agents" +
          (summary.wiped ? "\n  wiped  the data of every node\n"
                     : ", and what the database's volumes hold\n");
  if (summary.purged) {
    text += "  purged packages that came with Skep, save those for its disk and what others need\n";
  }
  std::vector<std::string> commands{"skep up"};
  if (view.provider == "local") commands.emplace_back("skep local destroy");
  return text + next(view, commands) + found(view, style);
}

Json down_json(const View& view, const DownSummary& summary, int exit_code) {
  Json document = json_envelope("down", view.cluster, view.at);
  document["down"] = view.down;
  document["took_s"] = to_seconds(view.elapsed);
  document["changes"] = view.changes;
  document["last"] = summary.last_stopped;
  document["purged"] = summary.purged;
  document["wiped"] = summary.wiped;
  document["interrupted"] = view.interrupted;
  document["nodes"] = nodes_json(view);
  if (exit_code != 0) document["error"] = failure_json(view, exit_code);
  return document;
}

}  // namespace skep::coordinator
