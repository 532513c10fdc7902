#include "tests/sim/operator.h"

#include <algorithm>
#include <array>
#include <utility>

#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/removal.h"
#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace std::chrono_literals;
using coordinator::Aim;
using protocol::Stage;

namespace {

// Of a hundred downs.
constexpr std::uint64_t kPurges = 20;
// Who has nothing else to do reads one time in so many; and takes an `up` no further than
// somewhere.
constexpr std::uint64_t kLooks = 10;
constexpr std::uint64_t kStops = 10;
// A pause ends at one look in so many.
constexpr std::uint64_t kResumes = 4;

/// Returns the suggested value of --lose-after, occasionally mistyped.
std::optional<std::int64_t> loss_as_typed(std::optional<std::int64_t> loss, Chance& chance) {
  if (!loss || !chance.one_in(4)) return loss;
  return *loss + 1 + static_cast<std::int64_t>(chance.below(30));
}

}  // namespace

void Operator::begin() {
  run(Aim::Up);
  watch();
}

bool Operator::is_through() const {
  const Weather& weather = setting_.weather;
  return !setting_.storms() && !takes_down_ && downs_done_ >= weather.downs_at_the_end &&
         !coordinator_.runs() && coordinator_.ended() && coordinator_.aim() == Aim::Up &&
         began_ >= weather.heals;
}

void Operator::watch() {
  setting_.queue.after(setting_.chance.between(500ms, 6s), [this] {
    if (eyes_.burdened()) look_at_screen();
    if (eyes_.burdened() && !coordinator_.runs()) eyes_.give_disks();
    if (night_.lasts(eyes_.burdened())) {
      // The service starts no machine: the power is back some time.
      if (!setting_.storms()) eyes_.switch_on();
    } else if (!coordinator_.runs()) {
      turn();
    }
    watch();
  });
}

void Operator::look_at_screen() {
  if (!coordinator_.runs() && !coordinator_.ended()) return;
  const coordinator::View view = coordinator_.runs() ? coordinator_.view() : *coordinator_.ended();
  if (view.failed) eyes_.clear_away(NodeId(view.failed_node), view.failed->reason);
  for (const coordinator::NodeView& node : view.nodes) {
    eyes_.clear_away(node.name, node.why.reason);
  }
}

void Operator::turn() {
  const Weather& weather = setting_.weather;
  // What was said to be off may be switched on again.
  if (!setting_.vouched.empty()) {
    setting_.vouched.clear();
    eyes_.switch_on();
  }
  if (replaces_ || ended_) return end_replaced();
  // Maintenance ends some time; nothing else goes on before that.
  const bool resumes = !setting_.storms() || setting_.chance.one_in(kResumes);
  if (auto nodes = paused(); !nodes.empty() && resumes) {
    began_ = setting_.queue.now();
    return coordinator_.run({.aim = Aim::Up, .resume = std::move(nodes)});
  }
  if (takes_down_ && coordinator_.ended() && !ended_well()) eyes_.switch_on();
  if (takes_down_ && ended_well()) {
    // Some make up their minds about the data only then.
    if (!coordinator_.wiped() && setting_.strikes(Fault::DataWiped)) {
      if (setting_.chance.percent(50)) return run(Aim::Down, true);
      lose_newest_rows();
    }
    takes_down_ = false;
    if (rescues_) rescued_ = "by down and up";
    if (began_ >= weather.heals && !std::exchange(rescues_, false)) ++downs_done_;
    // A machine may end while all of it rests.
    const bool ends = setting_.storms() && weather.rate(Fault::MachineReplaced) > 0;
    return ends && setting_.chance.percent(50) ? replace() : run(Aim::Up);
  }
  // Machines that are gone, and nobody serves: most go on without them.
  if (!setting_.gone.empty() && !eyes_.serves() && setting_.chance.percent(70)) return recover();
  // Nor does a command see anybody serve where only those do that are cut off.
  const bool sees_none = coordinator_.ended() && !coordinator_.ended()->serves;
  if (!eyes_.cut_off().empty() && sees_none && setting_.chance.percent(50)) return recover();
  if (setting_.storms()) {
    if (setting_.is_early() && ended_well()) return;
    if (coordinator_.aim() != Aim::Watch && setting_.strikes(Fault::LeftToService))
      return night_.begin();
    // Some change their minds in the middle.
    if (takes_down_ && setting_.chance.one_in(4)) takes_down_ = false;
    const std::uint64_t replaced = weather.rate(Fault::MachineReplaced);
    const bool may_end = eyes_.serves() || setting_.chance.one_in(4);
    if (replaced > 0 && may_end && setting_.chance.one_in(replaced)) return replace();
    if (setting_.strikes(Fault::TakenDown)) takes_down_ = true;
    if (takes_down_)
      return run(Aim::Down, setting_.chance.percent(75) && setting_.strikes(Fault::DataWiped));
    if (setting_.strikes(Fault::NodePaused)) return pause();
    const bool outage = !eyes_.serves() && setting_.weather.rate(Fault::RecoveryAsked) > 0;
    if (setting_.strikes(Fault::RecoveryAsked) || (outage && setting_.chance.percent(50))) {
      return recover();
    }
    if (setting_.chance.one_in(kLooks)) return coordinator_.run({.aim = Aim::Look});
    if (!ended_well() || setting_.chance.one_in(8)) run(Aim::Up);
    return;
  }
  const bool refused = coordinator_.ended() && coordinator_.ended()->failed &&
                       coordinator_.ended()->failed->code == Code::Refused;
  if (refused) do_as_told(*coordinator_.ended());
  if (std::exchange(recovers_, false) && !takes_down_) return recover();
  // What `up` cannot mend by itself: the words say that nothing moves, and a person looks.
  if (!takes_down_ && coordinator_.ended() && !ended_well() && eyes_.stranded()) {
    if (setting_.chance.percent(50)) return recover();
    takes_down_ = true;
    rescues_ = true;
  }
  // A machine whose agent the ledger does not know gets it by `up`, and hears of the `down` then.
  const bool in_vain = takes_down_ && coordinator_.ended() && !ended_well();
  if (in_vain && setting_.chance.one_in(4)) return run(Aim::Up);
  if (!takes_down_ && (ended_well() || refused) && began_ >= weather.heals) {
    takes_down_ = downs_done_ < weather.downs_at_the_end;
  }
  if (!takes_down_) wipes_ = false;
  run(takes_down_ ? Aim::Down : Aim::Up, wipes_);
}

