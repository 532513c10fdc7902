#include "coordinator/cli/render/up_end.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/json.h"
#include "common/strings.h"
#include "coordinator/cli/render/bars.h"
#include "coordinator/cli/render/node_document.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/why.h"
#include "coordinator/health/watch.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kWatchIndent = 9;
constexpr std::size_t kEdgePastRight = 1;  // the figures of an end stand one further right

std::string headline(const std::string& words, const View& view, const Style& style) {
  return with_figure(words, minutes(view.running), right_edge(style) + kEdgePastRight) + "\n";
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

std::string serves(const View& view, bool served, const Style& style) {
  const std::string nodes = std::to_string(view.nodes.size());
  if (view.changes == 0) {
    return headline(view.cluster + " serves; nothing to change. " + std::to_string(view.looks) +
                        " looks on " + nodes + (view.nodes.size() == 1 ? " node" : " nodes") +
                        ", oldest " + tenths(view.oldest_look) + " ago.",
                    view, style);
  }
  const bool rests = paused_count(view) > 0;
  std::string text = rests ? headline(view.cluster + " " + cluster_words(view) + ".", view, style)
                           : headline(view.cluster + " serves. " + nodes + " of " + nodes +
                                          " Synced, Primary, size " + nodes + ", state UUID " +
                                          short_uuid(view.state_uuid),
                                      view, style);
  const auto drawn = bars(view, style);
  if (!drawn.empty()) text += "\n" + lines(drawn);
  const auto path = critical_path_lines(view, style);
  text += "\n" + lines(path);
  const std::string first = view.nodes.empty() ? "NODE" : view.nodes.front().name.value;
  if (!served) {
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
  for (const Remark& one : view.verdict.remarks) {
    const bool stays = std::ranges::find(kLatchedReasons, one.reason) != kLatchedReasons.end();
    if (!stays || one.severity != Severity::Critical) continue;
    std::string head = "  found  ";
    for (const std::string& line : wrap(one.words, style.width - kWatchIndent)) {
      text += head + line + "\n";
      head = std::string(kWatchIndent, ' ');
    }
  }
  return text;
}

/// After `up --until STAGE`.
std::string stands(const View& view, const Style& style) {
  std::string text = headline(view.cluster + ": every node is " +
                                  std::string(protocol::to_string(view.until)) + ", as asked.",
                              view, style);
  const auto drawn = bars(view, style);
  if (!drawn.empty()) text += "\n" + lines(drawn);
  return text + "\n" + next(view, {"skep up", "skep status", "skep down"});
}

/// Nodes that keep the command from its aim, each with its block.
std::string hindrances(const View& view, const Style& style) {
  std::string text;
  for (const NodeView& node : view.nodes) {
    const bool named = node.name.value == view.failed_node;
    const bool beside = node.beside == Beside::Refused || node.beside == Beside::Lost;
    const bool fails = std::ranges::any_of(
        node.rooms, [](const RoomView& room) { return room.state == protocol::RoomState::Failed; });
    if (named || beside || fails) text += "\n" + why_text(node, style);
  }
  return text;
}

std::string ended_early(const std::string& again, const View& view, const Style& style,
                        bool takes_down = false) {
  if (view.interrupted) {
    return headline(
        view.cluster + ": interrupted; everything begun is in the ledger. `" + again + "` resumes.",
        view, style);
  }
  const std::string who = view.failed_node.empty() ? "" : view.failed_node + ": ";
  std::string text =
      headline(view.cluster + " " + (takes_down ? "is not down yet" : cluster_words(view)) + ".",
               view, style);
  if (view.failed) text += lines(wrap("  " + who + view.failed->message, style.width));
  // The explanation of an error on a node is part of that node's block below.
  if (view.failed && view.failed_node.empty() && view.failed->explanation != Explanation{}) {
    text += full_text("", view.failed->explanation) + "\n";
  }
  text += hindrances(view, style);
  return text + "\n`" + again + "` resumes once that is mended.\n";
}

Json path_document(const View& view) {
  Json path = Json::array();
  for (const Span& span : view.critical_path) {
    path.push_back({{"node", span.node.value},
                    {"what", to_string(span.what)},
                    {"from_s", to_seconds(span.from)},
                    {"took_s", to_seconds(span.to - span.from)}});
  }
  return path;
}

Json bars_document(const View& view) {
  Json all = Json::array();
  for (const NodeView& node : view.nodes) {
    Json spans = Json::array();
    for (const Span& span : node.spans) {
      spans.push_back({{"what", to_string(span.what)},
                       {"from_s", to_seconds(span.from)},
                       {"to_s", to_seconds(span.to)}});
    }
    all.push_back({{"name", node.name.value}, {"spans", std::move(spans)}});
  }
  return all;
}

}  // namespace

std::string up_end_text(const View& view, const Style& style, const std::string& again,
                        bool served) {
  if (view.failed || view.interrupted || !as_asked(view)) return ended_early(again, view, style);
  if (paused_count(view) == view.nodes.size()) {
    return headline(view.cluster + ": every node is paused; nothing was touched.", view, style) +
           "\n" + next(view, {"skep resume --all"});
  }
  return (as_wanted(view) ? serves(view, served, style) : stands(view, style)) + found(view, style);
}

std::string recover_end_text(const View& view, const Style& style, const std::string& again,
                             bool served) {
  if (view.failed || view.interrupted) return ended_early(again, view, style);
  if (as_wanted(view)) return serves(view, served, style) + found(view, style);
  return headline(view.cluster + " " + cluster_words(view) + ".", view, style) + "\n" +
         next(view, {"skep verify", "skep status"}) + found(view, style);
}

Json up_document(const View& view, int exit_code) {
  Json document = json_envelope("up", view.cluster, view.at);
  document["serves"] = as_wanted(view);
  document["took_s"] = to_seconds(view.running);
  document["changes"] = view.changes;
  document["looks"] = view.looks;
  document["oldest_look_s"] = to_seconds(view.oldest_look);
  document["state_uuid"] = view.state_uuid;
  document["interrupted"] = view.interrupted;
  document["nodes"] = nodes_document(view);
  document["bars"] = bars_document(view);
  document["critical_path"] = path_document(view);
  if (exit_code != 0) document["error"] = error_document(view, exit_code);
  return document;
}

std::string down_end_text(const View& view, const Off& off, const Style& style,
                          const std::string& again) {
  if (view.failed || view.interrupted || !view.down) return ended_early(again, view, style, true);
  std::string text = headline(
      view.cluster + " is down." + (view.changes == 0 ? " Nothing was left to take off." : ""),
      view, style);
  if (!off.last.empty()) text += "  last   " + off.last + "\n";
  text += std::string("  kept   machines, ") + (off.purged ? "" : "packages, ") + "agents" +
          (off.wiped ? "\n  wiped  the data of every node\n"
                     : ", and what the database's volumes hold\n");
  if (off.purged) {
    text += "  purged packages that came with Skep, save those for its disk and what others need\n";
  }
  std::vector<std::string> commands{"skep up"};
  if (view.provider == "local") commands.emplace_back("skep local destroy");
  return text + next(view, commands) + found(view, style);
}

Json down_document(const View& view, const Off& off, int exit_code) {
  Json document = json_envelope("down", view.cluster, view.at);
  document["down"] = view.down;
  document["took_s"] = to_seconds(view.running);
  document["changes"] = view.changes;
  document["last"] = off.last;
  document["purged"] = off.purged;
  document["wiped"] = off.wiped;
  document["interrupted"] = view.interrupted;
  document["nodes"] = nodes_document(view);
  if (exit_code != 0) document["error"] = error_document(view, exit_code);
  return document;
}

}  // namespace skep::coordinator
