#include "tests/sim/operator.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/reasons/backup.h"
#include "common/reasons/docker.h"
#include "common/reasons/policy.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "tests/sim/changes.h"
#include "tests/sim/manual_repair.h"

namespace skep::sim {

using namespace std::chrono_literals;
using namespace coordinator;
using protocol::Stage;

namespace {

constexpr std::uint64_t kPurgePercent = 20;
// How often an idle operator runs `status`, stops `up` at an earlier stage, and resumes a node.
constexpr std::uint64_t kStatusOneIn = 10;
constexpr std::uint64_t kPartialUpOneIn = 10;
constexpr std::uint64_t kResumeOneIn = 4;

/// Returns the suggested value of --lose-after, occasionally mistyped.
std::optional<std::int64_t> loss_as_typed(std::optional<std::int64_t> loss, Rng& rng) {
  if (!loss || !rng.one_in(4)) return loss;
  return *loss + 1 + static_cast<std::int64_t>(rng.below(30));
}

}  // namespace

void Operator::start() {
  run(RunKind::Up);
  schedule_turn();
}

bool Operator::is_done() const {
  const FaultProfile& profile = env_.profile;
  return !env_.faults_active() && !wants_down_ && downs_done_ >= profile.final_down_cycles &&
         !coordinator_.is_running() && coordinator_.final_view() &&
         coordinator_.run_kind() == RunKind::Up && started_at_ >= profile.faults_end;
}

void Operator::schedule_turn() {
  env_.queue.after(env_.rng.between(500ms, 6s), [this] {
    const bool has_quirks = datacenter_.needs_operator();
    if (has_quirks && coordinator_.is_running()) fix_reported_quirks(world_, coordinator_.view());
    if (has_quirks && coordinator_.final_view())
      fix_reported_quirks(world_, *coordinator_.final_view());
    if (unattended_.poll(has_quirks)) {
      // The service does not start machines, so assume that the power eventually returns.
      if (!env_.faults_active()) datacenter_.switch_all_on();
    } else if (coordinator_.current_operation() != nullptr &&
               env_.inject(Fault::OperationAborted)) {
      abort_operation();
    } else if (!coordinator_.is_running()) {
      take_turn();
    }
    schedule_turn();
  });
}

/// Chooses and starts the next command.
void Operator::take_turn() {
  const FaultProfile& profile = env_.profile;
  // The recovery is over, so the hosts that were confirmed off may start again.
  if (!env_.confirmed_off.empty()) {
    env_.confirmed_off.clear();
    datacenter_.switch_all_on();
  }
  if (datacenter_.needs_operator() && give_disk()) return;
  // Paused nodes are resumed at the latest when the faults end.
  const bool resumes = !env_.faults_active() || env_.rng.one_in(kResumeOneIn);
  if (auto nodes = paused_nodes(); !nodes.empty() && resumes) {
    started_at_ = env_.queue.now();
    return coordinator_.run(UpRequest{.resume = std::move(nodes)});
  }
  if (wants_down_ && coordinator_.final_view() && !last_succeeded()) datacenter_.switch_all_on();
  if (wants_down_ && last_succeeded() && coordinator_.run_kind() == RunKind::Down) {
    // Sometimes the data is deleted only after the `down`.
    if (!coordinator_.wipes_data() && env_.inject(Fault::DataWiped)) {
      if (env_.rng.percent(50)) return run(RunKind::Down, true);
      lose_newest_rows();
    }
    wants_down_ = false;
    if (down_is_repair_) recovery_method_ = "down and up";
    if (started_at_ >= profile.faults_end && !std::exchange(down_is_repair_, false)) ++downs_done_;
    // Sometimes a change is made while the cluster is down.
    if (env_.rng.percent(50) || !make_change()) run(RunKind::Up);
    return;
  }
  // In an outage with unavailable machines, usually recover without them.
  if (!env_.unavailable.empty() && !world_.has_primary() && env_.rng.percent(70)) return recover();
  // It also looks like an outage if only unreachable members are serving.
  const bool appears_down = coordinator_.final_view() && !coordinator_.final_view()->serving;
  if (!cut_off_.empty() && appears_down && env_.rng.percent(50)) return recover();
  env_.faults_active() ? take_turn_during_faults() : take_turn_after_faults();
}

void Operator::take_turn_during_faults() {
  if (env_.is_before_faults() && last_succeeded() && coordinator_.run_kind() == RunKind::Up) return;
  if (coordinator_.run_kind() != RunKind::Watch && env_.inject(Fault::Unattended))
    return unattended_.start();
  // Sometimes abandon an unfinished `down`.
  if (wants_down_ && env_.rng.one_in(4)) wants_down_ = false;
  if (coordinator_.current_operation() != nullptr && env_.rng.percent(40))
    return coordinator_.run(operate(world_));
  if ((world_.has_primary() || env_.rng.one_in(4)) && make_change()) return;
  if (env_.inject(Fault::TakenDown)) wants_down_ = true;
  if (wants_down_) return run(RunKind::Down, env_.rng.percent(75) && env_.inject(Fault::DataWiped));
  if (env_.inject(Fault::NodePaused)) return pause();
  const bool outage = !world_.has_primary() && env_.profile.rate(Fault::RecoveryAsked) > 0;
  if (env_.inject(Fault::RecoveryAsked) || (outage && env_.rng.percent(50))) return recover();
  if (env_.rng.one_in(kStatusOneIn)) return coordinator_.run(ObserveRequest{});
  if (!last_succeeded() || env_.rng.one_in(8)) run(RunKind::Up);
}

void Operator::take_turn_after_faults() {
  const FaultProfile& profile = env_.profile;
  const auto& view = coordinator_.final_view();
  if (view && view->error) repair_by_hand(world_, *view);
  const auto* operation = coordinator_.current_operation();
  if (operation != nullptr && operation->obstacle &&
      operation->obstacle->reason == Reason::StagedCopyLost)
    return abort_operation();
  const bool refused = view && view->error && view->error->code == Code::Refused;
  if (refused) apply_suggested_fix(*view);
  if (std::exchange(wants_recover_, false) && !wants_down_) return recover();
  // `up` has failed and Galera cannot restore itself, so force a new bootstrap.
  if (!wants_down_ && coordinator_.final_view() && !last_succeeded() && needs_bootstrap()) {
    if (env_.rng.percent(50)) return recover();
    wants_down_ = true;
    down_is_repair_ = true;
  }
  // `down` cannot reach an agent that the ledger does not know. `up` enrolls it.
  const bool down_failed = wants_down_ && coordinator_.final_view() && !last_succeeded();
  if (down_failed && env_.rng.one_in(4)) return run(RunKind::Up);
  if (!wants_down_ && (last_succeeded() || refused) && started_at_ >= profile.faults_end) {
    wants_down_ = downs_done_ < profile.final_down_cycles;
  }
  if (!wants_down_) wants_wipe_ = false;
  run(wants_down_ ? RunKind::Down : RunKind::Up, wants_wipe_);
}

void Operator::apply_suggested_fix(const coordinator::View& view) {
  switch (view.error->reason) {
    case Reason::BelowHighWaterMark:
      lose_after_ = loss_as_typed(view.lose_after, env_.rng);
      break;
    case Reason::NoNodeHasData:
    case Reason::OnlyExcludedNodeHasData:
      // Repeat a wipe that was interrupted, or that missed a node excluded by a recovery.
      if (has_wiped_) wants_down_ = wants_wipe_ = down_is_repair_ = true;
      break;
    case Reason::RecoveryRequired:
      wants_recover_ = true;
      break;
    case Reason::SwarmConflict:
      wants_down_ = down_is_repair_ = true;
      break;
    default:
      break;
  }
}

void Operator::run(RunKind kind, bool wipe_data) {
  started_at_ = env_.queue.now();
  has_wiped_ = has_wiped_ || wipe_data;
  if (kind == RunKind::Down)
    return coordinator_.run(DownRequest{env_.rng.percent(kPurgePercent), wipe_data});
  UpRequest request{.lose_after = std::exchange(lose_after_, std::nullopt)};
  if (env_.faults_active() && env_.rng.one_in(kPartialUpOneIn)) {
    constexpr std::array kStages{Stage::Prepared, Stage::Quorate, Stage::Swarmed, Stage::Networked};
    request.until = kStages[env_.rng.below(kStages.size())];
  }
  coordinator_.run(request);
}

/// Removes the data directory of the member that stopped last, which forces a --lose-after.
void Operator::lose_newest_rows() {
  const NodeId last(coordinator_.ledger().get(coordinator::fact::kLastMember));
  if (last.empty() || !coordinator_.has_current_ledger()) return;
  has_wiped_ = true;
  if (datacenter_.existing().contains(last)) datacenter_.machine(last).set_data_aside();
}

void Operator::pause() {
  started_at_ = env_.queue.now();
  const NodeId node = env_.rng.pick(coordinator_.roster(world_.config.read()));
  coordinator_.run(PauseRequest{.nodes = {node}});
}

/// Runs `skep recover`, possibly excluding nodes that are off, silent or even healthy. A false
/// claim that a machine is off is made only if the provider can check it.
void Operator::recover() {
  started_at_ = env_.queue.now();
  RecoverRequest request;
  if (env_.rng.percent(30)) {
    // These stay off until their isolation ends.
    env_.unavailable.insert(cut_off_.begin(), cut_off_.end());
    for (const NodeId& node : cut_off_) datacenter_.cut_power(node);
  }
  if (!env_.unavailable.empty() || !cut_off_.empty() || env_.rng.percent(50)) {
    request.missing = request.assume_off = powered_off();
    if (!cut_off_.empty() || env_.rng.percent(30)) add_silent(request.missing);
    if (!world_.config.uses_hosts_provider()) request.assume_off = request.missing;
    if (env_.rng.percent(25)) request.assume_off.clear();
  }
  if (world_.config.uses_hosts_provider()) {
    env_.confirmed_off.insert(request.assume_off.begin(), request.assume_off.end());
  }
  const NodeId other = env_.rng.pick(coordinator_.roster(world_.config.read()));
  const bool named = std::ranges::find(request.missing, other) != request.missing.end();
  if (!named && env_.rng.percent(10)) request.missing.push_back(other);
  if (coordinator_.final_view() && !last_succeeded()) {
    request.lose_after = loss_as_typed(coordinator_.final_view()->lose_after, env_.rng);
  }
  if (needs_bootstrap()) recovery_method_ = "recover";
  coordinator_.run(request);
}

/// Appends the nodes that the last command could not reach.
void Operator::add_silent(std::vector<NodeId>& nodes) const {
  if (!coordinator_.final_view()) return;
  for (const coordinator::NodeView& node : coordinator_.final_view()->nodes) {
    const bool named = std::ranges::find(nodes, node.name) != nodes.end();
    if (node.condition == coordinator::NodeCondition::Lost && !named) nodes.push_back(node.name);
  }
}

/// Runs `skep disk give` if a fix has offered a disk, but never twice in a row.
bool Operator::give_disk() {
  if (coordinator_.run_kind() == RunKind::Operate) return false;
  const auto request = find_change("give-disk")->prepare(world_);
  if (request) coordinator_.run(*request);
  return request.has_value();
}

bool Operator::make_change() {
  // A run with a used disk must end with that disk being refused.
  if (!coordinator_.has_current_ledger() || !datacenter_.hardware.node_with_used_disk.empty())
    return false;
  std::vector<const Change*> enabled;
  for (const Change& change : all_changes()) {
    if (change.fault && env_.profile.rate(*change.fault) > 0) enabled.push_back(&change);
  }
  if (enabled.empty()) return false;
  const Change& change = *env_.rng.pick(enabled);
  const auto request = env_.inject(*change.fault) ? change.prepare(world_) : std::nullopt;
  if (!request) return false;
  env_.trace.log("operator", "change: " + std::string(change.name));
  // The operator finds a mistake eventually, even if it keeps a stopped cluster from starting.
  if (change.result == coordinator::OperationState::Failed)
    env_.queue.after(env_.rng.between(10s, 120s),
                     [this] { world_.config.correct_server_settings(); });
  started_at_ = env_.queue.now();
  coordinator_.run(*request);
  return true;
}

void Operator::abort_operation() {
  OperateRequest request = operate(world_);
  request.abort_operation = coordinator_.current_operation()->id;
  coordinator_.interrupt();
  coordinator_.run(request);
}

std::vector<NodeId> Operator::powered_off() const {
  std::vector<NodeId> nodes = coordinator_.roster(world_.config.intended);
  std::erase_if(nodes, [this](const NodeId& node) {
    return datacenter_.existing().contains(node) && datacenter_.machine(node).is_on();
  });
  return nodes;
}

bool Operator::needs_bootstrap() const {
  return datacenter_.hardware.node_with_used_disk.empty() &&
         datacenter_.cluster.galera.needs_bootstrap();
}

std::vector<NodeId> Operator::paused_nodes() const {
  std::vector<NodeId> nodes = coordinator_.roster(world_.config.read());
  std::erase_if(nodes, [this](const NodeId& node) {
    return !coordinator_.ledger().has(coordinator::fact::kPausedSince.of(node));
  });
  return nodes;
}

}  // namespace skep::sim