void Operator::do_as_told(const coordinator::View& ended) {
  const NodeId node(ended.failed_node);
  switch (ended.failed->reason) {
    case Reason::ExcludedNodeAhead:
    case Reason::HistoriesDiverged:
    case Reason::DataAheadOfCluster:
      eyes_.set_aside(node);
      break;
    case Reason::UnknownData:
      if (coordinator_.ledger_is_right()) eyes_.set_unused_aside(node);
      eyes_.set_another_aside(node);
      break;
    case Reason::DataUuidMismatch:
    case Reason::MemberUuidMismatch:
    case Reason::DataWithoutGaleraState:
    case Reason::BootstrapRefused:
      eyes_.set_another_aside(node);
      break;
    case Reason::MemberBlocksDockerRestart:
      eyes_.kill_frozen(node);
      eyes_.shut_down(node);
      break;
    case Reason::BelowHighWaterMark:
      lose_after_ = loss_as_typed(ended.lose_after, setting_.chance);
      break;
    case Reason::NoNodeHasData:
    case Reason::OnlyExcludedNodeHasData:
      // Repeat a wipe that was interrupted, or that missed a node excluded by a recovery.
      if (wiped_) takes_down_ = wipes_ = rescues_ = true;
      break;
    case Reason::RecoveryRequired:
      recovers_ = true;
      break;
    case Reason::SwarmConflict:
      takes_down_ = rescues_ = true;
      break;
    case Reason::BtrfsUnsupported:
      coordinator_.use_xfs();
      break;
    default:
      break;
  }
}

void Operator::run(Aim aim, bool wipes) {
  began_ = setting_.queue.now();
  wiped_ = wiped_ || wipes;
  coordinator::Request request{.aim = aim,
                               .purge = aim == Aim::Down && setting_.chance.percent(kPurges),
                               .wipe_data = wipes};
  if (aim == Aim::Up) request.lose_after = std::exchange(lose_after_, std::nullopt);
  if (aim == Aim::Up && setting_.storms() && setting_.chance.one_in(kStops)) {
    constexpr std::array kStages{Stage::Prepared, Stage::Quorate, Stage::Swarmed, Stage::Networked};
    request.until = kStages[setting_.chance.below(kStages.size())];
  }
  coordinator_.run(request);
}

/// The data folder of who was stopped last is taken away: that loss has to be named.
void Operator::lose_newest_rows() {
  const NodeId last(coordinator_.ledger().get(coordinator::fact::kLastMember));
  if (last.empty() || !coordinator_.ledger_is_right()) return;
  wiped_ = true;
  eyes_.set_aside(last);
}

void Operator::pause() {
  began_ = setting_.queue.now();
  const auto& nodes = coordinator_.config().nodes;
  const NodeId node = nodes[setting_.chance.below(nodes.size())].name;
  coordinator_.run({.aim = Aim::Pause, .pause = {node}});
}

