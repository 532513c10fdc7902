#include <algorithm>
#include <utility>

#include "agent/core/core_state.h"
#include "agent/core/fencing.h"
#include "agent/health/limits.h"
#include "common/log.h"
#include "common/reasons/agent.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"

namespace skep::agent {

using protocol::Assign;

/// The state is written before the spec, so a spec without a state shows that the state was lost.
void Core::State::load_state(const std::optional<std::string>& file,
                             const protocol::NodeSpec* stored) {
  auto decoded = file ? protocol::decode_state(*file) : protocol::PersistentState{};
  const bool is_lost = decoded ? !file : decoded.error().code == Code::Corrupt;
  if (is_lost && stored != nullptr) {
    log::warn("state_rebuilt", {{"message", decoded ? "it is missing" : decoded.error().message}});
    persistent_state = rebuild_state(*stored);
    std::vector<Effect> writes;
    if (file) writes.emplace_back(ReplaceFile{settings.state_path + ".aside", *file, 0600});
    writes.emplace_back(
        ReplaceFile{settings.state_path, protocol::encode_state(persistent_state), 0600});
    position_store_in_flight = true;
    execute(std::move(writes), ForStore{StoreKind::HighWaterMark});
  } else if (decoded) {
    persistent_state = *std::move(decoded);
  } else {
    state_error = std::move(decoded).error().within(settings.state_path);
    log::error("state_unreadable", {{"message", state_error->message}});
  }
}

void Core::State::on_assign(const MessageReceived& received, const Assign& assign, Now now) {
  if (state_error)
    return refuse(received.sequence, Reason::AgentStateUnreadable, state_error->message);
  auto next = accept_assign(persistent_state, settings.node, assign);
  if (!next) return refuse(received.sequence, next.error().reason, next.error().message);
  // Only an accepted spec stops the Hellos. A refused one may come from another coordinator.
  hellos_sent = kMaxHellos;
  // Revoking a permit takes effect at once, even if the spec cannot be stored.
  if (!assign.permit) permit.update(std::nullopt, now.tick);
  const bool known = spec && *spec == assign.spec && *next == persistent_state;
  pending_assign = PendingAssign{
      .assign = assign, .sequence = received.sequence, .persistent_state = *std::move(next)};
  if (known) return activate_spec(now);
  // Write the state before the spec. After a crash between the two, the promised epoch prevents a
  // bootstrap from the old spec.
  execute(ReplaceFile{.path = settings.state_path,
                      .text = protocol::encode_state(pending_assign->persistent_state),
                      .mode = 0600},
          ForStore{StoreKind::State});
}

void Core::State::on_stored(StoreKind kind, const EffectResult& result, Now now) {
  if (kind == StoreKind::AppliedSpec) {
    // Retry a failed removal, or the agent would return to the old settings after a restart.
    if (!result && !applied_spec) removal_retry_due = now.tick + kHeartbeatInterval;
    return;
  }
  if (kind == StoreKind::HighWaterMark) {
    position_store_in_flight = false;
    return;
  }
  if (!result) {
    refuse(pending_assign->sequence, Reason::SpecNotStored,
           "cannot store the spec: " + result.error().message);
    pending_assign.reset();
  } else if (kind == StoreKind::State) {
    // The promise is now durable, even if storing the spec fails. Keep a seqno that was observed
    // during the write, unless the spec changes the cluster UUID or resets the high-water mark.
    if (pending_assign->persistent_state.state_uuid == persistent_state.state_uuid &&
        pending_assign->persistent_state.seqno_reset_epoch == persistent_state.seqno_reset_epoch) {
      pending_assign->persistent_state.highest_seqno =
          std::max(pending_assign->persistent_state.highest_seqno, persistent_state.highest_seqno);
    }
    persistent_state = pending_assign->persistent_state;
    loop.set_persistent_state(persistent_state);
    execute(ReplaceFile{.path = settings.spec_path,
                        .text = protocol::encode(pending_assign->assign.spec),
                        .mode = 0600},
            ForStore{StoreKind::Spec});
    return;
  } else {
    activate_spec(now);
  }
  if (!queued_assign) return;
  const MessageReceived received = *std::exchange(queued_assign, std::nullopt);
  on_assign(received, std::get<Assign>(received.message), now);
}

void Core::State::activate_spec(Now now) {
  Assign assign = std::move(pending_assign->assign);
  pending_assign.reset();
  const bool first = !std::exchange(assigned, true);
  spec_is_current = connected && !queued_assign;
  generation = assign.generation;
  loop.set_generation(generation);
  permit.update(assign.permit, now.tick);
  std::optional<std::set<std::string>> reconcilers;
  if (spec) reconcilers = affected_reconcilers(*spec, assign.spec);
  // A bootstrap waits for the first spec since the agent started.
  if (first && reconcilers)
    reconcilers->insert({protocol::reconciler::kPosition, protocol::reconciler::kGalera});
  const bool changed =
      first || !spec || !reconcilers || !reconcilers->empty() || *spec != assign.spec;
  spec = std::move(assign.spec);
  // Pending settings are checked again with every spec.
  const bool settings_pending =
      applied_spec && with_applied_settings(*spec, *applied_spec) != *spec;
  if (reconcilers && settings_pending) reconcilers->insert(protocol::reconciler::kSettings);
  if (changed) update_context(reconcilers, now);
  // If the containers keep failing with the applied settings, the settings reconciler is never
  // reached. The new settings may be the operator's fix, so apply them without a permit.
  if (assign.reconcile_now && settings_pending && loop.is_stuck()) {
    remove_applied_spec();
    discard_applied_spec(now);
  }
  if (assign.reconcile_now) {
    loop.trigger_all(now.tick);
    precondition_monitor.probe_now();
  }
  if (changed) {
    log::info("spec_accepted", {{"generation", persistent_state.generation},
                                {"target_stage", protocol::to_string(spec->target_stage)}});
  }
  if (!connected) return;
  flush_reports(now.tick);
  send_all_reports(now.tick);
}

void Core::State::update_context(const std::optional<std::set<std::string>>& affected, Now now) {
  Context current = context();
  loop.set_context(current, affected, now.tick);
  router.set_spec(*spec, now.tick);
  registrar.set_spec(*spec, now.tick);
  follower.set_spec(*spec);
  site_keeper.set_spec(*spec);
  enforced_spec = current.effective_spec();
  precondition_monitor.set_spec(enforced_spec);
  task_runner.set_context(current, hello.boot_id);
  monitor.set_context(std::move(current));
}

/// Switches all reconcilers to the images and settings of the current spec.
void Core::State::discard_applied_spec(Now now) {
  auto reconcilers = affected_reconcilers(context().effective_spec(), *spec);
  if (reconcilers)
    reconcilers->insert({protocol::reconciler::kImages, protocol::reconciler::kSettings});
  applied_spec.reset();
  update_context(reconcilers, now);
}

}  // namespace skep::agent
