#include "agent/preconditions/monitor.h"

#include <algorithm>
#include <iterator>

#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

constexpr Duration kRoundInterval{10'000};
/// The probes of When::ViewComplete connect to all nodes, and run in every other round.
constexpr Duration kSlowProbeInterval{15'000};
constexpr Duration kHighCostInterval{55'000};
/// Visiting the files of 10,000 tables takes 0.1 s of CPU time.
constexpr Duration kManyTablesInterval{300'000};
/// For this long after a problem's grace, rounds and repairs follow each other quickly.
constexpr Duration kRepairPeriod{12'000};
constexpr Duration kQuickRoundInterval{2'000};
constexpr Duration kRepairRetryInterval{30'000};
/// A problem is forgotten if its probes have failed for this long.
constexpr Duration kMaxProblemAge{60'000};
/// How long repairs are remembered.
constexpr Duration kRepairHistory{3'600'000};
/// Within kRepairHistory. If something keeps removing Docker's rules, more restarts only do harm.
constexpr std::size_t kMaxDockerRestarts = 4;

bool allows_repairs(const protocol::NodeSpec& spec) {
  return !spec.paused && !spec.report_drift && !spec.down;
}

bool is_repairable(const Problem& problem) {
  return !problem.repairs.empty() || !problem.reconciler.empty() || problem.needs_docker_restart;
}

std::uint64_t repair_id(Tick at) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(at.time_since_epoch().count(), 0));
}

}  // namespace

void Monitor::set_spec(const protocol::NodeSpec& spec) {
  enabled_ = !spec.down && !spec.swarm.cluster.empty() && !spec.galera.state_uuid.empty();
  spec_changed_ = true;
  if (!allows_repairs(spec)) docker_restart_.reset();
  rechecking_ = enabled_ && spec.task && spec.task->kind == protocol::TaskKind::Drain;
  if (rechecking_) slow_probes_due_ = high_cost_due_ = Tick{};
  // A member that is about to restart depends on this node's certificates and on it as a donor.
  const bool any_drained = std::ranges::any_of(spec.peers, &protocol::Peer::drained);
  if (rechecking_ || any_drained) table_probes_due_ = Tick{};
  if (rechecking_ || any_drained || !unmet_.empty()) probe_now();
  if (enabled_) return;
  prepared_ = false;
  unmet_.clear();
  status_ = {};
}

std::optional<Tick> Monitor::due() const {
  if (!enabled_ || !prepared_ || in_flight_) return std::nullopt;
  return step_ == Step::InspectDocker ? round_due_ : Tick{};
}

Batch Monitor::next(const Node& node, Tick now) {
  in_flight_ = true;
  if (std::exchange(spec_changed_, false)) step_ = Step::InspectDocker;
  if (step_ == Step::InspectDocker) {
    repairs_.clear();
    round_due_ = now + kRoundInterval;
    return {{InspectUnit{"docker.service"}, probe_claim()}};
  }
  if (step_ == Step::Repair) {
    const Repair& repair = repairs_.front().second;
    return {{repair.effect}, repair.on_open_connection};
  }
  const bool with_slow = now >= slow_probes_due_;
  if (with_slow) slow_probes_due_ = now + kSlowProbeInterval;
  const bool with_high_cost = with_slow && now >= high_cost_due_;
  if (with_high_cost) high_cost_due_ = now + kHighCostInterval;
  const bool with_tables = !node.has_many_tables || now >= table_probes_due_;
  if (with_tables) table_probes_due_ = now + kManyTablesInterval;
  Batch batch;
  probed_.clear();
  for (const Precondition& precondition : table()) {
    const bool rests = (precondition.when == When::ViewComplete && !with_slow) ||
                       (precondition.cost == Cost::High && !with_high_cost) ||
                       (precondition.cost == Cost::PerTable && !with_tables);
    if (rests && !unmet_.contains(precondition.reason)) continue;
    Probes probes = probes_for(precondition, node);
    probed_.emplace_back(&precondition, probes.size());
    std::ranges::move(probes, std::back_inserter(batch.effects));
  }
  return batch;
}

Requests Monitor::on_results(const Node& node, Results results, Tick now) {
  in_flight_ = false;
  Requests requests;
  if (spec_changed_) {
    probe_now();
    return requests;
  }
  if (step_ == Step::InspectDocker) {
    on_docker_unit(results[0], now);
    if (const auto claim = claim_from_result(results[1]); claim && *claim) claim_ = *claim;
    step_ = Step::Probe;
    return requests;
  }
  if (step_ == Step::Probe) {
    on_probes(node, results, now, requests);
    const auto needs_restart = [](const auto& entry) {
      return entry.second.problem.needs_docker_restart;
    };
    if (std::ranges::none_of(unmet_, needs_restart)) docker_restart_.reset();
  } else {
    on_repair(results[0], now);
  }
  step_ = repairs_.empty() ? Step::InspectDocker : Step::Repair;
  update_status(node, now);
  return requests;
}

Probes Monitor::probes_for(const Precondition& precondition, const Node& node) const {
  const protocol::GaleraSample& member = node.member;
  const bool view_complete = member.answered && member.size == node.spec.peers.size();
  const When when = precondition.when;
  if (when != When::Always && docker_.active != "active") return {};
  if (when == When::MemberRuns && !member.answered && !member.may_serve) return {};
  if (when == When::ViewComplete && !view_complete) return {};
  return precondition.probes(with_claim(node));
}

Node Monitor::with_claim(Node node) const {
  node.claim = claim_ ? &*claim_ : nullptr;
  return node;
}

void Monitor::on_docker_unit(const EffectResult& result, Tick now) {
  const UnitStatus unit = as<UnitStatus>(result).value_or(docker_);
  // Only what is observed under this daemon can justify restarting it.
  if (unit.invocation != docker_.invocation) {
    docker_restart_.reset();
    for (auto& [reason, unmet] : unmet_) {
      if (unmet.problem.needs_docker_restart) unmet.first_seen = unmet.next_attempt = now;
    }
  }
  docker_ = unit;
}

void Monitor::on_probes(const Node& node, Results results, Tick now, Requests& requests) {
  for (const auto& [precondition, count] : probed_) {
    Finding finding =
        count == 0 ? std::nullopt : precondition->check(with_claim(node), results.first(count));
    results = results.subspan(count);
    // The member may have stopped, or a peer may have failed, while the probes ran.
    if (finding && *finding && probes_for(*precondition, node).empty()) finding->reset();
    const auto known = unmet_.find(precondition->reason);
    if (!finding || !*finding) {
      if (known == unmet_.end()) continue;
      if (finding) {
        requests.retry_all = !node.member.container_running;
        resolve(*precondition, now);
      } else if (now - known->second.last_seen > kMaxProblemAge) {
        known->second.attempts = 0;
        resolve(*precondition, now);
      }
      continue;
    }
    Unmet& unmet = unmet_.try_emplace(precondition->reason, Unmet{.first_seen = now}).first->second;
    unmet.problem = **std::move(finding);
    unmet.problem.message = truncated(unmet.problem.message, kMaxReportTextBytes);
    unmet.last_seen = now;
    const Duration age = now - unmet.first_seen - precondition->grace;
    if (age < kRepairPeriod) round_due_ = std::min(round_due_, now + kQuickRoundInterval);
    const bool allowed = allows_repairs(node.spec) && !node.task_running;
    if (!allowed || age < Duration{0} || now < unmet.next_attempt) continue;
    if (age >= kRepairPeriod && !unmet.assumed_repaired)
      unmet.next_attempt = now + kRepairRetryInterval;
    attempt_repair(*precondition, now, requests);
  }
}

void Monitor::attempt_repair(const Precondition& precondition, Tick now, Requests& requests) {
  Unmet& unmet = unmet_.at(precondition.reason);
  const Problem& problem = unmet.problem;
  if (!is_repairable(problem)) return;
  if (!problem.reconciler.empty()) requests.reconcilers.push_back(problem.reconciler);
  if (const std::size_t count = problem.repairs.size(); count > 0)
    repairs_.emplace_back(precondition.reason, problem.repairs[unmet.attempts % count]);
  if (problem.needs_docker_restart && !docker_restart_) {
    std::erase_if(docker_restarts_, [&](Tick at) { return now - at > kRepairHistory; });
    if (docker_restarts_.size() >= kMaxDockerRestarts) {
      unmet.failure = "Docker has been restarted too often in the last hour";
      return;
    }
    docker_restarts_.push_back(now);
    docker_restart_ = {docker_.invocation,
                       problem.message + " (" + std::string(to_string(precondition.reason)) + ")"};
  }
  ++unmet.attempts;
  if (!unmet.assumed_repaired) round_due_ = std::min(round_due_, now + kQuickRoundInterval);
}

void Monitor::on_repair(const EffectResult& result, Tick now) {
  const ReasonCode reason = repairs_.front().first;
  repairs_.pop_front();
  Unmet& unmet = unmet_.at(reason);
  const bool is_answer = as<Rows>(result) || http_body(result);
  const auto output = is_answer ? std::string() : tool_output(result);
  unmet.failure = output ? "" : output.error().message;
  if (!output || !unmet.problem.unverifiable || unmet.assumed_repaired) return;
  unmet.assumed_repaired = true;
  record_repair(reason, unmet.problem, now);
}

void Monitor::resolve(const Precondition& precondition, Tick now) {
  const Unmet& unmet = unmet_.at(precondition.reason);
  if (unmet.attempts > 0 && unmet.failure.empty() && !unmet.assumed_repaired)
    record_repair(precondition.reason, unmet.problem, now);
  unmet_.erase(precondition.reason);
}

void Monitor::record_repair(ReasonCode reason, const Problem& problem, Tick now) {
  log::info("precondition_repaired", {{"reason", to_string(reason)}, {"message", problem.message}});
  std::erase_if(status_.repaired, [&](const auto& earlier) { return earlier.reason == reason; });
  status_.repaired.push_back({repair_id(now), reason, problem.message});
}

void Monitor::update_status(const Node& node, Tick now) {
  std::erase_if(status_.repaired,
                [&](const auto& repair) { return repair.id < repair_id(now - kRepairHistory); });
  status_.unmet.clear();
  bool undecided = false;
  for (const Precondition& precondition : table()) {
    const auto found = unmet_.find(precondition.reason);
    if (found == unmet_.end()) continue;
    const Unmet& unmet = found->second;
    const Problem& problem = unmet.problem;
    const Duration age = unmet.last_seen - unmet.first_seen - precondition.grace;
    if (age < Duration{0} && precondition.prevents != protocol::Prevents::Nothing) undecided = true;
    if (age < Duration{0} || unmet.assumed_repaired) continue;
    protocol::UnmetPrecondition entry{
        precondition.reason, problem.message, problem.explanation, precondition.prevents,
        is_repairable(problem) && allows_repairs(node.spec) && age < kRepairPeriod};
    std::vector<std::string>& fix = entry.explanation.fix;
    if (problem.needs_docker_restart && docker_restart_) {
      entry.prevents = protocol::Prevents::Nothing;  // Docker restarts once the member has stopped.
      fix = {"skep up  # restarts Docker as soon as the cluster can spare this member"};
    } else if (is_repairable(problem) && node.spec.report_drift) {
      fix.insert(fix.begin(), "Automatic repair is off (drift: report).");
    } else if (!unmet.failure.empty()) {
      entry.explanation.evidence.push_back("the repair failed: " + unmet.failure);
    }
    status_.unmet.push_back(std::move(entry));
  }
  rechecking_ = rechecking_ && undecided;
}

}  // namespace skep::agent::preconditions
