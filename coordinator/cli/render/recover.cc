#include "coordinator/cli/render/recover.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/render/node_json.h"
#include "coordinator/config/config.h"
#include "coordinator/model/json_output.h"
#include "coordinator/model/servers.h"

namespace skep::coordinator {
namespace {

std::string_view source_label(PositionSource source) {
  switch (source) {
    case PositionSource::Unknown:
      return "not known yet";
    case PositionSource::RunningPrimary:
      return "runs, Primary";
    case PositionSource::RunningNonPrimary:
      return "runs, no Primary";
    case PositionSource::LastKnown:
      return "last known";
    case PositionSource::Recovered:
      return "recovered";
    case PositionSource::StoppedLast:
      return "stopped last";
    case PositionSource::Empty:
      return "empty";
    case PositionSource::IncompleteCopy:
      return "a cut copy";
    case PositionSource::Excluded:
      return "left out";
    case PositionSource::AheadOfCluster:
      return "ahead of its group";
    case PositionSource::InSchemaChange:
      return "in a schema change";
  }
  return "";
}

bool is_missing(const std::vector<NodeId>& missing, const NodeView& node) {
  return std::ranges::find(missing, node.name) != missing.end();
}

bool is_candidate(const View& view, const std::vector<NodeId>& missing, const NodeView& node) {
  return !is_missing(missing, node) && node.condition != NodeCondition::Lost && node.position.seqno >= 0 &&
         node.position.uuid == view.state_uuid;
}

/// The highest that is known; -1: none is.
std::int64_t best_candidate_seqno(const View& view, const std::vector<NodeId>& missing) {
  std::int64_t best = -1;
  for (const NodeView& node : view.nodes) {
    if (is_candidate(view, missing, node)) best = std::max(best, node.position.seqno);
  }
  return best;
}

/// All who stand highest ended in a schema change (plan/parting.h).
bool is_schema_change_uncertain(const View& view, const std::vector<NodeId>& missing) {
  return std::ranges::none_of(view.nodes, [&, best = best_candidate_seqno(view, missing)](const NodeView& node) {
    return is_candidate(view, missing, node) && node.position.seqno == best &&
           node.position.source != PositionSource::InSchemaChange;
  });
}

std::string describe_recovery_action(const View& view, const std::vector<NodeId>& missing, const NodeView& node) {
  const PositionView& position = node.position;
  const std::int64_t best = best_candidate_seqno(view, missing);
  if (is_missing(missing, node)) {
    const bool newer = position.uuid == view.state_uuid && position.seqno > best && best >= 0;
    return "left out" + (newer ? ", and with it " + std::to_string(position.seqno - best) +
                                     " transactions that nobody else is known to have"
                               : std::string{});
  }
  if (node.condition == NodeCondition::Lost) {
    // Whether a host of a person's own is off nobody else can say.
    const bool needs_assume_off = view.provider == to_string(ProviderKind::Hosts);
    return "must come back, or be named: --missing " + node.name.value +
           (needs_assume_off ? " --assume-off " + node.name.value : "");
  }
  if (position.source == PositionSource::Unknown) return "found once it is stopped";
  if (position.source == PositionSource::RunningPrimary) return "serves: there is nothing to recover";
  if (position.source == PositionSource::Excluded)
    return "joins later, unless it holds what the others do not";
  if (position.seqno < 0) return "takes a whole copy";
  if (position.uuid != view.state_uuid) return "another history: a person must say which is right";
  if (position.seqno == best && best < view.highest_seqno) {
    return "highest known, " + std::to_string(view.highest_seqno - best) +
           " transactions short of what was seen committed: nobody seeds from here without "
           "--lose-after " +
           std::to_string(best);
  }
  const bool uncertain = is_schema_change_uncertain(view, missing);
  if (uncertain && position.seqno == best) return "highest: see afterwards whether that change was made";
  if (uncertain || position.source == PositionSource::InSchemaChange) return "takes a whole copy";
  if (position.seqno == best) return "highest: the cluster goes on from here";
  return "takes " + std::to_string(best - position.seqno) + " transactions from it";
}

/// Who goes on alone where the majority of Consul's servers and the swarm's managers is left out
/// (plan_regain.h); empty: the majority is there.
std::string quorum_recovery_source(const View& view, const std::vector<NodeId>& missing) {
  const Survivors remaining = surviving_servers(view.nodes, missing);
  return remaining.needs_quorum_recovery() ? remaining.remaining.front().value : "";
}

}  // namespace

std::string recover_table(const View& view, const std::vector<NodeId>& missing,
                          const Style& style) {
  std::vector<std::array<std::string, 4>> rows{{"NODE", "KNOWN BY", "AT", "IN A RECOVERY"}};
  for (const NodeView& node : view.nodes) {
    const PositionView& position = node.position;
    rows.push_back({node.name.value, std::string(source_label(position.source)),
                    position.seqno < 0 ? "-" : std::to_string(position.seqno), describe_recovery_action(view, missing, node)});
  }
  std::array<std::size_t, 3> widths{};
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i)
      widths[i] = std::max(widths[i], columns(row[i]));
  }
  std::string text =
      view.cluster + "  state UUID " + view.state_uuid + ", " +
      (view.highest_seqno < 0 ? std::string("nothing") : std::to_string(view.highest_seqno)) +
      " was seen committed\n\n";
  for (const auto& row : rows) {
    std::string head = "  ";
    for (std::size_t i = 0; i < widths.size(); ++i) head += pad(row[i], widths[i]) + "  ";
    const std::string indent(columns(head), ' ');
    for (const std::string& piece :
         wrap(row[3], std::max<std::size_t>(style.width, columns(head) + 30) - columns(head))) {
      text += head + piece + "\n";
      head = indent;
    }
  }
  if (const std::string source = quorum_recovery_source(view, missing); !source.empty()) {
    text += "\n";
    for (const std::string& line :
         wrap("Consul and the swarm have no majority without those: both go on from " + source +
                  " alone first, with what it has, and take in whoever comes back.",
              std::max<std::size_t>(style.width, 40) - 2)) {
      text += "  " + line + "\n";
    }
  }
  return text;
}

Json recover_json(const View& view, const std::vector<NodeId>& missing, bool done,
                      int exit_code) {
  Json nodes = Json::array();
  for (const NodeView& node : view.nodes) {
    nodes.push_back({{"name", node.name.value},
                     {"source", to_string(node.position.source)},
                     {"uuid", node.position.uuid},
                     {"seqno", node.position.seqno},
                     {"left_out", is_missing(missing, node)},
                     {"verdict", describe_recovery_action(view, missing, node)}});
  }
  Json document = json_envelope("recover", view.cluster, view.at);
  document["done"] = done;
  document["serves"] = view.serving;
  document["state_uuid"] = view.state_uuid;
  document["highest_seqno"] = view.highest_seqno;
  document["took_s"] = to_seconds(view.elapsed);
  document["regains_from"] = quorum_recovery_source(view, missing);
  document["nodes"] = std::move(nodes);
  if (exit_code != 0) document["error"] = failure_json(view, exit_code);
  return document;
}

}  // namespace skep::coordinator
