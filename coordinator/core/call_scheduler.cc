#include "coordinator/core/call_scheduler.h"

#include <algorithm>

#include "common/limits.h"
#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"

namespace skep::coordinator {
namespace {

/// A node may stay unreachable for days, and providers limit the rate of API calls.
constexpr Duration kMonitorDescribeInterval{30'000};

std::optional<CallKind> call_for(Phase phase) {
  switch (phase) {
    case Phase::Absent:
      return CallKind::Order;
    case Phase::Booting:
      return CallKind::CheckSsh;
    case Phase::Reachable:
      return CallKind::Install;
    case Phase::Unknown:
    case Phase::Enrolled:
    case Phase::Online:
    case Phase::Lost:
    case Phase::Refused:
      break;
  }
  return std::nullopt;
}

/// Returns whether the cluster is known to be stopped or without a Primary Component.
bool is_out_of_service(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate) || input.state.has(fact::kDown)) return true;
  bool any_down = false;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || node.arbitrator) continue;
    if (!node.history.non_primary_since) return false;
    any_down = any_down || input.now.tick - *node.history.non_primary_since > kAgentSilenceTimeout;
  }
  return any_down;
}

}  // namespace

std::vector<DueCall> due_calls(const Fleet& fleet, Tick now) {
  std::vector<DueCall> calls;
  for (const NodeState& node : fleet.nodes) {
    const auto kind = call_for(node.phase);
    if (!kind || node.provisioning.calls.busy || now < node.provisioning.calls.retry_at) continue;
    calls.push_back({*kind, node.name});
  }
  return calls;
}

bool may_bring_up(const PolicyInput& input, const DueCall& call) {
  const ClusterState& state = input.state;
  const NodeConfig& machine = *find_in_roster(input.config.nodes, call.node);
  // A node that a recovery excludes must stay off.
  if (std::ranges::count(input.request.options<RecoverRequest>().missing, call.node) > 0)
    return false;
  if (is_discarding_cluster(input) || host_owner(state, machine) != call.node) return false;
  const bool staying = machine.listing != Listing::Deleted && !is_retiring(state, call.node);
  if (staying && machine.listing == Listing::Current) return true;
  if (is_detached(state, call.node) || !state.has(fact::kAgentKey.of(call.node))) return false;
  // A destruction that has started continues, unless it has become unsafe.
  const Operation* operation = current_operation(state);
  const bool blocked = operation != nullptr && operation->obstacle;
  if (state.has(fact::kMachineToDestroy.of(call.node)) && !blocked) return false;
  if (call.kind != CallKind::Order) return true;
  // A machine that is being removed is started only if a bootstrap may need its data.
  return input.fleet.find(call.node)->provisioning.machine_exists == true &&
         (staying || is_out_of_service(input));
}

bool is_describe_due(const Fleet& fleet, bool in_flight, std::optional<Tick> last, Tick now,
                     bool monitoring) {
  if (in_flight) return false;
  const bool needed = std::ranges::any_of(fleet.nodes, [&](const NodeState& node) {
    // If SSH fails, the machine may have been powered off again.
    const bool ssh_failing = (node.phase == Phase::Booting || node.phase == Phase::Reachable) &&
                             node.provisioning.calls.failures > 0;
    // Monitoring never starts a machine, but an operator may have.
    const bool off = monitoring && (node.phase == Phase::Absent || node.phase == Phase::Booting);
    const bool unknown =
        node.phase == Phase::Unknown || !node.provisioning.machine_exists.has_value();
    return unknown || node.phase == Phase::Lost || ssh_failing || off;
  });
  const Duration interval = monitoring ? kMonitorDescribeInterval : kHeartbeatInterval;
  return needed && (!last || now - *last >= interval);
}

Duration retry_delay(std::uint32_t failures, std::string_view node) {
  Duration wait = kInitialRetryDelay;
  for (std::uint32_t i = 1; i < failures && wait < kMaxRetryDelay; ++i) wait *= 2;
  wait = std::min(wait, kMaxRetryDelay);
  std::uint32_t hash = failures;
  for (const char c : node) hash = hash * 31U + static_cast<unsigned char>(c);
  constexpr std::uint32_t kJitterSteps = 64;
  return wait + wait / 4 * static_cast<Duration::rep>(hash % kJitterSteps) / kJitterSteps;
}

void mark_call_pending(CallState& calls, Tick now) {
  calls = CallState{.provisioning = true, .retry_at = now + kMachinePollInterval};
}

void mark_call_failed(CallState& calls, std::string_view node, const std::string& message,
                      Tick now) {
  ++calls.failures;
  calls.provisioning = false;
  calls.message = message;
  calls.retry_at = now + retry_delay(calls.failures, node);
  if (!calls.failing_since) calls.failing_since = now;
}

void mark_call_succeeded(CallState& calls) {
  calls = CallState{.busy = calls.busy};
}

}  // namespace skep::coordinator
