// Decides when a standby takes over from the service, and when a coordinator steps down.
//
// The two never talk to each other. Each node is a witness: it reports whether it has a
// coordinator, and the version (term and revision) of the ledger that it last saw. The standby has
// a copy of the ledger, which may lag. It takes over by starting a higher term, after which an
// agent that has accepted it refuses the service (agent/core/fencing.h).
//
// The invariant is that a standby decides nothing until most nodes have accepted its term, and that
// no node accepts it after seeing a change that the copy lacks. The agents enforce the second part.
// Safety thus does not depend on the timeouts here, which only avoid needless takeovers.

#include "coordinator/policy/standby/takeover.h"

#include <algorithm>
#include <ranges>

#include "common/reasons/state.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/standby/revision.h"

namespace skep::coordinator {
namespace {

constexpr Duration kReportLifetime = 5 * protocol::kWitnessInterval;

bool is_majority(const ClusterState& state, std::ptrdiff_t count) {
  return 2 * count > std::ssize(witness_nodes(state));
}

/// Predicts the answer of an agent that follows `instance` at `version` (agent/core/fencing.h).
bool refuses_takeover(const ClusterState& state, protocol::LedgerVersion version,
                      const InstanceId& instance) {
  const auto from = state.find(fact::kTakeoverFrom);
  const bool is_ahead_of_copy = from && version > *from;
  // An agent that has accepted this takeover is ahead of the copy too, by the new term.
  return is_ahead_of_copy && instance != state.get(fact::kInstanceId);
}

template <typename... Params>
bool is_any_of(const Operation& operation) {
  return (std::holds_alternative<Params>(operation.params) || ...);
}

/// New credentials are stored beside the ledger, so even a current copy may lack one that the nodes
/// use. A cluster that is being destroyed needs no standby.
bool prevents_takeover(const Operation& operation) {
  const auto* removal = std::get_if<RemoveParams>(&operation.params);
  return is_any_of<RotateParams, RotatePasswordParams>(operation) ||
         (removal != nullptr && removal->whole_cluster);
}

/// A takeover drops a change that only a minority has seen. After these operations, a node that has
/// seen one can simply follow the earlier spec again. After others, it may have upgraded, replaced
/// or given up its data.
bool tolerates_dropped_change(const Operation& operation) {
  return is_any_of<AlterParams, RepairParams, EjectParams, RestartParams, ReconfigureParams,
                   SwitchoverParams, CommandParams>(operation);
}

/// Returns the work in a current `copy` that keeps the standby from taking over, or "". Once every
/// node has vouched for the copy, a takeover is no different from a restart of the service.
std::string describe_unfinished_work(const ClusterState& copy, bool all_vouch) {
  const std::string silent_node = ", and a node that may have seen more of it does not answer";
  for (const Operation& operation : copy.get(fact::kOperations)) {
    std::string unfinished =
        "operation " + std::to_string(operation.id) + " (" + operation.title + ") is unfinished";
    if (prevents_takeover(operation)) return unfinished;
    if (!all_vouch && !tolerates_dropped_change(operation)) return unfinished + silent_node;
  }
  if (copy.has(fact::kDown)) return "the cluster was stopped with `skep down`";
  // The gate is closed while the cluster awaits a bootstrap: in a recovery, or in `skep up`.
  if (is_gate_open(copy, fact::kBootstrapGate)) return "";
  if (open_recovery(copy) == nullptr) return "`skep up` has not finished starting the cluster";
  return all_vouch ? "" : "a recovery is unfinished" + silent_node;
}

}  // namespace

void Witnesses::add(const NodeId& node, const protocol::WitnessReport& report, Tick now) {
  const auto [entry, is_new] = witnesses_.try_emplace(node);
  Witness& witness = entry->second;
  // Time without reports does not count as time without a coordinator. The standby may have been
  // the one that was cut off, and must not take over as soon as it is back.
  const bool follows_gap = is_new || now - witness.heard_at > kReportLifetime;
  if (follows_gap || report.has_coordinator) witness.attended_at = now;
  witness.report = report;
  witness.heard_at = now;
}

/// Returns the witnesses that count: those with a recent report about this cluster.
std::map<NodeId, Witnesses::Witness> Witnesses::current(const ClusterState& state, Tick now) const {
  std::map<NodeId, Witness> found;
  for (const NodeId& node : witness_nodes(state)) {
    const auto entry = witnesses_.find(node);
    if (entry == witnesses_.end() || now - entry->second.heard_at > kReportLifetime) continue;
    const protocol::WitnessReport& report = entry->second.report;
    // An agent that has lost its state would vouch for any copy, whatever it had seen before.
    const bool has_lost_state = report.version.term == 0;
    if (report.cluster == state.get(fact::kClusterId) && !has_lost_state) found.insert(*entry);
  }
  return found;
}

StandbyAssessment Witnesses::assess(const ClusterState& copy, Tick now) const {
  const auto witnesses = current(copy, now);
  const auto count_unattended = [&](Duration time) {
    return std::ranges::count_if(witnesses | std::views::values, [&](const Witness& witness) {
      return witness.heard_at - witness.attended_at >= time;
    });
  };
  const auto unattended = count_unattended(kServiceGoneAfter);
  // This is enough for an alert, even if few nodes answer or none. A takeover needs a majority.
  const bool none_attended = unattended == std::ssize(witnesses);
  StandbyAssessment result{.is_service_gone = is_majority(copy, unattended) || none_attended,
                           .obstacle = describe_doubt(copy, now)};
  if (result.obstacle.empty() && result.is_service_gone)
    result.obstacle = describe_unfinished_work(copy, have_all_answered(copy, now));
  result.takes_over =
      result.obstacle.empty() && is_majority(copy, count_unattended(kTakeoverAfter));
  return result;
}

std::string Witnesses::describe_doubt(const ClusterState& copy, Tick now) const {
  const auto witnesses = current(copy, now);
  // One node is enough to prove the copy stale, but only a majority can vouch for it. A change that
  // most nodes have stored is known to at least one node of any majority (revision.h).
  for (const auto& [node, witness] : witnesses) {
    if (witness.report.version > ledger_version(copy.facts))
      return "its copy of the state lacks a change that " + node.value + " has seen";
  }
  if (is_majority(copy, std::ssize(witnesses))) return "";
  return "it reaches only " + std::to_string(witnesses.size()) + " of " +
         std::to_string(witness_nodes(copy).size()) + " nodes";
}

bool Witnesses::is_outvoted(const ClusterState& state, Tick now) const {
  std::ptrdiff_t later = 0;
  std::ptrdiff_t refusing = 0;
  for (const auto& [node, witness] : current(state, now)) {
    if (witness.report.version.term > state.get(fact::kTerm)) ++later;
    if (refuses_takeover(state, witness.report.version, witness.report.instance)) ++refusing;
  }
  // Raft steps down at the first higher term. Here, one faulty node must not depose the service.
  const bool most_follow_later_term = is_majority(state, later);
  // A silent node may yet accept the takeover, so only the refusals count against it.
  const bool takeover_has_failed =
      refusing > 0 && !is_majority(state, std::ssize(witness_nodes(state)) - refusing);
  return most_follow_later_term || takeover_has_failed;
}

Term Witnesses::promotion_term(const ClusterState& state, Tick now) const {
  // A faulty node must not make the term overflow.
  constexpr Term kMaxMissedTerms = 1'000;
  const Term own = state.get(fact::kTerm);
  Term highest = own;
  for (const auto& [node, witness] : current(state, now))
    highest = std::clamp(witness.report.version.term, highest, own + kMaxMissedTerms);
  // A simultaneous takeover would get highest + 1, and neither of two equal terms yields.
  return highest + 2;
}

bool Witnesses::have_all_answered(const ClusterState& state, Tick now) const {
  return current(state, now).size() == witness_nodes(state).size();
}

bool Witnesses::has_coordinator(const ClusterState& state, Tick now) const {
  return std::ranges::any_of(current(state, now),
                             [](const auto& entry) { return entry.second.report.has_coordinator; });
}

bool Witnesses::is_standby_missing(const ClusterState& state, Tick now) const {
  const auto witnesses = current(state, now);
  return !witnesses.empty() && std::ranges::none_of(witnesses, [](const auto& entry) {
    return entry.second.report.has_standby;
  });
}

bool accepts_copy(const NodeView& node) {
  return node.last_seen && *node.last_seen < kAgentSilenceTimeout &&
         node.condition != NodeCondition::Refused;
}

FactUpdates takeover_facts(const Facts& copy) {
  return {{fact::kStandby, true}, {fact::kTakeoverFrom, ledger_version(copy)}};
}

bool can_win_majority(const PolicyInput& input) {
  // A node that accepts the new term is lost to the service. Asking a minority would split the
  // nodes between two coordinators, so no spec is sent until this holds (core/spec_publisher.cc).
  const auto may_accept = [&](const NodeId& name) {
    const NodeState* node = input.fleet.find(name);
    if (node == nullptr || node->phase != Phase::Online || !node->hello) return false;
    const protocol::PersistentState& seen = node->hello->persistent_state;
    return !refuses_takeover(input.state, seen.ledger_version(), seen.instance);
  };
  return is_majority(input.state, std::ranges::count_if(witness_nodes(input.state), may_accept));
}

std::optional<Decision> confirm_takeover(const PolicyInput& input) {
  if (!is_revision_acknowledged(input)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kTakeoverFrom, kUnset}}}},
                  .event = EventKind::StandbyTookOver,
                  .message = "the service is gone, and the standby has taken over in term " +
                             std::to_string(input.state.get(fact::kTerm))};
}

bool awaits_promotion(const ClusterState& state, const Operation& operation) {
  return state.has(fact::kStandby) && is_any_of<ReplaceParams, RemoveParams>(operation);
}

bool is_superseded(const Facts& own, const Facts& copy) {
  // One copy is enough, unlike one report: a node cannot forge it.
  return copy.get(fact::kTerm) > own.get(fact::kTerm);
}

FactUpdates promotion_facts(const Facts& facts, Term lowest_term) {
  return {{fact::kTerm, std::max(facts.get(fact::kTerm), lowest_term)},
          {fact::kStandby, kUnset},
          {fact::kTakeoverFrom, kUnset}};
}

Result<void> check_promoted(const PolicyInput& input) {
  const Request& request = input.request;
  if (!input.state.has(fact::kStandby)) return {};
  const bool is_standby_work =
      request.kind() == RunKind::Observe || request.kind() == RunKind::Watch;
  const bool is_promotion = request.options<RecordRequest>().promote_to != 0;
  if (is_standby_work || is_promotion) return {};
  return refusal(Reason::NotPromoted,
                 "this machine is a standby, which only monitors the cluster. Nothing was changed",
                 {.fix = {"skep promote  # to manage the cluster from here"}});
}

}  // namespace skep::coordinator
