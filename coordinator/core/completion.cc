#include "coordinator/core/completion.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/time.h"
#include "coordinator/core/limits.h"
#include "coordinator/core/node_progress.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// A recovery that was asked for waits so long for nodes that were not named as missing.
constexpr Duration kRecoverListen{30'000};
/// A pause is told to agents that speak; they dial within a few seconds.
constexpr Duration kPausePatience{15'000};
/// Seeds of one run that came to nothing, before a person looks.
constexpr std::size_t kSeedsMost = 3;

RunOutcome failed_run(Error error, NodeId node = {}) {
  return {.error = std::move(error), .node = std::move(node)};
}

/// Of those that were begun after the first so many intents.
std::vector<Intent> seeds_that_failed(const Record& record, std::size_t before) {
  std::vector<Intent> failed;
  for (const Intent& one : std::span(record.intents).subspan(before)) {
    if (one.kind() == IntentKind::Bootstrap && one.state == IntentState::Failed)
      failed.push_back(one);
  }
  return failed;
}

/// A reader has nothing more to wait for here.
bool looked_at(const Record& record, const NodeState& node) {
  if (node.phase == Phase::Absent || node.phase == Phase::Refused) return true;
  if (!record.has(fact::kAgentKey.of(node.name))) return node.phase != Phase::Unknown;
  if (node.phase != Phase::Speaking || !node.hello || node.samples == 0) return false;
  return node.samples >= 2 || node.health->good_samples >= kGoodSamples;
}

/// A `down` that was broken off goes on first, and only those keep it from its end whom a recovery
/// leaves out.
bool down_waits_for_left_out(const Situation& situation) {
  if (!takes_down(situation)) return false;
  const std::vector<NodeId>& missing = situation.request.missing;
  bool waits = false;
  for (const NodeState& node : situation.fleet.nodes) {
    if (nothing_there(situation.record, node.name) || layers_off(node)) continue;
    const bool named = std::ranges::find(missing, node.name) != missing.end();
    if (!named || node.phase == Phase::Speaking) return false;
    waits = true;
  }
  return waits;
}

}  // namespace

std::optional<RunOutcome> CompletionChecker::check() {
  switch (run_.request().aim) {
    case Aim::Look:
      return check_observe();
    case Aim::Recover:
      return check_recover();
    case Aim::Up:
      return check_up();
    case Aim::Down:
      return check_down();
    case Aim::Pause:
      return check_pause();
    case Aim::Watch:
      break;
  }
  return std::nullopt;
}

std::optional<RunOutcome> CompletionChecker::check_observe() const {
  if (run_.request().watch) return std::nullopt;
  const Duration patience =
      run_.request().patience.count() > 0 ? run_.request().patience : kLookPatience;
  const bool all = std::ranges::all_of(
      run_.fleet().nodes, [&](const NodeState& node) { return looked_at(run_.record(), node); });
  if (all || run_.now().tick - run_.began().tick >= patience) return RunOutcome{};
  return std::nullopt;
}

std::optional<RunOutcome> CompletionChecker::check_up() const {
  if (auto outcome = check_unlisted_nodes()) return outcome;
  if (auto error = run_.listening() ? alarm(run_.situation()) : std::nullopt) {
    return failed_run(std::move(*error));
  }
  const auto lost_seeds = seeds_that_failed(run_.record(), intents_before_);
  if (lost_seeds.size() >= kSeedsMost) {
    return failed_run({Code::TimedOut,
                       "the seed came to nothing " + std::to_string(lost_seeds.size()) +
                           " times: " + lost_seeds.back().outcome.message,
                       Reason::BootstrapFailed},
                      lost_seeds.back().node);
  }
  if (auto error = outage(run_.situation())) return failed_run(std::move(*error));
  return check_nodes();
}

std::optional<RunOutcome> CompletionChecker::check_nodes() const {
  bool all_done = true;
  // Of several reasons the one that a person must act on is the one to tell; then that of a node
  // itself, before those who wait for it.
  const auto rank = [](const Outlook& one) {
    return std::pair(one.error.code != Code::Refused, one.gated_at != Tick{});
  };
  std::optional<Outlook> worst;
  NodeId who;
  // Whoever waits for nodes that are left out or rest here waits for nothing that moves.
  bool still = true;
  std::optional<Error> gated;
  NodeId who_waits;
  for (const NodeState& node : run_.fleet().nodes) {
    if (std::ranges::find(run_.request().missing, node.name) != run_.request().missing.end())
      continue;
    const bool resumed =
        std::ranges::find(run_.request().resume, node.name) != run_.request().resume.end();
    if (paused(run_.record(), node.name) && !resumed) continue;
    // A `down` that was broken off waits for others.
    if (takes_down(run_.situation()) && layers_off(node)) {
      all_done = false;
      continue;
    }
    const Outlook one = outlook(run_.situation(), node);
    if (one.course == Course::Moves) return std::nullopt;
    // It would hold its permit for minutes after this command.
    if (one.course == Course::Done && taken_back(run_.record(), node.name)) return std::nullopt;
    all_done = all_done && one.course == Course::Done;
    if (one.course == Course::Stuck && (!worst || rank(one) < rank(*worst))) {
      worst = one;
      // Every node is held by what lies on one of them: nobody is to clear the wrong one.
      who = one.about.empty() ? node.name : one.about;
    }
    if (one.course != Course::Gated) continue;
    still = still && run_.now().tick - one.gated_at > kStillness;
    gated = one.error;
    who_waits = node.name;
  }
  if (all_done) return RunOutcome{};
  std::optional<Error> error;
  if (worst) error = std::move(worst->error);
  if (!error && gated && still) {
    error = gated;
    who = who_waits;
  }
  if (!error) return std::nullopt;
  const std::string rests = who_is_paused(run_.situation());
  if (error->code == Code::TimedOut && !rests.empty()) {
    error->message += "; it may wait for who is paused: `skep resume " + rests + "`";
  }
  return RunOutcome{std::move(error), who, worst ? worst->lose_after : std::nullopt};
}

std::optional<RunOutcome> CompletionChecker::check_recover() {
  const Intent* open = recovery(run_.record());
  const bool is_it = open != nullptr && without(*open) == run_.request().missing;
  recovery_started_ = recovery_started_ || is_it || recovered(run_.situation());
  if (down_waits_for_left_out(run_.situation()) &&
      run_.now().tick - run_.began().tick >= kRecoverListen) {
    const Gate gate = may_recover(run_.situation());
    return failed_run(refusal(gate.reason, gate.words));
  }
  if (recovery_started_) return check_up();
  const Gate gate = may_recover(run_.situation());
  // A machine on its way gets the time that it would get from `up`.
  const bool on_its_way = std::ranges::any_of(run_.fleet().nodes, [&](const NodeState& node) {
    const bool climbs = node.phase == Phase::Booting || node.phase == Phase::Reachable;
    const bool named =
        std::ranges::find(run_.request().missing, node.name) != run_.request().missing.end();
    return !named && climbs && !stuck(node, run_.now().tick);
  });
  const bool listens = on_its_way || run_.now().tick - run_.began().tick < kRecoverListen;
  if (gate.open || (!gate.refused && listens)) return std::nullopt;
  Error error = gate.error();
  if (!gate.refused) {
    error.message += "; nothing was changed.  What is gone for good can be left out: `" +
                     recover_without(run_.config().provider, "NODE") + "`";
  }
  return failed_run(std::move(error));
}

/// Nothing is taken off under a YAML that lacks a node of the ledger.
std::optional<RunOutcome> CompletionChecker::check_unlisted_nodes() const {
  if (!takes_down(run_.situation())) return std::nullopt;
  const std::string names = not_in_the_yaml(run_.situation());
  if (names.empty()) return std::nullopt;
  return failed_run({Code::Refused,
                     "the ledger knows " + names + ", which " + run_.config().path +
                         " does not name: its layers would stay. Nothing was changed. Is a name "
                         "there misspelled? A node that was taken "
                         "out of it on purpose must stand there once more for this `down`",
                     Reason::NodeNotInConfig});
}

/// Each of the named ones has said that it rests.
std::optional<RunOutcome> CompletionChecker::check_pause() const {
  if (std::string words = pause_refused(run_.situation()); !words.empty()) {
    return failed_run(refusal(Reason::ClusterStopped, std::move(words)));
  }
  std::string silent;
  for (const NodeState& node : run_.fleet().nodes) {
    const bool named =
        std::ranges::find(run_.request().pause, node.name) != run_.request().pause.end();
    const bool rests = node.sent && node.sent->paused && node.heard_goal >= node.assign.goal;
    if (named && !rests) silent += (silent.empty() ? "" : ", ") + node.name.value;
  }
  if (silent.empty()) return RunOutcome{};
  if (run_.now().tick - run_.began().tick < kPausePatience) return std::nullopt;
  return failed_run(
      {Code::Unavailable,
       silent + " did not hear of it yet. It is in the ledger: `skep pause` again, `skep up` or "
                "the service tells it as soon as its agent speaks",
       Reason::NodeUnreachable});
}

std::optional<RunOutcome> CompletionChecker::check_down() {
  if (auto outcome = check_unlisted_nodes()) return outcome;
  if (std::string words = held_by_pause(run_.situation(), "a `down`");
      !words.empty() && !down_begun(run_.record())) {
    return failed_run(refusal(Reason::NodePaused, std::move(words)));
  }
  const bool ever_up = std::ranges::any_of(run_.fleet().nodes, [&](const NodeState& node) {
    return !nothing_there(run_.record(), node.name);
  });
  // Where no agent was ever installed there is nothing to take off, and nobody to listen for.
  if (!run_.listening() && !ever_up) {
    if (!down_done(run_.record())) run_.save(Put{{{fact::kDown, DownState::Done}}});
  }
  if (!takes_down(run_.situation())) return RunOutcome{};
  if (order_of_stop(run_.situation(), run_.began().tick).step == StopStep::Listen)
    return std::nullopt;
  std::optional<Error> error;
  NodeId who;
  std::string silent;
  for (const NodeState& node : run_.fleet().nodes) {
    if (nothing_there(run_.record(), node.name) || layers_off(node)) continue;
    const bool speaks = node.phase == Phase::Speaking;
    const Outlook one = speaks ? outlook(run_.situation(), node) : Outlook{};
    // What stands in the way on one node may have gone by the time when all others are through.
    if (speaks && one.course != Course::Stuck) return std::nullopt;
    if (!error) who = node.name;
    if (!speaks && !node.refused) {
      silent += (silent.empty() ? "" : ", ") + node.name.value;
    } else if (!error) {
      error = speaks ? one.error : *node.refused;
    }
  }
  if (!silent.empty() && !error) {
    error = {Code::Unavailable,
             silent + " did not hear of it: " +
                 "the layers there stay as they are until the same command reaches them",
             Reason::NodeUnreachable};
  }
  // Otherwise all is off, and the next event writes that down.
  if (!error) return std::nullopt;
  return failed_run(std::move(*error), who);
}

}  // namespace skep::coordinator
