#include "tests/sim/operator.h"

#include <algorithm>
#include <array>
#include <utility>

#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/removal.h"
#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace std::chrono_literals;
using coordinator::RunKind;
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
         coordinator_.operation() == RunKind::Up && started_at_ >= profile.faults_end;
}

void Operator::schedule_turn() {
  env_.queue.after(env_.rng.between(500ms, 6s), [this] {
    if (hooks_.has_quirks()) fix_reported_quirks();
    if (hooks_.has_quirks() && !coordinator_.is_running()) hooks_.give_disks();
    if (unattended_.poll(hooks_.has_quirks())) {
      // The service does not start machines, so assume that the power eventually returns.
      if (!env_.faults_active()) hooks_.switch_on();
    } else if (!coordinator_.is_running()) {
      take_turn();
    }
    schedule_turn();
  });
}

void Operator::fix_reported_quirks() {
  if (!coordinator_.is_running() && !coordinator_.final_view()) return;
  const coordinator::View view =
      coordinator_.is_running() ? coordinator_.view() : *coordinator_.final_view();
  if (view.error) hooks_.fix_quirk(NodeId(view.failed_node), view.error->reason);
  for (const coordinator::NodeView& node : view.nodes) {
    hooks_.fix_quirk(node.name, node.why.reason);
  }
}

