#include "tests/sim/unattended_period.h"

#include <algorithm>

#include "common/reasons/galera.h"
#include "common/reasons/policy.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

bool all_serve(const View& view) {
  return std::ranges::all_of(view.nodes, [](const NodeView& node) {
    return node.stage == protocol::Stage::Serving && node.condition == NodeCondition::None;
  });
}

/// Skep does not stop a serving member that the cluster depends on. It asks the operator to.
bool needs_manual_stop(const NodeView& node) {
  return node.why.reason == Reason::MemberBlocksDockerRestart;
}

/// The service does not recover while a node that may have the newest rows is not in skep.yaml.
bool needs_node_in_config(const ActiveCondition& condition) {
  return condition.reason == Reason::OutageNodeNotInConfig;
}

/// Only the operator can clear the condition for data that is set aside. The model of MariaDB has
/// no rows, so it fails every comparison of them.
bool should_be_resolved(const ActiveCondition& condition) {
  return condition.severity >= Severity::Warning &&
         condition.reason != Reason::DataCheckIncomplete &&
         condition.reason != Reason::InconsistentDataSetAside &&
         condition.reason != Reason::InterruptedDataSetAside;
}

/// Whether the service is right to wait for the operator.
bool needs_intervention(const View& view, const Config& config) {
  // Skep reports that it will resolve this by itself, so hold it to that.
  const bool is_transient = std::ranges::any_of(view.nodes, [](const NodeView& node) {
    return node.why.reason == Reason::EvictedPeerRunning;
  });
  const bool is_outage = !view.serving && view.elapsed > 10s && !is_transient;
  if (is_outage && config.recover != RecoveryMode::Automatic) return true;
  if (std::ranges::any_of(view.verdict.conditions, needs_node_in_config)) return true;
  return std::ranges::any_of(view.nodes, [&](const NodeView& node) {
    const bool drifts = node.health && !node.health->drift.empty();
    return node.condition == NodeCondition::Refused || needs_manual_stop(node) ||
           (config.report_drift && drifts);
  });
}

}  // namespace

void UnattendedPeriod::start() {
  const auto& last = coordinator_.final_view();
  const bool healthy =
      coordinator_.run_kind() == RunKind::Up && last && !last->error && all_serve(*last);
  must_self_heal_ = healthy && env_.rng.percent(80);
  until_ = std::min(env_.profile.faults_end, env_.queue.now() + env_.rng.between(5s, 90s));
  if (must_self_heal_) until_ = env_.profile.faults_end;
  coordinator_.run(coordinator::WatchRequest{});
}

bool UnattendedPeriod::poll(bool has_quirks) {
  // A second operator may have replaced the service with a command.
  if (coordinator_.run_kind() != RunKind::Watch) until_.reset();
  if (!until_) return false;
  must_self_heal_ = must_self_heal_ && !has_quirks && coordinator_.has_current_ledger();
  coordinator_.run(coordinator::WatchRequest{});
  if (!is_over()) return true;
  until_.reset();
  coordinator_.interrupt();
  return false;
}

bool UnattendedPeriod::is_over() {
  if (env_.queue.now() < *until_) return false;
  if (!must_self_heal_) return true;
  if (!coordinator_.is_running()) return false;
  const View view = coordinator_.view();
  const bool healthy =
      all_serve(view) && std::ranges::none_of(view.verdict.conditions, should_be_resolved);
  if (!healthy && !needs_intervention(view, coordinator_.loaded_config())) return false;
  ++env_.stats.ledger_events[healthy ? "unattended_self_healed" : "unattended_needed_operator"];
  return true;
}

}  // namespace skep::sim
