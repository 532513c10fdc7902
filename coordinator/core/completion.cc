#include "coordinator/core/completion.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "common/time.h"
#include "coordinator/core/node_progress.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/bringup/gate_endpoint.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/server_roles.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/outage.h"
#include "coordinator/policy/recovery/rebuild.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/security/firewall.h"
#include "coordinator/policy/security/revocation.h"
#include "coordinator/policy/swarm/managers.h"

namespace skep::coordinator {
namespace {

/// How long `skep recover` and `skep rebuild` wait for the nodes that they need.
constexpr Duration kNodeConnectTimeout{30'000};
/// How long a run waits for a spec to be acknowledged. Agents connect within a few seconds.
constexpr Duration kAckTimeout{15'000};
/// How long a run waits for the proxies and DNS once the members are serving.
constexpr Duration kEndpointTimeout{60'000};
/// The run gives up after this many failed bootstraps.
constexpr std::size_t kMaxBootstrapAttempts = 3;

RunOutcome failed_run(Error error, NodeId node = {}) {
  return {.error = std::move(error), .node = std::move(node)};
}

/// Returns the failed bootstraps among the intents from `first_index` on.
std::vector<Intent> failed_bootstraps(const ClusterState& state, std::size_t first_index) {
  std::vector<Intent> failed;
  for (const Intent& intent : std::span(state.intents).subspan(first_index)) {
    if (intent.kind() == IntentKind::Bootstrap && intent.state == IntentState::Failed)
      failed.push_back(intent);
  }
  return failed;
}

/// Returns true if a read-only run has all the information that it can get about `node`.
bool is_observed(const ClusterState& state, const NodeState& node) {
  if (node.phase == Phase::Absent || node.phase == Phase::Refused) return true;
  if (!has_agent(state, node.name)) return node.phase != Phase::Unknown;
  if (node.phase != Phase::Online || !node.hello || node.history.samples == 0) return false;
  return node.history.samples >= 2 || node.health->good_samples >= kMinGoodSamples;
}

/// An interrupted teardown must finish before a recovery. Returns true if it waits only for nodes
/// that the recovery lists as missing, and so can never finish.
bool teardown_blocked_by_excluded(const PolicyInput& input) {
  if (!is_tearing_down(input)) return false;
  const std::vector<NodeId>& missing = input.request.options<RecoverRequest>().missing;
  bool waits = false;
  for (const NodeState& node : input.fleet.nodes) {
    if (is_unenrolled(input.state, node.name) || is_torn_down(node)) continue;
    const bool named = std::ranges::find(missing, node.name) != missing.end();
    if (!named || node.phase == Phase::Online) return false;
    waits = true;
  }
  return waits;
}

/// Returns whether the request is for a restore that has not been submitted yet.
bool is_restore_requested(const PolicyInput& input) {
  return input.request.operation<RestoreParams>() != nullptr &&
         unfinished_restore(input.state) == nullptr;
}

}  // namespace

bool is_fleet_observed(const PolicyInput& input) {
  return std::ranges::all_of(input.fleet.nodes,
                             [&](const NodeState& node) { return is_observed(input.state, node); });
}

std::optional<RunOutcome> CompletionChecker::check(bool operating,
                                                   const std::optional<Error>& operation_error) {
  if (operation_error) return after_specs_arrive(failed_run(*operation_error));
  if (is_rebuild_pending(run_.policy_input())) return check_pending_rebuild();
  if (operating) return check_operating();
  switch (run_.request().kind()) {
    case RunKind::Observe:
      return check_observe();
    case RunKind::Record:
      return check_observe() ? after_specs_arrive({}) : std::nullopt;
    case RunKind::Recover:
      return check_recover();
    case RunKind::Up:
      return check_up();
    case RunKind::Down:
      return check_down();
    case RunKind::Pause:
      return check_pause();
    case RunKind::Operate:
      if (waits_for_endpoint(gate_endpoint(run_.policy_input()))) break;
      if (is_revocation_progressing(run_.policy_input())) break;
      if (auto outcome = check_server_roles()) return after_specs_arrive(std::move(*outcome));
      break;
    case RunKind::Watch:
    case RunKind::Command:
      break;
  }
  return std::nullopt;
}

std::optional<RunOutcome> CompletionChecker::check_observe() const {
  if (run_.request().options<ObserveRequest>().watch) return std::nullopt;
  const Duration requested = std::max(run_.request().options<ObserveRequest>().timeout,
                                      run_.request().options<RecordRequest>().timeout);
  const Duration timeout = requested.count() > 0 ? requested : kObserveTimeout;
  const bool all = is_fleet_observed(run_.policy_input());
  const Duration elapsed = run_.now().tick - run_.started_at().tick;
  const auto may_still_report = [&](const NodeState& node) {
    return !is_observed(run_.state(), node) && node.provisioning.calls.failures == 0;
  };
  const bool expects_more =
      run_.listening() && std::ranges::any_of(run_.fleet().nodes, may_still_report);
  if (all || elapsed >= (expects_more ? timeout : std::min(timeout, kObserveTimeout)))
    return RunOutcome{};
  return std::nullopt;
}

std::optional<RunOutcome> CompletionChecker::check_up() {
  if (auto outcome = check_unlisted_nodes()) return outcome;
  if (run_.state().has(fact::kErasure)) return check_erasure();
  if (auto error = run_.listening() ? check_history(run_.policy_input()) : std::nullopt) {
    return failed_run(std::move(*error));
  }
  const auto failures = failed_bootstraps(run_.state(), intents_before_);
  if (failures.size() >= kMaxBootstrapAttempts) {
    return failed_run({Code::TimedOut,
                       "bootstrapping the cluster failed " + std::to_string(failures.size()) +
                           " times: " + failures.back().outcome.message,
                       Reason::BootstrapFailed},
                      failures.back().node);
  }
  if (auto error = check_outage(run_.policy_input())) return failed_run(std::move(*error));
  return check_nodes();
}

std::optional<RunOutcome> CompletionChecker::check_pending_rebuild() const {
  if (run_.now().tick - run_.started_at().tick < kNodeConnectTimeout) return std::nullopt;
  auto obstacle = find_rebuild_obstacle(run_.policy_input());
  return obstacle ? std::optional(failed_run(*std::move(obstacle))) : std::nullopt;
}

/// An outage or a failing reconciler does not end the run: it may be the reason for the rebuild.
/// Each member's stop has a time limit of its own.
std::optional<RunOutcome> CompletionChecker::check_erasure() {
  const StopOrder order = stop_order(run_.policy_input(), run_.started_at().tick);
  const bool stopping = order.stopping != nullptr && order.stopping->spec.sent;
  return order.step == StopStep::AwaitReports || stopping ? std::nullopt : check_nodes();
}

/// The steps of an operation judge single nodes. Only a problem of the whole cluster ends the run.
std::optional<RunOutcome> CompletionChecker::check_operating() {
  if (is_discarding_cluster(run_.policy_input())) return std::nullopt;
  const ClusterState& state = run_.state();
  const Operation* operation = current_operation(state);
  if (run_.request().options<OperateRequest>().detach && operation != nullptr &&
      operation->request_token == run_.request().token() &&
      operation->steps[operation->current].kind == StepKind::StayOut) {
    return RunOutcome{};
  }
  const bool running = is_gate_open(state, fact::kBootstrapGate) && !state.has(fact::kDown);
  // Lost or damaged data may be the reason for a restore, whose steps have their own time limits.
  const bool restoring = current_operation(state) == unfinished_restore(state) &&
                         (is_staging_restore(state) ||
                          (awaits_restored_bootstrap(state) && !run_.request().brings_up()));
  if ((restoring && !state.has(fact::kDown)) || is_restore_requested(run_.policy_input()))
    return std::nullopt;
  if (!running && (run_.request().brings_up() || open_recovery(state) != nullptr)) {
    auto outcome = check_up();
    // With --until, the cluster does not get far enough for the operation to continue.
    const bool stops_early = run_.request().options<UpRequest>().until < protocol::Stage::Serving;
    return outcome && (outcome->error || stops_early) ? outcome : std::nullopt;
  }
  auto error = run_.listening() ? check_history(run_.policy_input()) : std::nullopt;
  if (!error) error = check_outage(run_.policy_input());
  return error ? std::optional(failed_run(std::move(*error))) : std::nullopt;
}

/// An operation's last spec may be the one that lets a stopped member run again.
std::optional<RunOutcome> CompletionChecker::after_specs_arrive(RunOutcome outcome) const {
  const bool in_transit = std::ranges::any_of(run_.fleet().nodes, [&](const NodeState& node) {
    return node.phase == Phase::Online &&
           node.spec.acked_generation < node.spec.assign.generation &&
           run_.now().tick - node.spec.generation_sent_at < kAckTimeout;
  });
  return in_transit ? std::nullopt : std::optional(std::move(outcome));
}

bool CompletionChecker::waits_for_endpoint(const Gate& gate) {
  const Tick now = run_.now().tick;
  endpoint_wait_since_ =
      gate.open ? std::nullopt : std::optional(endpoint_wait_since_.value_or(now));
  return !gate.open && now - *endpoint_wait_since_ < kEndpointTimeout;
}

std::optional<RunOutcome> CompletionChecker::check_endpoint() {
  for (const NodeState& node : run_.fleet().nodes) {
    auto error = tolerated_firewall_failure(node);
    if (!error) continue;
    if (waits_for_endpoint(Gate::wait(error->reason, error->message))) return std::nullopt;
    return failed_run(*std::move(error), node.name);
  }
  const Gate gate = gate_endpoint(run_.policy_input());
  const bool starting = std::ranges::any_of(run_.fleet().nodes, is_manager_starting);
  const Gate awaited = starting ? Gate::wait(Reason::SwarmManagerDown, "a manager starts") : gate;
  if (waits_for_endpoint(awaited) || is_revocation_progressing(run_.policy_input()))
    return std::nullopt;
  return gate.open ? check_server_roles() : failed_run(gate.error(), gate.node);
}

/// Roles change only while all nodes are serving. Otherwise a later run changes them.
std::optional<RunOutcome> CompletionChecker::check_server_roles() const {
  const PolicyInput input = run_.policy_input();
  const NodeState* changing = pending_role_change(input);
  if (changing == nullptr || input.state.has(fact::kDown)) return RunOutcome{};
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || stuck_error(node, input.now.tick)) return RunOutcome{};
  }
  const auto is_recent = [&](const NodeState& node) {
    return input.now.tick - node.spec.generation_sent_at <= kStallTimeout;
  };
  if (std::ranges::any_of(input.fleet.nodes, is_recent)) return std::nullopt;
  return failed_run({Code::TimedOut, "its role in Consul and the swarm has not changed as needed",
                     Reason::AwaitingRoleChange},
                    changing->name);
}

std::optional<RunOutcome> CompletionChecker::check_nodes() {
  bool all_done = true;
  // Prefer an error that needs the operator, then a node's own error over that of a node that is
  // merely waiting for it.
  const auto rank = [](const NodeProgress& progress) {
    return std::pair(progress.error.code != Code::Refused, progress.gated_at != Tick{});
  };
  std::optional<NodeProgress> worst;
  NodeId culprit;
  // Nodes that wait for an excluded or paused node would wait forever, so gates time out too.
  bool stalled = run_.now().tick - last_join_progress(run_.fleet()) > kStallTimeout;
  std::optional<Error> gated;
  NodeId gated_node;
  for (const NodeState& node : run_.fleet().nodes) {
    if (std::ranges::find(run_.request().options<RecoverRequest>().missing, node.name) !=
        run_.request().options<RecoverRequest>().missing.end())
      continue;
    if (is_detached(run_.state(), node.name)) continue;
    const bool resumed = std::ranges::find(run_.request().options<UpRequest>().resume, node.name) !=
                         run_.request().options<UpRequest>().resume.end();
    if (is_paused(run_.state(), node.name) && !resumed) continue;
    // This node has finished an interrupted teardown, but others have not.
    if (is_tearing_down(run_.policy_input()) && is_torn_down(node)) {
      all_done = false;
      continue;
    }
    const NodeProgress progress = node_progress(run_.policy_input(), node);
    if (progress.state != ProgressState::Done) endpoint_wait_since_.reset();
    if (progress.state == ProgressState::Progressing) return std::nullopt;
    // Wait until the node acknowledges the revocation, or it would keep its permit for minutes.
    if (progress.state == ProgressState::Done && is_permit_revoked(run_.state(), node.name))
      return std::nullopt;
    all_done = all_done && progress.state == ProgressState::Done;
    if (progress.state == ProgressState::Stuck && (!worst || rank(progress) < rank(*worst))) {
      worst = progress;
      // Name the node that causes the problem, so that the operator does not wipe the wrong one.
      culprit = progress.culprit.empty() ? node.name : progress.culprit;
    }
    if (progress.state != ProgressState::Gated) continue;
    stalled = stalled && run_.now().tick - progress.gated_at > kStallTimeout;
    gated = progress.error;
    gated_node = node.name;
  }
  if (all_done) return check_endpoint();
  std::optional<Error> error;
  if (worst) error = std::move(worst->error);
  if (!error && gated && stalled) {
    error = gated;
    culprit = gated_node;
  }
  if (!error) return std::nullopt;
  const std::string paused_nodes = paused_node_names(run_.policy_input());
  if (error->code == Code::TimedOut && !paused_nodes.empty()) {
    error->message += ". A paused node may be the cause; run `skep resume " + paused_nodes + "`";
  }
  return RunOutcome{std::move(error), culprit, worst ? worst->lose_after : std::nullopt};
}

std::optional<RunOutcome> CompletionChecker::check_recover() {
  const Intent* open = open_recovery(run_.state());
  const bool matches_request =
      open != nullptr && excluded_nodes(*open) == run_.request().options<RecoverRequest>().missing;
  recovery_started_ =
      recovery_started_ || matches_request || is_recovery_complete(run_.policy_input());
  if (teardown_blocked_by_excluded(run_.policy_input()) &&
      run_.now().tick - run_.started_at().tick >= kNodeConnectTimeout) {
    const Gate gate = gate_recovery(run_.policy_input());
    return failed_run(refusal(gate.reason, gate.message));
  }
  if (recovery_started_) return check_up();
  const Gate gate = gate_recovery(run_.policy_input());
  // A booting machine gets as much time as in `skep up`.
  const bool any_booting = std::ranges::any_of(run_.fleet().nodes, [&](const NodeState& node) {
    const bool booting = node.phase == Phase::Booting || node.phase == Phase::Reachable;
    const bool named =
        std::ranges::find(run_.request().options<RecoverRequest>().missing, node.name) !=
        run_.request().options<RecoverRequest>().missing.end();
    return !named && booting && !stuck_error(node, run_.now().tick);
  });
  const bool keep_waiting =
      any_booting || run_.now().tick - run_.started_at().tick < kNodeConnectTimeout;
  if (gate.open || (!gate.refused && keep_waiting)) return std::nullopt;
  Error error = gate.error();
  if (!gate.refused) {
    error.message +=
        ". Nothing was changed. To recover without a node that is permanently lost, run `" +
        recover_command(run_.config().capabilities, "NODE") + "`";
  }
  return failed_run(std::move(error));
}

/// Refuses a teardown if skep.yaml omits a node that `skep state adopt` skipped.
std::optional<RunOutcome> CompletionChecker::check_unlisted_nodes() const {
  if (!is_tearing_down(run_.policy_input())) return std::nullopt;
  const std::string names = unlisted_node_names(run_.policy_input());
  if (names.empty()) return std::nullopt;
  return failed_run({Code::Refused,
                     run_.config().path + " does not list " + names +
                         ", which `skep down` would leave running. Nothing was changed. Correct "
                         "the name or add the node back, then retry",
                     Reason::NodeNotInConfig});
}

/// A pause is complete when every requested node has acknowledged it.
std::optional<RunOutcome> CompletionChecker::check_pause() const {
  if (std::string message = describe_pause_refusal(run_.policy_input()); !message.empty()) {
    return failed_run(refusal(Reason::ClusterStopped, std::move(message)));
  }
  std::string silent;
  for (const NodeState& node : run_.fleet().nodes) {
    const bool named = std::ranges::find(run_.request().options<PauseRequest>().nodes, node.name) !=
                       run_.request().options<PauseRequest>().nodes.end();
    const bool acknowledged = node.spec.sent && node.spec.sent->paused &&
                              node.spec.acked_generation >= node.spec.assign.generation;
    if (named && !acknowledged) silent += (silent.empty() ? "" : ", ") + node.name.value;
  }
  if (silent.empty()) return RunOutcome{};
  if (run_.now().tick - run_.started_at().tick < kAckTimeout) return std::nullopt;
  return failed_run({Code::Unavailable,
                     silent + " did not acknowledge the pause. It is recorded, and the service, "
                              "`skep up` or `skep pause` will apply it once the agent reconnects",
                     Reason::NodeUnreachable});
}

/// The ledger says that the cluster is stopped, but it may be a copy from before a later `skep up`.
/// So each node has to confirm it, unless this run has torn it down or its machine is off.
std::optional<RunOutcome> CompletionChecker::check_still_down() const {
  std::vector<NodeId> silent;
  for (const NodeState& node : run_.fleet().nodes) {
    if (!has_agent(run_.state(), node.name) || is_torn_down(node) || node.phase == Phase::Absent)
      continue;
    if (node.refused) return failed_run(*node.refused, node.name);
    // The first sample of a restarted agent does not yet show whether MariaDB is running.
    if (node.phase != Phase::Online || node.history.samples < 2) {
      silent.push_back(node.name);
    } else if (node.health->galera.container_running) {
      return failed_run(
          refusal(Reason::LedgerOutdated,
                  "its member is running, although the ledger says that the cluster is stopped",
                  {.fix = {"skep up", "skep down"}}),
          node.name);
    }
  }
  if (silent.empty()) return RunOutcome{};
  if (run_.now().tick - run_.started_at().tick < kAckTimeout) return std::nullopt;
  return failed_run({Code::Unavailable,
                     "the ledger says that the cluster is stopped, but " + join_names(silent) +
                         " cannot be reached to confirm it",
                     Reason::NodeUnreachable},
                    silent.front());
}

std::optional<RunOutcome> CompletionChecker::check_down() {
  if (auto outcome = check_unlisted_nodes()) return outcome;
  if (std::string message = describe_blocking_pause(run_.policy_input(), "`skep down`");
      !message.empty() && !is_down_in_progress(run_.state())) {
    return failed_run(refusal(Reason::NodePaused, std::move(message)));
  }
  const bool ever_up = std::ranges::any_of(run_.fleet().nodes, [&](const NodeState& node) {
    return !is_unenrolled(run_.state(), node.name);
  });
  // Without any installed agent there is nothing to tear down.
  if (!run_.listening() && !ever_up) {
    if (!is_down_complete(run_.state())) run_.save(Put{{{fact::kDown, DownState::Done}}});
    return RunOutcome{};
  }
  if (!is_tearing_down(run_.policy_input())) return check_still_down();
  if (stop_order(run_.policy_input(), run_.started_at().tick).step == StopStep::AwaitReports)
    return std::nullopt;
  std::optional<Error> error;
  NodeId culprit;
  std::string silent;
  for (const NodeState& node : run_.fleet().nodes) {
    if (is_unenrolled(run_.state(), node.name) || is_torn_down(node)) continue;
    const bool connected = node.phase == Phase::Online;
    const NodeProgress progress =
        connected ? node_progress(run_.policy_input(), node) : NodeProgress{};
    // Report a stuck node only after all others have finished, which may unblock it.
    if (connected && progress.state != ProgressState::Stuck) return std::nullopt;
    if (!error) culprit = node.name;
    if (!connected && !node.refused) {
      silent += (silent.empty() ? "" : ", ") + node.name.value;
    } else if (!error) {
      error = connected ? progress.error : *node.refused;
    }
  }
  if (!silent.empty() && !error) {
    error = {
        Code::Unavailable,
        "cannot reach " + silent +
            ", so the teardown is incomplete. Run the same command again when every node is online",
        Reason::NodeUnreachable,
        {.fix = {"skep replace " + culprit.value + "  # if it is permanently lost"}}};
  }
  // The teardown is complete, and the next evaluation will record that.
  if (!error) return std::nullopt;
  return failed_run(std::move(*error), culprit);
}

}  // namespace skep::coordinator