/// Chooses and starts the next command.
void Operator::take_turn() {
  const FaultProfile& profile = env_.profile;
  // The recovery is over, so the hosts that were confirmed off may start again.
  if (!env_.confirmed_off.empty()) {
    env_.confirmed_off.clear();
    hooks_.switch_on();
  }
  if (replacing_ || destroyed_) return finish_replace();
  // Paused nodes are resumed at the latest when the faults end.
  const bool resumes = !env_.faults_active() || env_.rng.one_in(kResumeOneIn);
  if (auto nodes = paused_nodes(); !nodes.empty() && resumes) {
    started_at_ = env_.queue.now();
    return coordinator_.run({.kind = RunKind::Up, .resume = std::move(nodes)});
  }
  if (wants_down_ && coordinator_.final_view() && !last_succeeded()) hooks_.switch_on();
  if (wants_down_ && last_succeeded()) {
    // Sometimes the data is deleted only after the `down`.
    if (!coordinator_.wipes_data() && env_.inject(Fault::DataWiped)) {
      if (env_.rng.percent(50)) return run(RunKind::Down, true);
      lose_newest_rows();
    }
    wants_down_ = false;
    if (down_is_repair_) recovery_method_ = "down and up";
    if (started_at_ >= profile.faults_end && !std::exchange(down_is_repair_, false)) ++downs_done_;
    // Sometimes a machine is replaced while the cluster is down.
    const bool can_replace = env_.faults_active() && profile.rate(Fault::MachineReplaced) > 0;
    return can_replace && env_.rng.percent(50) ? replace() : run(RunKind::Up);
  }
  // In an outage with unavailable machines, usually recover without them.
  if (!env_.unavailable.empty() && !hooks_.has_primary() && env_.rng.percent(70)) return recover();
  // It also looks like an outage if only unreachable members are serving.
  const bool appears_down = coordinator_.final_view() && !coordinator_.final_view()->serving;
  if (!hooks_.cut_off().empty() && appears_down && env_.rng.percent(50)) return recover();
  if (env_.faults_active()) {
    if (env_.is_before_faults() && last_succeeded()) return;
    if (coordinator_.operation() != RunKind::Watch && env_.inject(Fault::Unattended))
      return unattended_.start();
    // Sometimes abandon an unfinished `down`.
    if (wants_down_ && env_.rng.one_in(4)) wants_down_ = false;
    const std::uint64_t replaced = profile.rate(Fault::MachineReplaced);
    const bool may_replace = hooks_.has_primary() || env_.rng.one_in(4);
    if (replaced > 0 && may_replace && env_.rng.one_in(replaced)) return replace();
    if (env_.inject(Fault::TakenDown)) wants_down_ = true;
    if (wants_down_)
      return run(RunKind::Down, env_.rng.percent(75) && env_.inject(Fault::DataWiped));
    if (env_.inject(Fault::NodePaused)) return pause();
    const bool outage = !hooks_.has_primary() && env_.profile.rate(Fault::RecoveryAsked) > 0;
    if (env_.inject(Fault::RecoveryAsked) || (outage && env_.rng.percent(50))) {
      return recover();
    }
    if (env_.rng.one_in(kStatusOneIn)) return coordinator_.run({.kind = RunKind::Observe});
    if (!last_succeeded() || env_.rng.one_in(8)) run(RunKind::Up);
    return;
  }
  const bool refused = coordinator_.final_view() && coordinator_.final_view()->error &&
                       coordinator_.final_view()->error->code == Code::Refused;
  if (refused) apply_suggested_fix(*coordinator_.final_view());
  if (std::exchange(wants_recover_, false) && !wants_down_) return recover();
  // `up` has failed and Galera cannot restore itself, so force a new bootstrap.
  if (!wants_down_ && coordinator_.final_view() && !last_succeeded() && hooks_.needs_bootstrap()) {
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
  const NodeId node(view.failed_node);
  switch (view.error->reason) {
    case Reason::ExcludedNodeAhead:
    case Reason::HistoriesDiverged:
    case Reason::DataAheadOfCluster:
      hooks_.set_aside(node);
      break;
    case Reason::UnknownData:
      if (coordinator_.has_current_ledger()) hooks_.set_unused_aside(node);
      hooks_.set_foreign_aside(node);
      break;
    case Reason::DataUuidMismatch:
    case Reason::MemberUuidMismatch:
    case Reason::DataWithoutGaleraState:
    case Reason::BootstrapRefused:
      hooks_.set_foreign_aside(node);
      break;
    case Reason::MemberBlocksDockerRestart:
      hooks_.kill_frozen(node);
      hooks_.shut_down(node);
      break;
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
    case Reason::BtrfsUnsupported:
      coordinator_.use_xfs();
      break;
    default:
      break;
  }
}

void Operator::run(RunKind operation, bool wipe_data) {
  started_at_ = env_.queue.now();
  has_wiped_ = has_wiped_ || wipe_data;
  coordinator::Request request{
      .kind = operation,
      .purge = operation == RunKind::Down && env_.rng.percent(kPurgePercent),
      .wipe_data = wipe_data};
  if (operation == RunKind::Up) request.lose_after = std::exchange(lose_after_, std::nullopt);
  if (operation == RunKind::Up && env_.faults_active() && env_.rng.one_in(kPartialUpOneIn)) {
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
  hooks_.set_aside(last);
}

void Operator::pause() {
  started_at_ = env_.queue.now();
  const auto& nodes = coordinator_.config().nodes;
  const NodeId node = nodes[env_.rng.below(nodes.size())].name;
  coordinator_.run({.kind = RunKind::Pause, .pause = {node}});
}

/// Runs `skep recover`, possibly excluding nodes that are off, silent or even healthy. A false
/// claim that a machine is off is made only if the provider can check it.
void Operator::recover() {
  started_at_ = env_.queue.now();
  coordinator::Request request{.kind = RunKind::Recover};
  const std::set<NodeId>& cut_off = hooks_.cut_off();
  if (env_.rng.percent(30)) std::ranges::for_each(cut_off, hooks_.switch_off);
  if (!env_.unavailable.empty() || !cut_off.empty() || env_.rng.percent(50)) {
    request.missing = request.assume_off = hooks_.powered_off();
    if (!cut_off.empty() || env_.rng.percent(30)) add_silent(request.missing);
    if (!coordinator_.uses_hosts_provider()) request.assume_off = request.missing;
    if (env_.rng.percent(25)) request.assume_off.clear();
  }
  if (coordinator_.uses_hosts_provider()) {
    env_.confirmed_off.insert(request.assume_off.begin(), request.assume_off.end());
  }
  const auto& nodes = coordinator_.config().nodes;
  const NodeId other = nodes[env_.rng.below(nodes.size())].name;
  const bool named = std::ranges::find(request.missing, other) != request.missing.end();
  if (!named && env_.rng.percent(10)) request.missing.push_back(other);
  if (coordinator_.final_view() && !last_succeeded()) {
    request.lose_after = loss_as_typed(coordinator_.final_view()->lose_after, env_.rng);
  }
  if (hooks_.needs_bootstrap()) recovery_method_ = "recover";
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

/// Prefers a machine that is off, since most replacements are due to a failure.
void Operator::replace() {
  const auto& nodes = coordinator_.config().nodes;
  const auto powered_off = hooks_.powered_off();
  replacing_ = !powered_off.empty() && env_.rng.percent(60)
                   ? powered_off[env_.rng.below(powered_off.size())]
                   : nodes[env_.rng.below(nodes.size())].name;
  coordinator_.run({.kind = RunKind::Observe});
}

void Operator::finish_replace() {
  if (replacing_) {
    const NodeId node = *std::exchange(replacing_, std::nullopt);
    const auto& view = coordinator_.final_view();
    const auto powered_off = hooks_.powered_off();
    const bool is_off = std::ranges::find(powered_off, node) != powered_off.end();
    // The real command checks and destroys under one lock, so the ledger cannot change in between.
    const bool has_status = coordinator_.operation() == RunKind::Observe && view &&
                            !view->error && coordinator_.has_current_ledger();
    // An active node must leave gracefully first. If it has lost power since, the status is stale.
    const bool is_active = has_status && std::ranges::any_of(view->nodes, [&](const auto& entry) {
                             return entry.name == node && coordinator::is_in_primary(entry);
                           });
    // The hosts provider cannot power off a machine.
    const bool can_destroy = is_off || !coordinator_.uses_hosts_provider();
    if (has_status && can_destroy && !(is_active && is_off) && may_destroy(*view, node, is_off) &&
        hooks_.is_replicated(node)) {
      hooks_.destroy_machine(node);
      ++env_.stats.faults[std::string(fault_name(Fault::MachineReplaced))];
      destroyed_ = node;
    }
  }
  // Run no other command until the ledger has forgotten the machine.
  if (destroyed_ && !coordinator_.forget_machine(*destroyed_)) return;
  // Sometimes continue with one node fewer for a while.
  const bool shrinks = env_.profile.rate(Fault::NodeTakenOut) > 0 && env_.rng.percent(50);
  if (shrinks && destroyed_) coordinator_.remove_from_config(*destroyed_);
  destroyed_.reset();
  run(RunKind::Up);
}

/// If the machine is already off, accepts the loss of the commits that only it had.
bool Operator::may_destroy(const coordinator::View& view, const NodeId& node, bool is_off) {
  const auto refusal = coordinator::check_removal(view, node, is_off);
  if (!refusal || !is_off) return !refusal;
  const std::optional<std::int64_t> loss = refusal->lose_after;
  if (!loss || coordinator::check_removal(view, node, is_off, loss)) return false;
  lose_after_ = loss;
  return true;
}

std::vector<NodeId> Operator::paused_nodes() const {
  std::vector<NodeId> nodes;
  for (const coordinator::NodeConfig& node : coordinator_.config().nodes) {
    if (coordinator_.ledger().has(coordinator::fact::kPausedSince.of(node.name))) {
      nodes.push_back(node.name);
    }
  }
  return nodes;
}

bool Operator::last_succeeded() const {
  return coordinator_.final_view() && !coordinator_.final_view()->error;
}

}  // namespace skep::sim
