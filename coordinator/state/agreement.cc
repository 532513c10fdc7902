#include "coordinator/state/agreement.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/state.h"
#include "common/strings.h"
#include "coordinator/state/claims.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

/// Agents save their seqnos at different moments, which explains a difference up to this size.
constexpr std::int64_t kMaxSeqnoDifference = 1'000'000;

constexpr const char* kLeaveOutAdvice =
    "If a node may be compromised, power it off, delete it from skep.yaml and run `skep state "
    "adopt`.";

/// The spec of a machine that has left describes its own teardown, not the cluster.
bool describes_cluster(const NodeSnapshot& snapshot) {
  return snapshot.spec && !snapshot.spec->leave;
}

bool has_all_secrets(const NodeSnapshot& snapshot) {
  return describes_cluster(snapshot) && snapshot.spec->self().consul_server &&
         !snapshot.spec->is_arbitrator();
}

/// Returns a line for each value of each disputed subject: "swarm ID on sw1, sw2: x7k".
std::vector<std::string> list_differences(const std::vector<NodeSnapshot>& snapshots,
                                          const NodeSnapshot& reference) {
  const bool swarm_was_forced = std::ranges::any_of(snapshots, [](const NodeSnapshot& snapshot) {
    return describes_cluster(snapshot) && snapshot.spec->swarm.quorum_recovery.rejoin;
  });
  std::map<std::string, std::map<std::string, std::vector<std::string>>> nodes_by_claim;
  for (const NodeSnapshot& snapshot : snapshots) {
    if (!describes_cluster(snapshot)) continue;
    Claims claims = list_claims(snapshot);
    if (swarm_was_forced)
      claims["swarm recovery"] = std::to_string(snapshot.spec->swarm.quorum_recovery.number);
    const std::int64_t seqno = snapshot.state.highest_seqno;
    const bool near = std::abs(seqno - reference.state.highest_seqno) <= kMaxSeqnoDifference;
    if (!snapshot.spec->is_arbitrator())
      claims["seqno"] = fmt::format("about {}", near ? reference.state.highest_seqno : seqno);
    for (const auto& [subject, value] : claims)
      nodes_by_claim[subject][value].push_back(snapshot.node.value);
  }
  std::vector<std::string> lines;
  for (const auto& [subject, values] : nodes_by_claim) {
    if (values.size() == 1) continue;
    for (const auto& [value, nodes] : values)
      lines.push_back(fmt::format("{} on {}: {}", subject, join(nodes, ", "), value));
  }
  return lines;
}

Error disagreement_error(const std::vector<NodeSnapshot>& snapshots,
                         std::vector<std::string> differences) {
  std::vector<std::string> generations;
  for (const NodeSnapshot& snapshot : snapshots)
    generations.push_back(fmt::format("{} {}", snapshot.node.value, snapshot.state.generation));
  differences.push_back("spec generations (higher is newer): " + join(generations, ", "));
  return refusal(
      Reason::NodesDisagree, "the nodes disagree about the cluster; nothing was changed",
      {.cause = "A node has missed a change, or its files were tampered with.",
       .evidence = std::move(differences),
       .fix = {"skep state adopt --trust NODE  # a node whose values you know to be right",
               kLeaveOutAdvice}});
}

/// Forgetting a recovery could lose data, and so could skipping a member's upgrade.
Result<void> check_can_override(const NodeSnapshot& reference, const NodeSnapshot& other) {
  std::string objection;
  if (other.state.term > reference.state.term || other.state.epoch > reference.state.epoch ||
      other.state.seqno_reset_epoch > reference.state.seqno_reset_epoch ||
      other.state.restore_epoch > reference.state.restore_epoch ||
      (reference.state.state_uuid.empty() && !other.state.state_uuid.empty())) {
    objection = " reports a later bootstrap or takeover than ";
  } else if (describes_cluster(other) &&
             other.state.restore_epoch == reference.state.restore_epoch &&
             protocol::is_older_series(other.spec->galera.series, reference.spec->galera.series)) {
    objection = " has an older release series of MariaDB than ";
  } else {
    return {};
  }
  return refusal(Reason::NodesDisagree,
                 other.node.value + objection + reference.node.value + "; nothing was changed",
                 {.fix = {"skep state adopt --trust " + other.node.value + "  # if that is right",
                          kLeaveOutAdvice}});
}

}  // namespace

Result<NodeSnapshot> agreed_snapshot(const std::vector<NodeSnapshot>& snapshots,
                                     const NodeId& trusted) {
  const auto found = std::ranges::find_if(snapshots, [&](const NodeSnapshot& snapshot) {
    const bool named = trusted == snapshot.node || trusted == configured_name(snapshot.node);
    return has_all_secrets(snapshot) && (trusted.empty() || named);
  });
  if (found == snapshots.end()) {
    return refusal(Reason::NoStoredSpec,
                   "cannot rebuild Skep's record of the cluster from " +
                       (trusted.empty() ? "any of the nodes" : trusted.value),
                   {.cause = "That takes the spec (stored configuration) of a data node that is "
                             "also a Consul server."});
  }
  auto differences = list_differences(snapshots, *found);
  if (trusted.empty() && !differences.empty())
    return disagreement_error(snapshots, std::move(differences));
  NodeSnapshot agreed = *found;
  protocol::PersistentState& state = agreed.state;
  for (const NodeSnapshot& other : snapshots) {
    RETURN_IF_ERROR(check_can_override(*found, other));
    // These two only have to be high enough for every agent to accept the new ledger.
    state.generation = std::max(state.generation, other.state.generation);
    state.credential_revision =
        std::max(state.credential_revision, other.state.credential_revision);
    if (trusted.empty() && describes_cluster(other) && !other.spec->is_arbitrator())
      state.highest_seqno = std::max(state.highest_seqno, other.state.highest_seqno);
  }
  return agreed;
}

}  // namespace skep::coordinator
