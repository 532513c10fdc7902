// The part of ReconcileLoop that handles one pass: it withholds the changes that are not allowed
// now, records the outcome and reports it.

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/limits.h"
#include "agent/reconcile/reconcile_loop.h"
#include "common/log.h"
#include "common/reasons/agent.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

/// The lower bound for Wait::recheck_after.
constexpr Duration kMinRecheckInterval{100};
/// An unchanged report is repeated at this interval to refresh its age.
constexpr Duration kReportRepeatInterval{10'000};
/// The retry interval for a withheld change. An arriving permit triggers a pass at once.
constexpr Duration kPermitRecheckInterval{5'000};
/// The first probe of the member takes at most one SQL timeout.
constexpr Duration kFirstProbeRecheckInterval{500};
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

void ReconcileLoop::Slot::set_status(ReasonCode new_reason, std::string_view text,
                                     Explanation details) {
  reason = new_reason;
  message = truncated(text, kMaxReportTextBytes);
  explanation = {.cause = truncated(details.cause, kMaxReportTextBytes),
                 .evidence = truncated_lines(std::move(details.evidence)),
                 .fix = truncated_lines(std::move(details.fix))};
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
