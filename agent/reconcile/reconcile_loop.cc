#include "agent/reconcile/reconcile_loop.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/limits.h"
#include "common/check.h"
#include "common/log.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::agent {
namespace {

/// A room that waits is not looked at more often than this, whatever it asks for.
constexpr Duration kMinRecheckInterval{100};
/// Passes that changed something without an end in proof, before a room waits
/// longer from one to the next: a container that dies right after its start
/// would otherwise be started without a pause.
constexpr std::uint32_t kMaxImmediateRetries = 3;
/// A state and words that stay the same are said again so often, with their new age.
constexpr Duration kReportRepeatInterval{10'000};

using protocol::ReconcilerState;
using protocol::Stage;

/// How soon a room whose change was withheld asks again; a permit that comes wakes it at once.
constexpr Duration kPermitRecheckInterval{5'000};
/// The member's first look is at most one SQL deadline away.
constexpr Duration kFirstProbeRecheckInterval{500};
/// Whose containers are made from images and settings (as_made).
constexpr std::array<std::string_view, 3> kContainerReconcilers{
    protocol::reconciler::kConsul, protocol::reconciler::kNetwork, protocol::reconciler::kGalera};
/// Lines of evidence or of a fix in one report. A host with many disks has a line for each.
constexpr std::size_t kMaxExplanationLines = 16;

std::vector<std::string> truncated_lines(std::vector<std::string> lines) {
  if (lines.size() > kMaxExplanationLines) lines.resize(kMaxExplanationLines);
  for (std::string& line : lines) line = truncated(line, kMaxReportTextBytes);
  return lines;
}

std::string format_seconds(Duration duration) {
  const auto tenths = (duration.count() + 50) / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}

}  // namespace

void ReconcileLoop::Slot::set_status(Reason new_reason, std::string_view text, Explanation details) {
  reason = new_reason;
  message = truncated(text, kMaxReportTextBytes);
  explanation = {.cause = truncated(details.cause, kMaxReportTextBytes),
                 .evidence = truncated_lines(std::move(details.evidence)),
                 .fix = truncated_lines(std::move(details.fix))};
}

ReconcileLoop::ReconcileLoop(Registry registry, Random& random)
    : registry_(std::move(registry)), random_(random) {}

void ReconcileLoop::set_context(const Context& context, const std::optional<std::set<std::string>>& affected,
                Tick now) {
  const bool direction_changed = has_context_ && context.spec.down != context_.spec.down;
  context_ = context;
  stale_ = true;
  has_context_ = true;
  if (runner_ && !abandon_ && (direction_changed || !affected || affected->contains(slots_[active_index_].name))) {
    abandon_ = true;
    if (!in_flight_) runner_.reset();
  }
  if (direction_changed) slots_.clear();
  if (!runner_) build_reconcilers(now);
  for (Slot& slot : slots_) {
    const bool needs_pass = !affected || affected->contains(slot.name) || !slot.due;
    if (!needs_pass) continue;
    slot.due = now;
    slot.was_ready = false;
    slot.reported_at.reset();  // what comes of it is told also where it is as it was
  }
}

void ReconcileLoop::set_persistent_state(const protocol::PersistentState& state) {
  context_.persistent_state = state;
  stale_ = true;
}

void ReconcileLoop::set_docker_hung(bool hung, Tick now) {
  if (context_.docker_hung == hung) return;
  context_.docker_hung = hung;
  stale_ = true;
  // It may have stood for long, and be looked at in minutes only.
  if (hung) trigger(protocol::reconciler::kEngine, now);
}

void ReconcileLoop::set_permit(Tick permit_until, Serving serving, Tick now) {
  const bool unblocked = (permit_until > now && permit_until_ <= now) ||
                      (serving == Serving::No && serving_ != Serving::No);
  permit_until_ = permit_until;
  serving_ = serving;
  if (context_.permitted != (permit_until > now)) {
    context_.permitted = permit_until > now;
    stale_ = true;
  }
  if (!unblocked) return;
  for (Slot& slot : slots_) {
    if (slot.reason == Reason::PermitRequired) slot.due = now;
  }
}

void ReconcileLoop::trigger(std::string_view reconciler, Tick now) {
  Slot* slot = find(reconciler);
  if (slot == nullptr || !slot->due) return;
  if (slot->backoff.attempts() > kMaxImmediateRetries || slot->unsettled_passes > kMaxImmediateRetries) {
    return;
  }
  slot->triggered = true;
  if (active_slot() != slot) slot->due = now;
}

void ReconcileLoop::trigger_all(Tick now) {
  for (Slot& slot : slots_) {
    slot.due = now;
    slot.backoff.reset();
    slot.unsettled_passes = 0;
    slot.reported_at.reset();
  }
  if (Slot* working = active_slot()) working->triggered = true;
}

std::vector<Effect> ReconcileLoop::next(Tick now) {
  if (!has_context_ || in_flight_) return {};
  while (true) {
    if (!runner_) {
      // Rooms are made for a pass alone: what the agent keeps changes far more often.
      if (next_due(now) == nullptr) return {};
      if (stale_) build_reconcilers(now);
      Slot* slot = next_due(now);
      if (slot == nullptr) return {};
      start_pass(*slot, now);
    }
    if (withhold_for_pause() || withhold_for_drift() || withhold_for_permit(now)) withheld_ = true;
    if (auto effects = runner_->next_batch(); !effects.empty()) {
      report_change(now);
      in_flight_ = true;
      return effects;
    }
    finish_pass(now);
  }
}

void ReconcileLoop::on_results(std::vector<EffectResult> results, Tick now) {
  CHECK(in_flight_, "an answer without an effect");
  in_flight_ = false;
  change_reported_ = false;
  if (abandon_) {
    abandon_ = false;
    runner_.reset();
    if (stale_) build_reconcilers(now);
    return;
  }
  for (EffectResult& result : results) runner_->on_result(std::move(result));
  if (runner_->outcome()) finish_pass(now);
}

void ReconcileLoop::on_progress(const std::string& line, Tick now) {
  if (!runner_ || abandon_ || !runner_->is_changing()) return;
  Slot& slot = slots_[active_index_];
  if (slot.reported_at && now - *slot.reported_at < kProgressInterval) return;
  slot.message = truncated(runner_->describe() + ": " + line, kMaxReportTextBytes);
  slot.elapsed = now - pass_started_;
  queue_report(slot, now);
}

bool ReconcileLoop::abandon_pull_if_blocking(Tick now) {
  // The last room pulls for later; what runs here was made from other images, and comes first: a
  // member that died, one that is parted from its group and has to end soon, or one that has a new
  // view to tell, without which that would not form again.
  const bool prefetching =
      active_index_ < slots_.size() && slots_[active_index_].name == protocol::reconciler::kSettings;
  const bool serves = serving_ == Serving::Yes && !context_.spec.galera.stopped;
  // Else that pull would be next again, and be dropped again.
  const Slot* member = find(protocol::reconciler::kGalera);
  const bool member_due = member != nullptr && member->due && *member->due <= now;
  const bool member_blocked = member_due && (!serves || member->triggered);
  if (!context_.spec.down && !(prefetching && member_blocked)) return false;
  abandon_ = true;
  return true;
}

std::optional<Tick> ReconcileLoop::due() const {
  if (!has_context_ || in_flight_) return std::nullopt;
  if (runner_) return Tick{};
  std::optional<Tick> soonest;
  const Slot* blocker = nullptr;
  for (const Slot& slot : slots_) {
    if (is_behind_gate(slot)) break;
    if (is_blocked(slot, blocker)) continue;
    if (slot.due && (!soonest || *slot.due < *soonest)) soonest = slot.due;
    if (blocker == nullptr && !slot.ready) blocker = &slot;
  }
  return soonest;
}

std::vector<protocol::Report> ReconcileLoop::take_reports() {
  return std::exchange(reports_, {});
}

std::vector<protocol::Report> ReconcileLoop::all_reports(Tick now) const {
  std::vector<protocol::Report> all;
  all.reserve(slots_.size());
  for (const Slot& slot : slots_) {
    if (!is_behind_gate(slot)) all.push_back(make_report(slot, now));
  }
  return all;
}

Stage ReconcileLoop::stage() const {
  if (!has_context_ || context_.spec.down) return Stage::Enrolled;
  Stage completed = Stage::Enrolled;
  Stage current = Stage::Enrolled;
  bool incomplete = false;
  for (const Slot& slot : slots_) {
    if (slot.stage != current) {
      completed = current;
      current = slot.stage;
    }
    incomplete = !slot.ready;
    if (incomplete) break;
  }
  if (!incomplete) completed = current;
  const auto& galera = context_.spec.galera;
  if (!galera.run || galera.stopped) completed = std::min(completed, Stage::Networked);
  return std::min(completed, std::max(context_.spec.target_stage, Stage::Enrolled));
}

bool ReconcileLoop::is_converged(Tick now) const {
  const auto is_ready = [](const Slot& entry) { return entry.state == ReconcilerState::Ready; };
  return context_.spec.target_stage >= Stage::Serving && due() > now && stage() == Stage::Serving &&
         std::ranges::all_of(slots_, is_ready);
}

bool ReconcileLoop::is_stuck() const {
  return std::ranges::any_of(slots_, [](const Slot& entry) {
    return entry.stuck && std::ranges::find(kContainerReconcilers, entry.name) != kContainerReconcilers.end();
  });
}

std::string ReconcileLoop::describe() const {
  if (!has_context_) return "waits for a goal";
  constexpr std::size_t kTypicalLength = 128;
  std::string all;
  all.reserve(kTypicalLength);
  all += protocol::to_string(stage());
  for (const Slot& slot : slots_) {
    if (is_behind_gate(slot)) break;
    if (slot.ready) continue;
    all.append("; ").append(slot.name).append(": ").append(slot.message);
    return all;
  }
  if (!context_.spec.wait_message.empty()) all.append("; ").append(context_.spec.wait_message);
  return all;
}

std::vector<std::string> ReconcileLoop::drift() const {
  std::vector<std::string> all;
  for (const Slot& slot : slots_) {
    if (!slot.drift.empty()) all.push_back(slot.name + ": " + slot.drift);
  }
  return all;
}

Duration ReconcileLoop::clock_offset() const {
  for (const Slot& slot : slots_) {
    if (slot.findings.time.offset) return *slot.findings.time.offset;
  }
  return Duration(0);
}

bool ReconcileLoop::is_behind_gate(const Slot& slot) const {
  return !context_.spec.down && slot.stage > context_.spec.target_stage;
}

bool ReconcileLoop::is_blocked(const Slot& slot, const Slot* blocker) const {
  if (blocker == nullptr) return false;
  // What parts a member from its group parts Consul and the swarm, too: it has to end by itself
  // while these wait (rooms/galera/last_view.h).
  const bool starting = serving_ == Serving::Starting || serving_ == Serving::Frozen;
  const bool exempt = starting && slot.name == protocol::reconciler::kGalera;
  return !exempt || blocker->stage < Stage::Quorate || context_.spec.down;
}

ReconcileLoop::Slot* ReconcileLoop::find(std::string_view name) {
  const auto found = std::find_if(slots_.begin(), slots_.end(),
                                  [&](const Slot& entry) { return entry.name == name; });
  return found == slots_.end() ? nullptr : &*found;
}

ReconcileLoop::Slot* ReconcileLoop::active_slot() {
  return runner_ && !abandon_ ? &slots_[active_index_] : nullptr;
}

ReconcileLoop::Slot* ReconcileLoop::next_due(Tick now) {
  const Slot* blocker = nullptr;
  for (Slot& slot : slots_) {
    if (is_behind_gate(slot)) return nullptr;
    if (is_blocked(slot, blocker)) continue;
    if (slot.due && *slot.due <= now) return &slot;
    if (blocker == nullptr && !slot.ready) blocker = &slot;
  }
  return nullptr;
}

void ReconcileLoop::build_reconcilers(Tick now) {
  CHECK(!runner_, "rooms are made between two passes");
  stale_ = false;
  reconcilers_ = registry_(context_);
  const auto same_name = [](const Slot& entry, const auto& reconciler) { return entry.name == reconciler->name(); };
  if (std::ranges::equal(slots_, reconcilers_, same_name)) return;
  std::vector<Slot> fresh;
  fresh.reserve(reconcilers_.size());
  for (const auto& reconciler : reconcilers_) {
    Slot* known = find(reconciler->name());
    Slot slot = known == nullptr ? Slot{.due = now} : std::move(*known);
    slot.name = reconciler->name();
    slot.stage = reconciler->stage();
    fresh.push_back(std::move(slot));
  }
  slots_ = std::move(fresh);
}

void ReconcileLoop::start_pass(Slot& slot, Tick now) {
  active_index_ = static_cast<std::size_t>(&slot - slots_.data());
  pass_started_ = now;
  change_reported_ = false;
  withheld_ = false;
  drift_.clear();
  slot.triggered = false;
  runner_.emplace(*reconcilers_[active_index_], WaitHistory{.reason = slot.wait_reason,
                                       .progress = slot.wait_progress,
                                       .elapsed = now - slot.waiting_since,
                                       .timeouts = slot.timeouts});
  if (slot.state != ReconcilerState::Pending && slot.state != ReconcilerState::Failed) return;
  slot.state = ReconcilerState::Working;
  slot.set_status(Reason::None, "look");
  slot.changes.clear();
  slot.observations = 0;
  slot.elapsed = Duration(0);
  queue_report(slot, now);
}

/// True when the pass has just been ended because its next change wants a permit.
bool ReconcileLoop::withhold_for_permit(Tick now) {
  if (!runner_->is_disruptive()) return false;
  // `down` stops one node after another: its order is the leave.
  if (context_.spec.down || context_.spec.galera.stopped) return false;
  if (serving_ == Serving::No || now < permit_until_) return false;
  if (serving_ == Serving::Unknown) {
    runner_->withhold(Reason::AwaitingFirstProbe,
                      "waits for the first look at the member, before: " + runner_->describe(),
                      kFirstProbeRecheckInterval);
  } else if (serving_ == Serving::Starting) {
    runner_->withhold(Reason::HeldForStartingMember,
                      "waits for the member, which is on its way, before: " + runner_->describe(),
                      kPermitRecheckInterval);
  } else if (serving_ == Serving::Frozen) {
    // Its own room, which would say so, waits for this one.
    runner_->withhold(Reason::HeldForFrozenMember,
                      "waits for the member, which is frozen (`docker unpause " +
                          database::container_name(context_.spec) +
                          "` there), before: " + runner_->describe(),
                      kPermitRecheckInterval);
  } else {
    // What died or hangs nobody changed by hand.
    if (slots_[active_index_].was_ready && !runner_->restores_service()) drift_ = runner_->describe();
    runner_->withhold(Reason::PermitRequired, "needs a permit: " + runner_->describe(), kPermitRecheckInterval);
  }
  return true;
}

/// True when the pass has just been ended because a person works on this node.
bool ReconcileLoop::withhold_for_pause() {
  if (!context_.spec.paused || context_.spec.down || !runner_->modifies_node()) return false;
  runner_->withhold(Reason::HeldForPausedNode, "paused; would: " + runner_->describe(), kResyncInterval);
  return true;
}

/// True when the pass has just been ended because what it would change was changed by hand, and
/// that is only to be reported.  What died is started again all the same: nobody asked for that.
bool ReconcileLoop::withhold_for_drift() {
  const Slot& slot = slots_[active_index_];
  if (!context_.spec.report_drift || context_.spec.down || !slot.was_ready) return false;
  if (!runner_->is_changing() || runner_->restores_service()) return false;
  if (slot.stage > Stage::Prepared && !runner_->is_disruptive()) return false;
  drift_ = runner_->describe();
  runner_->withhold(Reason::DriftNotRepaired, "changed by hand, and left so: " + drift_, kResyncInterval);
  return true;
}

void ReconcileLoop::report_change(Tick now) {
  if (!runner_->is_changing() || change_reported_) return;
  change_reported_ = true;
  Slot& slot = slots_[active_index_];
  slot.state = ReconcilerState::Working;
  slot.set_status(Reason::None, runner_->describe());
  slot.changes = runner_->changes();
  slot.observations = runner_->observations();
  slot.elapsed = now - pass_started_;
  queue_report(slot, now);
  log::info("change_begun", {{"room", slot.name}, {"change", slot.message}});
}

void ReconcileLoop::finish_pass(Tick now) {
  Slot& slot = slots_[active_index_];
  const auto result = *runner_->outcome();
  const auto before = std::tuple(slot.state, slot.reason, std::move(slot.message),
                                 std::move(slot.explanation), std::move(slot.findings));
  slot.changes = runner_->changes();
  slot.observations = runner_->observations();
  slot.findings = runner_->findings();
  slot.secrets = runner_->secrets();
  slot.elapsed = now - pass_started_;
  slot.observed_at = now;
  slot.drift = truncated(drift_, kMaxReportTextBytes);
  if (runner_->timed_out()) ++slot.timeouts;
  runner_.reset();
  if (!result || !std::holds_alternative<Wait>(*result)) slot.wait_reason = Reason::None;

  if (!result) {
    record_failure(slot, result.error(), now);
  } else if (const auto* waiting = std::get_if<Wait>(&*result)) {
    record_wait(slot, *waiting, now);
  } else {
    if (!slot.ready || !slot.changes.empty()) {
      log::info("room_proved", {{"room", slot.name}, {"ms", slot.elapsed.count()}});
    }
    slot.state = ReconcilerState::Ready;
    slot.set_status(Reason::None,
                      slot.changes.empty() ? "as wanted" : slot.changes.back());
    slot.ready = true;
    slot.was_ready = true;
    slot.backoff.reset();
    slot.unsettled_passes = 0;
    slot.timeouts = 0;
    slot.due = now + (slot.triggered ? Duration(0) : kResyncInterval);
  }
  // A member that is to be stopped proves nothing of how it starts.
  const bool succeeded = slot.state == ReconcilerState::Ready && !context_.spec.galera.stopped;
  const bool exhausted = slot.unsettled_passes > kMaxImmediateRetries ||
                     slot.backoff.attempts() > kMaxImmediateRetries ||
                     slot.state == ReconcilerState::Refused;
  slot.stuck = !succeeded && (slot.stuck || exhausted);
  const bool same = before == std::tie(slot.state, slot.reason, slot.message,
                                       slot.explanation, slot.findings);
  if (same && slot.changes.empty() && slot.reported_at && now - *slot.reported_at < kReportRepeatInterval)
    return;
  queue_report(slot, now);
}

void ReconcileLoop::record_failure(Slot& slot, const Error& error, Tick now) {
  slot.ready = false;
  std::string message = error.message;
  if (error.code == Code::Refused) {
    slot.state = ReconcilerState::Refused;
    slot.due.reset();
    log::error(
        "room_refused",
        {{"room", slot.name}, {"reason", to_string(error.reason)}, {"words", one_line(error)}});
  } else {
    slot.state = ReconcilerState::Failed;
    const Duration pause = slot.backoff.next(random_);
    slot.due = now + pause;
    message += " (try " + std::to_string(slot.backoff.attempts()) + ", again in " +
               format_seconds(pause) + ")";
    log::warn("room_failed", {{"room", slot.name},
                              {"reason", to_string(error.reason)},
                              {"words", one_line(message, error.explanation)}});
  }
  slot.set_status(error.reason, message, error.explanation);
}

void ReconcileLoop::record_wait(Slot& slot, const Wait& wait, Tick now) {
  slot.state = ReconcilerState::Waiting;
  slot.set_status(wait.reason, wait.message, wait.explanation);
  if (withheld_ && !slot.drift.empty() && context_.spec.report_drift) {
    // It stands as it was proved, but for what a person changed and knows of.
    slot.state = ReconcilerState::Ready;
    slot.ready = true;  // a look between the two may have failed
    slot.due = now + (slot.triggered ? Duration(0) : kResyncInterval);
    return;
  }
  // A change that waits for leave is drift in what was proved; the node stands as it stood.
  if (withheld_) {
    // What a member serves on stands, also where this agent has not seen it so yet.  On an engine
    // that hangs nothing else can be looked at, and its room is the one to name.
    const bool hung = context_.docker_hung && slot.name == protocol::reconciler::kEngine;
    slot.ready = !hung && (slot.ready || serving_ == Serving::Yes);
  } else {
    slot.ready = false;
    if (slot.wait_reason != wait.reason || slot.wait_progress != wait.progress ||
        !slot.changes.empty()) {
      slot.wait_reason = wait.reason;
      slot.wait_progress = wait.progress;
      slot.waiting_since = now;
    }
  }
  if (!slot.changes.empty()) ++slot.unsettled_passes;
  Duration pause = slot.triggered ? Duration(0) : std::max(wait.recheck_after, kMinRecheckInterval);
  if (!slot.changes.empty() && slot.unsettled_passes > kMaxImmediateRetries) {
    pause = std::max(pause, slot.backoff.next(random_));
    slot.state = ReconcilerState::Failed;
    slot.message += " (changed " + std::to_string(slot.unsettled_passes) +
                      " times without coming to stand, again in " + format_seconds(pause) + ")";
  }
  slot.due = now + pause;
}

void ReconcileLoop::queue_report(Slot& slot, Tick now) {
  slot.reported_at = now;
  reports_.push_back(make_report(slot, now));
}

protocol::Report ReconcileLoop::make_report(const Slot& slot, Tick now) const {
  // The last room ends a `down`: what it proved for a former one says nothing of data or packages
  // that are to go now.
  const protocol::NodeSpec& spec = context_.spec;
  const bool removes_more =
      spec.down && (spec.wipe_data || spec.purge) && slot.name == protocol::reconciler::kEngine;
  const bool outdated = removes_more && slot.state == ReconcilerState::Ready && !slot.was_ready;
  return {.generation = outdated ? 0 : generation_,
          .reconciler = ReconcilerName(slot.name),
          .stage = slot.stage,
          .state = slot.state,
          .message = slot.message,
          .reason = slot.reason,
          .explanation = slot.explanation,
          .changes = slot.changes,
          .observations = slot.observations,
          .elapsed = slot.elapsed,
          .age = slot.observed_at == Tick{} ? Duration(0) : now - slot.observed_at,
          .findings = slot.findings,
          .join_tokens = slot.secrets};
}

}  // namespace skep::agent
