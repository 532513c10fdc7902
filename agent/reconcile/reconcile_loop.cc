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

/// The lower bound for Wait::recheck_after.
constexpr Duration kMinRecheckInterval{100};
/// The number of passes that may make changes without becoming ready before backoff applies.
/// Without it, a container that exits right after its start would be restarted in a tight loop.
constexpr std::uint32_t kMaxImmediateRetries = 3;
/// An unchanged report is repeated at this interval to refresh its age.
constexpr Duration kReportRepeatInterval{10'000};

using protocol::ReconcilerState;
using protocol::Stage;

/// The retry interval for a withheld change. An arriving permit triggers a pass at once.
constexpr Duration kPermitRecheckInterval{5'000};
/// The first probe of the member takes at most one SQL timeout.
constexpr Duration kFirstProbeRecheckInterval{500};
/// The reconcilers whose containers depend on with_applied_settings().
constexpr std::array<std::string_view, 2> kContainerReconcilers{protocol::reconciler::kConsul,
                                                                protocol::reconciler::kNetwork};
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

void ReconcileLoop::Slot::set_status(Reason new_reason, std::string_view text,
                                     Explanation details) {
  reason = new_reason;
  message = truncated(text, kMaxReportTextBytes);
  explanation = {.cause = truncated(details.cause, kMaxReportTextBytes),
                 .evidence = truncated_lines(std::move(details.evidence)),
                 .fix = truncated_lines(std::move(details.fix))};
}

void ReconcileLoop::Slot::invalidate(Tick now) {
  due = now;
  was_ready = false;
  outdated = true;
  reported_at.reset();  // Report the next result even if it is unchanged.
}

ReconcileLoop::ReconcileLoop(Registry registry, Random& random)
    : registry_(std::move(registry)), random_(random) {}

void ReconcileLoop::set_context(const Context& context,
                                const std::optional<std::set<std::string>>& affected, Tick now) {
  const bool direction_changed = has_context_ && context.spec.down != context_.spec.down;
  context_ = context;
  context_.serving = serving_;
  stale_ = true;
  has_context_ = true;
  if (runner_ && !abandon_ &&
      (direction_changed || !affected || affected->contains(slots_[active_index_].name))) {
    abandon_ = true;
    if (!in_flight_) runner_.reset();
  }
  if (direction_changed) slots_.clear();
  if (!runner_) build_reconcilers(now);
  for (Slot& slot : slots_) {
    const bool needs_pass = !affected || affected->contains(slot.name) || !slot.due;
    if (needs_pass) slot.invalidate(now);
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
  // The Docker reconciler may be ready and not due for several minutes.
  if (hung) trigger(protocol::reconciler::kEngine, now);
}

void ReconcileLoop::set_docker_restart(const std::optional<DockerRestart>& restart, Tick now) {
  if (context_.docker_restart == restart) return;
  context_.docker_restart = restart;
  stale_ = true;
  trigger(protocol::reconciler::kEngine, now);
}

void ReconcileLoop::set_permit(Tick permit_until, Serving serving, Tick now) {
  const bool unblocked = (permit_until > now && permit_until_ <= now) ||
                         (serving == Serving::No && serving_ != Serving::No);
  permit_until_ = permit_until;
  // The next start needs valid certificates, even if their repair has been withheld so far.
  if (serving == Serving::No && serving_ != serving)
    trigger(protocol::reconciler::kCertificates, now);
  serving_ = serving;
  if (context_.permitted != (permit_until > now) || context_.serving != serving) {
    context_.serving = serving;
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
  if (slot->backoff.attempts() > kMaxImmediateRetries ||
      slot->unsettled_passes > kMaxImmediateRetries) {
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
      // Rebuild the reconcilers only when a pass is due. The context changes far more often.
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
  CHECK(in_flight_, "result without an effect in flight");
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
  // These reconcilers pull images that the current member does not need, so it goes first. It may
  // have died, be isolated and have to stop soon, or have a new view to report. A view that was
  // never reported cannot be restored after an outage.
  const bool prefetching = active_index_ < slots_.size() &&
                           (slots_[active_index_].name == protocol::reconciler::kSettings ||
                            slots_[active_index_].name == protocol::reconciler::kManagerImage);
  const bool serves = serving_ == Serving::Yes && !context_.spec.galera.stopped;
  // Unless the Galera reconciler is due, the pull would only be restarted and canceled again.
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
    if (blocker == nullptr && slot.blocks()) blocker = &slot;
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
    incomplete = slot.blocks();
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
    return entry.stuck &&
           std::ranges::find(kContainerReconcilers, entry.name) != kContainerReconcilers.end();
  });
}

std::string ReconcileLoop::describe() const {
  if (!has_context_) return "waiting for a spec";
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
  if (slot.independent) return blocker->stage <= Stage::Prepared;
  // A partition that isolates the member also makes Consul and the swarm wait. The member must be
  // stopped regardless (agent/clients/last_view.h).
  const bool starting = serving_ == Serving::Starting || serving_ == Serving::Frozen;
  const bool exempt = starting && slot.name == protocol::reconciler::kGalera;
  if (!exempt || context_.spec.down) return true;
  // A change that waits for the member must not block the only reconciler that can stop it.
  return blocker->stage < Stage::Quorate && blocker->reason != Reason::HeldForStartingMember;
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
    if (blocker == nullptr && slot.blocks()) blocker = &slot;
  }
  return nullptr;
}

void ReconcileLoop::build_reconcilers(Tick now) {
  CHECK(!runner_, "cannot rebuild the reconcilers during a pass");
  stale_ = false;
  reconcilers_ = registry_(context_);
  const auto same_name = [](const Slot& entry, const auto& reconciler) {
    return entry.name == reconciler->name();
  };
  if (std::ranges::equal(slots_, reconcilers_, same_name)) return;
  std::vector<Slot> fresh;
  fresh.reserve(reconcilers_.size());
  for (const auto& reconciler : reconcilers_) {
    Slot* known = find(reconciler->name());
    Slot slot = known == nullptr ? Slot{.due = now} : std::move(*known);
    slot.name = reconciler->name();
    slot.stage = reconciler->stage();
    slot.independent = reconciler->is_independent();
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
  slot.set_status(Reason::None, "checking");
  slot.changes.clear();
  slot.observations = 0;
  slot.elapsed = Duration(0);
  queue_report(slot, now);
}

/// Ends the pass and returns true if its next change is disruptive and not allowed now.
bool ReconcileLoop::withhold_for_permit(Tick now) {
  if (!runner_->is_disruptive()) return false;
  // The coordinator stops nodes one at a time, so an order to stop implies a permit.
  if (context_.spec.down || context_.spec.galera.stopped) return false;
  if (serving_ == Serving::No || now < permit_until_) return false;
  if (serving_ == Serving::Unknown) {
    runner_->withhold(Reason::AwaitingFirstProbe,
                      "waiting for the first MariaDB probe; pending change: " + runner_->describe(),
                      kFirstProbeRecheckInterval);
  } else if (serving_ == Serving::Starting) {
    runner_->withhold(
        Reason::HeldForStartingMember,
        "waiting for MariaDB to finish joining; pending change: " + runner_->describe(),
        kPermitRecheckInterval);
  } else if (serving_ == Serving::Frozen) {
    // The Galera reconciler would report this, but it is blocked behind the current one.
    runner_->withhold(Reason::HeldForFrozenMember,
                      "the MariaDB container is paused (run `docker unpause " +
                          database::container_name(context_.spec) +
                          "` on the node); pending change: " + runner_->describe(),
                      kPermitRecheckInterval);
  } else {
    // A crash or hang is not drift.
    if (slots_[active_index_].was_ready && !runner_->restores_service())
      drift_ = runner_->describe();
    runner_->withhold(Reason::PermitRequired, "waiting for a permit to " + runner_->describe(),
                      kPermitRecheckInterval);
  }
  return true;
}

/// Ends the pass and returns true if it would change a node that the operator has paused.
bool ReconcileLoop::withhold_for_pause() {
  if (!context_.spec.paused || context_.spec.down || !runner_->modifies_node()) return false;
  runner_->withhold(Reason::HeldForPausedNode,
                    "the node is paused; pending change: " + runner_->describe(), kResyncInterval);
  return true;
}

/// Ends the pass and returns true if it would undo a manual change under `drift: report`. Whatever
/// crashed is still restarted.
bool ReconcileLoop::withhold_for_drift() {
  const Slot& slot = slots_[active_index_];
  if (!context_.spec.report_drift || context_.spec.down || !slot.was_ready) return false;
  if (!runner_->is_changing() || runner_->restores_service()) return false;
  if (slot.stage > Stage::Prepared && !runner_->is_disruptive()) return false;
  drift_ = runner_->describe();
  runner_->withhold(Reason::DriftNotRepaired,
                    "manual change not repaired (drift: report); pending change: " + drift_,
                    kResyncInterval);
  return true;
}

void ReconcileLoop::report_change(Tick now) {
  if (!runner_->is_changing() || change_reported_) return;
  change_reported_ = true;
  if (Slot* affected = find(runner_->affects()); affected != nullptr && !affected->outdated) {
    affected->invalidate(now);
    if (!is_behind_gate(*affected)) reports_.push_back(make_report(*affected, now));
  }
  Slot& slot = slots_[active_index_];
  if (slot.failure_tolerated) return;  // The failure stays in the report until a retry succeeds.
  slot.state = ReconcilerState::Working;
  slot.set_status(Reason::None, runner_->describe());
  slot.changes = runner_->changes();
  slot.observations = runner_->observations();
  slot.elapsed = now - pass_started_;
  queue_report(slot, now);
  log::info("change_started", {{"reconciler", slot.name}, {"change", slot.message}});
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
  slot.outdated = false;
  slot.drift = truncated(drift_, kMaxReportTextBytes);
  if (runner_->timed_out()) ++slot.timeouts;
  slot.failure_tolerated = runner_->failed_tolerably();
  runner_.reset();
  if (!result || !std::holds_alternative<Wait>(*result)) slot.wait_reason = Reason::None;

  const Reconciler& reconciler = *reconcilers_[active_index_];
  if (!result && !slot.failure_tolerated) {
    record_failure(slot, result.error(), now);
  } else if (const auto* waiting = result ? std::get_if<Wait>(&*result) : nullptr) {
    record_wait(slot, *waiting, now);
  } else {
    if (!slot.ready || !slot.changes.empty()) {
      log::info("reconciler_ready", {{"reconciler", slot.name}, {"ms", slot.elapsed.count()}});
    }
    slot.state = ReconcilerState::Ready;
    slot.set_status(Reason::None, slot.changes.empty() ? "up to date" : slot.changes.back());
    if (!result) {
      const Error& warning = result.error();
      slot.set_status(warning.reason, warning.message, warning.explanation);
    }
    slot.ready = true;
    if (result) slot.was_ready = true;  // The retry of a failed change is not a repair of drift.
    slot.backoff.reset();
    slot.unsettled_passes = 0;
    slot.timeouts = 0;
    const auto interval = result ? reconciler.poll_interval() : reconciler.retry_interval();
    slot.due = now + (slot.triggered ? Duration(0) : interval.value_or(kResyncInterval));
  }
  // Stopping the member successfully does not show that it can start.
  const bool succeeded = slot.state == ReconcilerState::Ready && !context_.spec.galera.stopped;
  const bool exhausted = slot.unsettled_passes > kMaxImmediateRetries ||
                         slot.backoff.attempts() > kMaxImmediateRetries ||
                         slot.state == ReconcilerState::Refused;
  slot.stuck = !succeeded && (slot.stuck || exhausted);
  const bool same =
      before == std::tie(slot.state, slot.reason, slot.message, slot.explanation, slot.findings);
  if (same && slot.changes.empty() && slot.reported_at &&
      now - *slot.reported_at < kReportRepeatInterval)
    return;
  queue_report(slot, now);
}

void ReconcileLoop::record_failure(Slot& slot, const Error& error, Tick now) {
  slot.ready = false;
  std::string message = error.message;
  if (error.code == Code::Refused) {
    slot.state = ReconcilerState::Refused;
    slot.due.reset();
    log::error("reconciler_refused", {{"reconciler", slot.name},
                                      {"reason", to_string(error.reason)},
                                      {"message", one_line(error)}});
  } else {
    slot.state = ReconcilerState::Failed;
    const Duration pause = slot.backoff.next(random_);
    slot.due = now + pause;
    message += " (attempt " + std::to_string(slot.backoff.attempts()) + ", retrying in " +
               format_seconds(pause) + ")";
    log::warn("reconciler_failed", {{"reconciler", slot.name},
                                    {"reason", to_string(error.reason)},
                                    {"message", one_line(message, error.explanation)}});
  }
  slot.set_status(error.reason, message, error.explanation);
}

void ReconcileLoop::record_wait(Slot& slot, const Wait& wait, Tick now) {
  slot.state = ReconcilerState::Waiting;
  slot.set_status(wait.reason, wait.message, wait.explanation);
  if (withheld_ && !slot.drift.empty() && context_.spec.report_drift) {
    // The reconciler stays ready: the only difference is drift that the operator tolerates.
    slot.state = ReconcilerState::Ready;
    slot.ready = true;  // An observation may have failed since it was last ready.
    slot.due = now + (slot.triggered ? Duration(0) : kResyncInterval);
    return;
  }
  // A withheld change does not lower the node's stage.
  if (withheld_) {
    // If the member is serving, its prerequisites work, even if this agent process has not verified
    // them yet. A hung Docker is the exception: nothing else can be observed, so report that.
    const bool hung = context_.docker_hung && slot.name == protocol::reconciler::kEngine;
    slot.ready = !hung && (slot.ready || serving_ == Serving::Yes);
  } else {
    slot.ready = slot.ready && wait.harmless;
    if (slot.ready) {
      slot.state = ReconcilerState::Ready;
      slot.reason = Reason::None;
      slot.outdated = true;
    }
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
    slot.message += " (still not ready after " + std::to_string(slot.unsettled_passes) +
                    " attempts, retrying in " + format_seconds(pause) + ")";
  }
  slot.due = now + pause;
}

void ReconcileLoop::queue_report(Slot& slot, Tick now) {
  slot.reported_at = now;
  reports_.push_back(make_report(slot, now));
}

protocol::Report ReconcileLoop::make_report(const Slot& slot, Tick now) const {
  // The Docker reconciler's report completes a teardown. Its result for an earlier teardown must
  // not count for one that also removes data or packages.
  const protocol::NodeSpec& spec = context_.spec;
  const bool removes_more = spec.down && (spec.wipe_data || spec.purge || spec.rebuild != 0) &&
                            slot.name == protocol::reconciler::kEngine;
  const bool obsolete = removes_more && slot.state == ReconcilerState::Ready && !slot.was_ready;
  return {.generation = obsolete ? 0 : generation_,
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
          .join_tokens = slot.secrets,
          .outdated = slot.outdated};
}

}  // namespace skep::agent
