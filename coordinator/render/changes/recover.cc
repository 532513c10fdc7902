#include "coordinator/render/changes/recover.h"

#include <algorithm>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/config/config.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/render/status/node_json.h"

namespace skep::coordinator {
namespace {

std::string_view source_label(PositionSource source) {
  switch (source) {
    case PositionSource::Unknown:
      return "unknown";
    case PositionSource::RunningPrimary:
      return "running, Primary";
    case PositionSource::RunningNonPrimary:
      return "running, non-Primary";
    case PositionSource::LastKnown:
      return "last known";
    case PositionSource::Recovered:
      return "recovered";
    case PositionSource::StoppedLast:
      return "stopped last";
    case PositionSource::Empty:
      return "empty";
    case PositionSource::IncompleteCopy:
      return "incomplete data";
    case PositionSource::Excluded:
      return "excluded";
    case PositionSource::AheadOfCluster:
      return "ahead of the cluster";
    case PositionSource::InSchemaChange:
      return "in a schema change";
  }
  return "";
}

bool is_missing(const std::vector<NodeId>& missing, const NodeView& node) {
  return std::ranges::find(missing, node.name) != missing.end();
}

bool is_candidate(const View& view, const std::vector<NodeId>& missing, const NodeView& node) {
  return !is_missing(missing, node) && node.condition != NodeCondition::Lost &&
         node.position.seqno >= 0 && node.position.uuid == view.state_uuid;
}

/// Returns -1 if no candidate's seqno is known.
std::int64_t best_candidate_seqno(const View& view, const std::vector<NodeId>& missing) {
  std::int64_t best = -1;
  for (const NodeView& node : view.nodes) {
    if (is_candidate(view, missing, node)) best = std::max(best, node.position.seqno);
  }
  return best;
}

/// Returns true if every node with the best seqno stopped during DDL. See
/// policy/recovery/divergence.h.
bool is_schema_change_uncertain(const View& view, const std::vector<NodeId>& missing) {
  return std::ranges::none_of(
      view.nodes, [&, best = best_candidate_seqno(view, missing)](const NodeView& node) {
        return is_candidate(view, missing, node) && node.position.seqno == best &&
               node.position.source != PositionSource::InSchemaChange;
      });
}

std::string describe_recovery_action(const View& view, const std::vector<NodeId>& missing,
                                     const NodeView& node) {
  const PositionView& position = node.position;
  const std::int64_t best = best_candidate_seqno(view, missing);
  if (is_missing(missing, node)) {
    const bool newer = position.uuid == view.state_uuid && position.seqno > best && best >= 0;
    return "exclude" + (newer ? ", losing " + plural(position.seqno - best, "transaction") +
                                    " that no other node is known to have"
                              : std::string{});
  }
  if (node.condition == NodeCondition::Lost) {
    // The hosts provider cannot confirm that a machine is off.
    const bool needs_assume_off = !view.capabilities.manages_machines;
    return "unreachable: bring it back, or pass --missing " + node.name.value +
           (needs_assume_off ? " --assume-off " + node.name.value : "");
  }
  if (position.source == PositionSource::Unknown) return "stop it and recover its seqno";
  if (position.source == PositionSource::RunningPrimary) return "none: it is serving";
  if (position.source == PositionSource::Excluded)
    return "rejoin later, unless its data has diverged";
  if (position.seqno < 0) return "join with a full copy (SST)";
  if (position.uuid != view.state_uuid)
    return "different state UUID: you must decide which data to keep";
  if (position.seqno == best && best < view.highest_seqno) {
    return "lacks " + plural(view.highest_seqno - best, "committed transaction") +
           ": to bootstrap from it anyway, pass --lose-after " + std::to_string(best);
  }
  const bool uncertain = is_schema_change_uncertain(view, missing);
  if (uncertain && position.seqno == best)
    return "bootstrap; then check whether the schema change was applied";
  if (uncertain || position.source == PositionSource::InSchemaChange)
    return "join with a full copy (SST)";
  if (position.seqno == best) return "bootstrap candidate (highest seqno)";
  return "join and catch up on " + plural(best - position.seqno, "transaction");
}

/// Returns the node from which Consul and the swarm will be rebuilt, or "" if they keep their
/// quorum.
std::string quorum_recovery_source(const View& view, const std::vector<NodeId>& missing) {
  const Survivors survivors = surviving_servers(view.nodes, missing);
  return survivors.needs_quorum_recovery() ? survivors.remaining.front().value : "";
}

}  // namespace

std::string recover_table(const View& view, const std::vector<NodeId>& missing,
                          const Style& style) {
  std::vector<TableRow> rows{{"NODE", "STATE", "SEQNO", "ACTION"}};
  for (const NodeView& node : view.nodes) {
    const PositionView& position = node.position;
    rows.push_back({node.name.value, std::string(source_label(position.source)),
                    position.seqno < 0 ? "-" : std::to_string(position.seqno),
                    describe_recovery_action(view, missing, node)});
  }
  std::string text = "Cluster " + view.cluster + ": state UUID " +
                     (view.state_uuid.empty() ? "none" : view.state_uuid) +
                     ", highest seqno seen " +
                     (view.highest_seqno < 0 ? "none" : std::to_string(view.highest_seqno)) +
                     "\n\n" + table_text(rows, style);
  if (const std::string source = quorum_recovery_source(view, missing); !source.empty()) {
    text += "\n" + hanging_text("",
                                "Consul and the swarm will be rebuilt from " + source +
                                    ", because they have no quorum without the missing nodes. "
                                    "Those nodes can rejoin later.",
                                style);
  }
  return text;
}

void recover_fields(Fields& f, const View& view, const std::vector<NodeId>& missing, bool done,
                    int exit_code) {
  f.envelope("recover", view.cluster, view.at);
  f("done", done);
  f("serving", view.serving);
  f("state_uuid", view.state_uuid);
  f("highest_seqno", view.highest_seqno);
  f("duration_s", view.elapsed);
  f("quorum_recovery_node", quorum_recovery_source(view, missing),
    "The node from which Consul and the swarm are rebuilt. Empty if they keep their quorum.");
  f.nested("nodes", view.nodes, [&](Fields& n, const NodeView& node) {
    n("name", configured_name(node.name));
    n("machine", node.name);
    n("source", to_string(node.position.source));
    n("uuid", node.position.uuid);
    n("seqno", node.position.seqno);
    n("excluded", is_missing(missing, node));
    n("action", describe_recovery_action(view, missing, node));
  });
  add_failure(f, view, exit_code);
}

}  // namespace skep::coordinator
