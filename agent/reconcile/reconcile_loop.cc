#include "agent/reconcile/reconcile_loop.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "agent/effects/limits.h"
#include "common/check.h"
#include "common/reasons/agent.h"
#include "common/reasons/galera.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::agent {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

/// The reconcilers whose containers depend on with_applied_settings().
constexpr std::array<std::string_view, 2> kContainerReconcilers{protocol::reconciler::kConsul,
                                                                protocol::reconciler::kNetwork};

}  // namespace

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

void ReconcileLoop::set_others_serve(bool serve) {
  if (std::exchange(context_.others_serve, serve) != serve) stale_ = true;
}

void ReconcileLoop::set_member_hang(MemberHang hang, Tick now) {
  if (std::exchange(context_.member_hang, hang) == hang) return;
  stale_ = true;
  if (hang != MemberHang::None) trigger(protocol::reconciler::kGalera, now);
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
    if (slot.blocks() && (blocker == nullptr || is_optional(*blocker))) blocker = &slot;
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
  if (is_optional(*blocker)) {
    if (slot.stage < Stage::Serving) return false;
    // Only Consul shows whether it is safe to restore a cluster, but joining one always is.
    if (slot.name == protocol::reconciler::kGalera && context_.others_serve) return false;
  }
  // A resync waits for the stop, and is the fix for data without a recoverable position.
  if (blocker->reason == Reason::PositionRecoveryFailed && context_.spec.galera.stopped)
    return slot.name != protocol::reconciler::kGalera;
  // A partition that isolates the member also makes Consul and the swarm wait. The member must be
  // stopped regardless (agent/clients/last_view.h).
  const bool starting = serving_ == Serving::Starting || serving_ == Serving::Frozen;
  const bool exempt = starting && slot.name == protocol::reconciler::kGalera;
  if (!exempt || context_.spec.down) return true;
  // A change that waits for the member must not block the only reconciler that can stop it.
  return blocker->stage < Stage::Quorate && blocker->reason != Reason::HeldForStartingMember;
}

bool ReconcileLoop::is_optional(const Slot& blocker) const {
  const protocol::NodeSpec& spec = context_.spec;
  return blocker.name == protocol::reconciler::kConsul && !spec.down && spec.galera.run &&
         !spec.galera.state_uuid.empty() && spec.swarm.kind == protocol::SwarmKind::Native;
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
    if (slot.blocks() && (blocker == nullptr || is_optional(*blocker))) blocker = &slot;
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

}  // namespace skep::agent