/// Some leave out what has no power, and say that it has none; some name what runs, and what is
/// only silent.  Where a provider knows better anybody may vouch for it.
void Operator::recover() {
  began_ = setting_.queue.now();
  coordinator::Request request{.aim = Aim::Recover};
  const std::set<NodeId>& cut_off = eyes_.cut_off();
  if (setting_.chance.percent(30)) std::ranges::for_each(cut_off, eyes_.switch_off);
  if (!setting_.gone.empty() || !cut_off.empty() || setting_.chance.percent(50)) {
    request.missing = request.surely_off = eyes_.off();
    if (!cut_off.empty() || setting_.chance.percent(30)) add_silent(request.missing);
    if (!coordinator_.own_hosts()) request.surely_off = request.missing;
    if (setting_.chance.percent(25)) request.surely_off.clear();
  }
  if (coordinator_.own_hosts()) {
    setting_.vouched.insert(request.surely_off.begin(), request.surely_off.end());
  }
  const auto& nodes = coordinator_.config().nodes;
  const NodeId other = nodes[setting_.chance.below(nodes.size())].name;
  const bool named = std::ranges::find(request.missing, other) != request.missing.end();
  if (!named && setting_.chance.percent(10)) request.missing.push_back(other);
  if (coordinator_.ended() && !ended_well()) {
    request.lose_after = loss_as_typed(coordinator_.ended()->lose_after, setting_.chance);
  }
  if (eyes_.stranded()) rescued_ = "by recover";
  coordinator_.run(request);
}

/// As the last command saw them.
void Operator::add_silent(std::vector<NodeId>& nodes) const {
  if (!coordinator_.ended()) return;
  for (const coordinator::NodeView& node : coordinator_.ended()->nodes) {
    const bool named = std::ranges::find(nodes, node.name) != nodes.end();
    if (node.beside == coordinator::Beside::Lost && !named) nodes.push_back(node.name);
  }
}

/// Most are exchanged because they are broken.
void Operator::replace() {
  const auto& nodes = coordinator_.config().nodes;
  const auto off = eyes_.off();
  replaces_ = !off.empty() && setting_.chance.percent(60)
                  ? off[setting_.chance.below(off.size())]
                  : nodes[setting_.chance.below(nodes.size())].name;
  coordinator_.run({.aim = Aim::Look});
}

void Operator::end_replaced() {
  if (replaces_) {
    const NodeId node = *std::exchange(replaces_, std::nullopt);
    const auto& seen = coordinator_.ended();
    const auto off = eyes_.off();
    const bool apart = std::ranges::find(off, node) != off.end();
    // By the ledger that is there now, too: the command looks and ends under one lock.
    const bool looked =
        coordinator_.aim() == Aim::Look && seen && !seen->failed && coordinator_.ledger_is_right();
    // Whoever took part leaves in order first, and where it cannot any more the command looks
    // again.
    const bool takes_part = looked && std::ranges::any_of(seen->nodes, [&](const auto& one) {
                              return one.name == node && coordinator::takes_part(one);
                            });
    // Nobody here ends a host of a person's own.
    const bool can_end = apart || !coordinator_.own_hosts();
    if (looked && can_end && !(takes_part && apart) && may_end(*seen, node, apart) &&
        eyes_.spared(node)) {
      eyes_.end_machine(node);
      ++setting_.tally.faults[std::string(name(Fault::MachineReplaced))];
      ended_ = node;
    }
  }
  // No command goes on before that is written.
  if (ended_ && !coordinator_.forget(*ended_)) return;
  // Some want one node less for a while.
  const bool less = setting_.weather.rate(Fault::NodeTakenOut) > 0 && setting_.chance.percent(50);
  if (less && ended_) coordinator_.take_out(*ended_);
  ended_.reset();
  run(Aim::Up);
}

/// Where its disk is gone, what was on it alone may be given up, as the words say.
bool Operator::may_end(const coordinator::View& seen, const NodeId& node, bool apart) {
  const auto held = coordinator::held_back(seen, node, apart);
  if (!held || !apart) return !held;
  const std::optional<std::int64_t> loss = held->lose_after;
  if (!loss || coordinator::held_back(seen, node, apart, loss)) return false;
  lose_after_ = loss;
  return true;
}

std::vector<NodeId> Operator::paused() const {
  std::vector<NodeId> nodes;
  for (const coordinator::NodeConfig& node : coordinator_.config().nodes) {
    if (coordinator_.ledger().has(coordinator::fact::kPausedSince.of(node.name))) {
      nodes.push_back(node.name);
    }
  }
  return nodes;
}

bool Operator::ended_well() const {
  return coordinator_.ended() && !coordinator_.ended()->failed;
}

}  // namespace skep::sim
