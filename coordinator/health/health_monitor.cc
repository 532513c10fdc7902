#include "coordinator/health/health_monitor.h"

#include <algorithm>

#include "common/reasons/backup.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/config/period.h"
#include "coordinator/health/clock.h"
#include "coordinator/health/data.h"
#include "coordinator/health/data_check.h"
#include "coordinator/health/expiry.h"
#include "coordinator/health/flapping.h"
#include "coordinator/health/flow_control.h"
#include "coordinator/health/host.h"
#include "coordinator/health/live_import.h"
#include "coordinator/health/machines.h"
#include "coordinator/health/member.h"
#include "coordinator/health/outcomes.h"
#include "coordinator/health/release.h"
#include "coordinator/health/reports.h"
#include "coordinator/health/rotation.h"
#include "coordinator/health/services.h"
#include "coordinator/health/site.h"
#include "coordinator/health/usability.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/planned_maintenance.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/outage.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/standby/takeover.h"

namespace skep::coordinator {
namespace {

/// How often ages and trends are saved. A crash loses at most this much of a condition's age.
constexpr Duration kCheckpointInterval = std::chrono::minutes(5);
/// A change of severity is saved sooner, but a flapping condition must not keep the disk busy.
constexpr Duration kMinCheckpointInterval{30'000};
constexpr Duration kIncidentSaveInterval{10'000};
/// Bounds the ledger. The oldest conditions are kept.
constexpr std::size_t kMaxSavedAges = 256;
/// For how long the cause of one pause of the commits is held responsible for later ones.
constexpr Duration kSuspectLifetime{60'000};
constexpr Duration kSlowEjectionDelay{30'000};
/// Three episodes have taken their time already. But the agents report them at different moments,
/// and the first report may put the blame on the wrong end of a link.
constexpr Duration kFlapEjectionDelay{10'000};

/// Returns true if the node joined in this incarnation, or is expected back after a recovery.
bool is_member(const ClusterState& state, const NodeState& node) {
  const std::uint64_t incarnation = current_incarnation(state);
  return state.get(fact::kMember.of(node.name)) == incarnation ||
         state.get(fact::kMemberBeforeRecovery.of(node.name)) == incarnation;
}

/// No checks apply during or after a teardown.
bool is_torn_down(const PolicyInput& input) {
  return is_down_in_progress(input.state) || is_down_complete(input.state) ||
         is_tearing_down(input);
}

ExpectedMembers expected_members(const PolicyInput& input) {
  ExpectedMembers expected{.state_uuid = input.state.get(fact::kStateUuid),
                           .has_unlisted_nodes = !unlisted_node_names(input).empty()};
  const bool bootstrapped =
      is_gate_open(input.state, fact::kBootstrapGate) || open_recovery(input.state) != nullptr;
  if (is_torn_down(input) || !bootstrapped) return expected;
  const Tick progress_at = last_join_progress(input.fleet);
  expected.is_join_progressing =
      progress_at != Tick{} && input.now.tick - progress_at < kTransferStallTimeout;
  for (const NodeState& node : input.fleet.nodes) {
    if (is_member(input.state, node)) ++expected.members;
    const bool in_maintenance = planned_maintenance(input.state, node).has_value();
    if (in_maintenance && is_member(input.state, node)) ++expected.in_maintenance;
    if (in_maintenance || is_paused(input.state, node.name)) expected.paused.insert(node.name);
  }
  return expected;
}

/// A command would fail with this error. The service keeps running and raises it as a condition.
void check_outage(const PolicyInput& input, Conditions& conditions) {
  if (input.request.kind() != RunKind::Watch) return;
  if (auto error = check_outage(input)) conditions.add(error->reason, std::move(error->message));
}

void check_operation(const PolicyInput& input, Conditions& conditions) {
  const Operation* operation = current_operation(input.state);
  if (operation == nullptr) return;
  const std::string subject =
      "operation " + std::to_string(operation->id) + " (" + operation->title + ")";
  if (awaits_promotion(input.state, *operation)) {
    conditions.add(Reason::OperationSuspended,
                   subject + " is unfinished. A standby continues it only after `skep promote`");
  } else if (operation->obstacle) {
    conditions.add(Reason::OperationBlocked,
                   subject + " is blocked: " + operation->obstacle->message);
  } else if (!input.request.runs_operations() && operation == current_node_operation(input.state)) {
    conditions.add(Reason::OperationSuspended,
                   subject + " is unfinished. Run `skep operation resume` to continue it");
  }
  const auto* ejection = std::get_if<EjectParams>(&operation->params);
  if (ejection == nullptr || !ejection->automatic) return;
  const std::string& name = ejection->node.value;
  conditions.add(Reason::MemberEjected, name + " held back the commits, and is stopped for a while")
      .explanation = {
      .cause = "Skep starts it again after " + format_period(ejection->duration) +
               ", but not while its link is bad. The cluster has less redundancy meanwhile.",
      .fix = {"skep ssh " + name + " -- vmstat 1 5  # look for CPU load, swapping and I/O wait",
              "skep operation abort  # to start it now"}};
}

/// All agents are disconnected meanwhile, so their silence says nothing about the quorums.
bool are_agents_getting_keys(const ClusterState& state) {
  const Operation* operation = current_operation(state);
  return operation != nullptr && operation->state == OperationState::Running &&
         operation->steps[operation->current].kind == StepKind::ReplaceAgentKeys;
}

std::string describe_with_node(const Condition& condition) {
  return condition.node.value + ": " + condition.message;
}

Severity severity_after(const Condition& condition, Duration duration) {
  if (condition.critical_after && duration >= *condition.critical_after) return Severity::Critical;
  if (condition.warning_after && duration >= *condition.warning_after) return Severity::Warning;
  return Severity::Info;
}

/// Neither a pause nor an operation excuses a node from these.
void check_in_any_state(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  check_set_aside_data(input.fleet, node, conditions);
  check_data_report(node, input.state, conditions);
  check_corruption(input, node, conditions);
  check_certificate_expiry(input, node, conditions);
  check_local_waits(node, conditions);
  check_client_outcomes(node, conditions);
  check_flapping(input, node, conditions);
  check_slow_member(input, node, conditions);
  check_distant_member(input, node, conditions);
  check_clock(input, node, conditions);
  check_server_release(node, input.now.utc, conditions);
}

/// Finds what the operator has to decide, finish or renew.
void check_administration(const PolicyInput& input, const Keyring& keyring,
                          Conditions& conditions) {
  check_outage(input, conditions);
  check_supplied_certificate(input, conditions);
  check_authorities(input, keyring, conditions);
  check_operation(input, conditions);
  check_rotations(input.state, conditions);
  check_zones(input, conditions);
  check_standby(input.state, conditions);
}

}  // namespace

HealthMonitor::HealthMonitor(const Facts& facts, Now start)
    : earlier_(facts.get(fact::kConditionAges), start),
      ages_saved_at_(start.tick),
      trends_saved_at_(start.tick),
      availability_(facts.get(fact::kAvailability)),
      availability_saved_at_(start.tick) {
  for (const NodeId& node : facts.nodes_with(fact::kTrendHistory))
    trends_.try_emplace(node, facts.get(fact::kTrendHistory.of(node)), start);
}

void HealthMonitor::add_sample(const NodeState& node, const ClusterState& state, Now now) {
  if (!node.health) return;
  const Tick at = now.tick - node.health->age;
  trends_[node.name].add_sample(*node.health, at);
  consistency_.add_sample(node, at, state.get(fact::kHighestSeqno), state.get(fact::kStateUuid));
  // Operations cause leader elections on purpose.
  if (current_node_operation(state) == nullptr) quorum_.add_sample(node, at);
}

void HealthMonitor::forget(const NodeId& node) {
  trends_.erase(node);
  consistency_.forget(node);
}

void HealthMonitor::restore_latched(const ClusterState& state, Tick now) {
  for (const auto& [name, message] : state.facts.all(fact::kLatchedCondition)) {
    const ReasonCode reason = parse_reason(name).value_or(Reason::None);
    if (!has_trait(reason, Trait::Latches)) continue;
    const ConditionKey key{NodeId{}, reason, ""};
    tracked_.try_emplace(
        key, TrackedCondition{.condition = {.reason = reason, .message = message, .latched = true},
                              .since = now,
                              .earlier_age = earlier_.age_of(key),
                              .critical = true});
  }
}

std::vector<Condition> HealthMonitor::evaluate(const PolicyInput& input, const Keyring& keyring) {
  const ExpectedMembers expected = expected_members(input);
  const Membership members = membership(input.fleet, expected.state_uuid);
  const Tick now = input.now.tick;
  Conditions conditions;
  const bool torn_down = is_torn_down(input);
  earlier_.update(input.fleet, now);
  if (torn_down) earlier_.forget_all();
  if (!torn_down) stalls_.evaluate(input.fleet, now, conditions);
  for (const NodeState& node : input.fleet.nodes) {
    conditions.set_node(node.name);
    const Trend& trend = trends_[node.name];
    if (torn_down || input.state.has(fact::kHasLeft.of(node.name))) continue;
    check_in_any_state(input, node, conditions);
    if (is_paused(input.state, node.name)) {
      conditions.add(Reason::NodePaused, "paused " + describe_pause(input.state, node.name));
      continue;
    }
    if (const auto work = planned_maintenance(input.state, node)) {
      conditions.add(Reason::NodeInMaintenance, *work);
      check_host_in_maintenance(node, trend, input.now, conditions);
      continue;
    }
    check_host_health(node, trend, input.now, conditions);
    if (expected.members == 0 || !is_member(input.state, node)) continue;
    check_reports(node, conditions);
    if (predates_restore(input.state, node.name)) {
      conditions.add(Reason::AwaitingRestoredData,
                     "has not joined since the restore. `skep up` or the service lets it join");
      continue;
    }
    check_registration(node, conditions);
    check_usability(input.fleet, node, now, conditions);
    // An operation may restart engines, or move them to a new CA one at a time.
    if (!current_node_operation(input.state)) check_manager_health(input.fleet, node, conditions);
    if (node.phase == Phase::Online) check_proxy_health(node, conditions);
    if (node.phase == Phase::Online)
      check_member_health(node, trend, members, expected, conditions);
  }
  conditions.set_node({});
  if (!torn_down) {
    if (expected.members > 0) consistency_.evaluate(input.fleet, expected, conditions);
    catalog_.evaluate(input, expected.paused, conditions);
    if (!are_agents_getting_keys(input.state))
      quorum_.evaluate(input.fleet, input.state, expected, now, conditions);
    if (expected.members > 0 && !is_draining_for_restore(input.state))
      check_writer(input.fleet, now, conditions);
    check_commits(input.fleet, now, find_suspect(now), conditions);
    check_flow_control(input.fleet, conditions);
    check_backup_reports(input, conditions);
    check_scheduled_data_check(input, conditions);
    check_source_differences(input, conditions);
    check_import(input, conditions);
    check_site(input, expected.paused, conditions);
    check_administration(input, keyring, conditions);
  }
  check_replacements(input, conditions);
  std::vector<Condition> newly_critical = track(input, conditions.take());

  const bool is_meant_to_serve = !torn_down && input.state.has(fact::kStateUuid);
  if (is_meant_to_serve && !are_agents_getting_keys(input.state)) {
    availability_.observe(input, explain_incident(input));
  } else {
    availability_.skip();
  }
  return newly_critical;
}

const HealthMonitor::TrackedCondition* HealthMonitor::find_only_ejectable() const {
  const TrackedCondition* found = nullptr;
  for (const auto& [key, tracked] : tracked_) {
    const bool is_mild = tracked.condition.warning_after != Duration{0};
    if (!has_trait(tracked.condition.reason, Trait::Ejectable) || is_mild) continue;
    if (std::exchange(found, &tracked) != nullptr) return nullptr;
  }
  return found;
}

std::optional<Suspect> HealthMonitor::find_suspect(Tick now) const {
  // A member that is silent or cut off makes the others' threads wait in misleading places.
  const TrackedCondition* member = find_only_ejectable();
  if (member == nullptr) return stalls_.recent_suspect(kSuspectLifetime, now);
  return Suspect{describe_with_node(member->condition), member->condition.explanation};
}

IncidentCause HealthMonitor::explain_incident(const PolicyInput& input) const {
  // A client's lock makes its member seem slow, and a bad link makes it seem slow or flapping.
  // Those symptoms may show first, or for longer.
  enum Rank : std::uint8_t { Unknown, Planned, Informed, Alarming, Pause, Slow, Lock, Flap, Link };
  const Tick now = input.now.tick;
  IncidentCause best;
  if (const auto suspect = stalls_.recent_suspect(kHeartbeatInterval, now))
    best = {suspect->is_client_lock ? Lock : Pause, Reason::CommitsStalled, suspect->summary};
  if (const TrackedCondition* member = find_only_ejectable()) {
    const ReasonCode reason = member->condition.reason;
    const Rank fault = reason == Reason::LinkUnstable ? Link : Flap;
    const Rank rank = reason == Reason::MemberSlow ? Slow : fault;
    if (rank > best.rank) best = {rank, reason, describe_with_node(member->condition)};
  }
  if (best.rank != Unknown) return best;

  if (const Operation* operation = current_node_operation(input.state))
    best = {Planned, Reason::NodeInMaintenance, "during the operation: " + operation->title};
  for (const auto& [key, tracked] : tracked_) {
    const Condition& condition = tracked.condition;
    if (has_trait(condition.reason, Trait::RefusesWrites)) {
      // A primary is unconfirmed for a moment after every full outage, which has another cause.
      const Rank rank = tracked.critical ? Pause : Informed;
      if (rank > best.rank) best = {rank, condition.reason, condition.message};
    }
    // A condition that began long before, such as a certificate that expires, explains nothing.
    if (condition.node.empty() || !condition.critical_after || age(tracked, now) > kSuspectLifetime)
      continue;
    const bool is_alarming = severity_after(condition, age(tracked, now)) >= Severity::Warning;
    const Rank rank = is_alarming ? Alarming : Informed;
    if (rank > best.rank) best = {rank, condition.reason, describe_with_node(condition)};
  }
  return best;
}

std::vector<Condition> HealthMonitor::track(const PolicyInput& input,
                                            std::vector<Condition> conditions) {
  const Tick now = input.now.tick;
  restore_latched(input.state, now);
  std::vector<Condition> newly_critical;
  std::map<ConditionKey, TrackedCondition> tracked;
  for (Condition& condition : conditions) {
    const ConditionKey key{condition.node, condition.reason, condition.subject};
    const auto before = tracked_.find(key);
    const bool was_critical = before != tracked_.end() && before->second.critical;
    if (was_critical && before->second.condition.latched) continue;
    const bool is_new = before == tracked_.end();
    TrackedCondition current{
        .condition = std::move(condition),
        .since = is_new ? now : before->second.since,
        .earlier_age = is_new ? earlier_.age_of(key) : before->second.earlier_age};
    const Severity severity = severity_after(current.condition, age(current, now));
    current.critical = severity == Severity::Critical;
    if (current.critical && (!was_critical || current.condition.latched)) {
      newly_critical.push_back(current.condition);
    }
    tracked.insert_or_assign(key, std::move(current));
  }
  for (auto& [key, before] : tracked_) {
    if (!before.critical) continue;
    const Condition& condition = before.condition;
    if (condition.latched) {
      tracked.try_emplace(key, std::move(before));
    } else if (const auto still = tracked.find(key);
               still == tracked.end() || !still->second.critical) {
      cleared_.push_back({.node = condition.node,
                          .reason = condition.reason,
                          .message = condition.message,
                          .duration = age(before, now)});
    }
  }
  tracked_ = std::move(tracked);
  // From now on, a condition that ends and returns is a new one.
  if (earlier_.is_settled(now)) {
    for (const auto& [key, current] : tracked_) earlier_.forget(key);
  }
  return newly_critical;
}

Duration HealthMonitor::age(const TrackedCondition& tracked, Tick now) const {
  // Before the agents report, all members seem to be missing. With the age of a warning about one
  // missing member, that would be critical at once.
  const Duration earlier_age = earlier_.is_settled(now) ? tracked.earlier_age : Duration{0};
  return earlier_age + (now - tracked.since);
}

std::map<ConditionKey, Severity> HealthMonitor::alarms(Tick now) const {
  std::map<ConditionKey, Severity> found;
  for (const auto& [key, tracked] : tracked_) {
    const Severity severity = severity_after(tracked.condition, age(tracked, now));
    if (severity >= Severity::Warning) found[key] = severity;
  }
  return found;
}

FactUpdates HealthMonitor::take_checkpoint(const PolicyInput& input) {
  const Tick now = input.now.tick;
  FactUpdates updates;
  const Duration unsaved = now - ages_saved_at_;
  const bool has_news = unsaved >= kMinCheckpointInterval && saved_alarms_ != alarms(now);
  if (has_news || unsaved >= kCheckpointInterval) {
    updates = age_updates(input);
    ages_saved_at_ = now;
    saved_alarms_ = alarms(now);
  }
  if (now - trends_saved_at_ >= kCheckpointInterval) {
    updates.append(trend_updates(input));
    trends_saved_at_ = now;
  }
  const bool has_incident =
      availability_.history().incidents != input.state.get(fact::kAvailability).incidents;
  if (now - availability_saved_at_ >=
      (has_incident ? kIncidentSaveInterval : kCheckpointInterval)) {
    updates.append(availability_updates(input));
    availability_saved_at_ = now;
  }
  return updates;
}

FactUpdates HealthMonitor::final_checkpoint(const PolicyInput& input) const {
  // A run that ends so early knows less than the ledger does.
  if (!earlier_.is_settled(input.now.tick)) return {};
  FactUpdates updates = age_updates(input);
  updates.append(trend_updates(input));
  updates.append(availability_updates(input));
  return updates;
}

FactUpdates HealthMonitor::availability_updates(const PolicyInput& input) const {
  if (availability_.history() == input.state.get(fact::kAvailability)) return {};
  return {{fact::kAvailability, availability_.history()}};
}

FactUpdates HealthMonitor::age_updates(const PolicyInput& input) const {
  std::vector<ConditionAge> ages = earlier_.remaining();
  std::erase_if(ages, [&](const ConditionAge& saved) {
    return tracked_.contains({saved.node, saved.reason, saved.subject});
  });
  for (const auto& [key, tracked] : tracked_) {
    const Condition& condition = tracked.condition;
    if (condition.subject.size() > kMaxConditionMessage) continue;  // An agent may have chosen it.
    ages.push_back({.node = condition.node,
                    .reason = condition.reason,
                    .subject = condition.subject,
                    .age = age(tracked, input.now.tick),
                    .seen_at = input.now.utc});
  }
  std::ranges::stable_sort(ages, std::ranges::greater{}, &ConditionAge::age);
  ages.resize(std::min(ages.size(), kMaxSavedAges));
  if (ages == input.state.get(fact::kConditionAges)) return {};
  return {{fact::kConditionAges, std::move(ages)}};
}

FactUpdates HealthMonitor::trend_updates(const PolicyInput& input) const {
  // What a command writes to the volumes is no trend.
  if (input.request.kind() != RunKind::Watch) return {};
  FactUpdates updates;
  for (const NodeState& node : input.fleet.nodes) {
    const auto trend = trends_.find(node.name);
    if (trend == trends_.end() || node.phase != Phase::Online || node.history.samples == 0)
      continue;
    updates.set(fact::kTrendHistory.of(node.name), trend->second.history(input.now));
  }
  return updates;
}

std::vector<ActiveCondition> HealthMonitor::active_conditions(const NodeId& node, Tick now) const {
  std::vector<ActiveCondition> all;
  for (auto entry = tracked_.lower_bound({node, Reason::None, ""});
       entry != tracked_.end() && entry->second.condition.node == node; ++entry) {
    const Duration duration = age(entry->second, now);
    const Condition& condition = entry->second.condition;
    const bool latched = condition.latched && entry->second.critical;
    all.push_back({.node = condition.node,
                   .severity = latched ? Severity::Critical : severity_after(condition, duration),
                   .reason = condition.reason,
                   .subject = condition.subject,
                   .message = condition.message,
                   .duration = duration,
                   .explanation = condition.explanation});
  }
  // Among conditions of equal severity and age, damage to the data becomes the headline.
  std::ranges::stable_partition(
      all, [](const ActiveCondition& active) { return has_trait(active.reason, Trait::Latches); });
  return all;
}

const NodeState* HealthMonitor::find_slow_member(const Fleet& fleet, Tick now) const {
  const TrackedCondition* slow = find_only_ejectable();
  const bool does_harm = are_commits_held_back(fleet, now) || are_commits_disturbed(fleet, now);
  if (slow == nullptr || !does_harm) return nullptr;
  const bool others_fail = std::ranges::any_of(tracked_, [&](const auto& entry) {
    return entry.second.critical && entry.second.condition.node != slow->condition.node;
  });
  const bool is_slow = slow->condition.reason == Reason::MemberSlow;
  // A client that keeps locking tables would only move on to the next member.
  const auto suspect = stalls_.recent_suspect(kSuspectLifetime, now);
  if (is_slow && suspect && suspect->is_client_lock) return nullptr;
  const bool is_lasting = now - slow->since >= (is_slow ? kSlowEjectionDelay : kFlapEjectionDelay);
  return others_fail || !is_lasting ? nullptr : fleet.find(slow->condition.node);
}

Verdict HealthMonitor::node_health(const NodeState& node, Tick now) const {
  Duration sample_age{0};
  if (node.health && node.last_seen) sample_age = node.health->age + (now - *node.last_seen);
  return make_verdict(active_conditions(node.name, now), "healthy", sample_age);
}

Verdict HealthMonitor::cluster_health(const Fleet& fleet, Tick now) const {
  Duration sample_age{0};
  std::vector<ActiveCondition> all = active_conditions({}, now);
  for (const NodeState& node : fleet.nodes) {
    const Verdict health = node_health(node, now);
    // An offline node has its own condition, so its old sample does not age the whole result.
    if (node.phase == Phase::Online) sample_age = std::max(sample_age, health.age);
    for (const ActiveCondition& active : health.conditions) {
      if (active.severity >= Severity::Warning) all.push_back(active);
    }
  }
  return make_verdict(std::move(all), "healthy", sample_age);
}

}  // namespace skep::coordinator
