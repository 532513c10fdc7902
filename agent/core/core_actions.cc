#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "agent/core/core_state.h"
#include "agent/health/limits.h"
#include "common/log.h"
#include "common/time.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"

namespace skep::agent {
namespace {

/// Hello and the first health sample are repeated soon, because the router may have dropped them.
constexpr Duration kFirstHelloRetryDelay{500};
/// A joining member reports often, because the next joiner is waiting for it to finish.
constexpr Duration kJoiningHealthInterval{200};
/// Limits the writes of the high-water mark, each of which costs an fsync.
constexpr Duration kPositionStoreInterval{10'000};

}  // namespace

bool HealthDigest::is_equivalent(const HealthDigest& other) const {
  const auto key = [](const HealthDigest& digest) {
    const protocol::GaleraSample& sample = digest.member;
    return std::tie(sample.container_running, sample.answered, sample.ready, sample.size,
                    sample.arbitrators, sample.state, sample.cluster_status, sample.state_uuid,
                    sample.fault, sample.phase, digest.engine_fault, digest.drift_count,
                    digest.has_two_good_samples, digest.task, digest.routing, digest.site);
  };
  return key(*this) == key(other);
}

void Core::State::advance(Now now) {
  if (spec) {
    run_failover(now.tick);
    run_router(now.tick);
    if (auto effect = registrar.next(now.tick)) execute(*std::move(effect), ForRegistrar{});
    const bool docker_hung = hang_detector.is_hung(now.tick);
    loop.set_permit(permit.expiry(), monitor.serving(now.tick, docker_hung), now.tick);
    loop.set_docker_hung(docker_hung, now.tick);
    loop.set_others_serve(std::ranges::any_of(router.status().members, [&](const auto& member) {
      return member.node != spec->node && (member.usability == protocol::Usability::Usable ||
                                           member.usability == protocol::Usability::Desynced);
    }));
    loop.set_member_hang(member_hang(now.tick), now.tick);
    run_checks(now.tick);
    cancel_blocking_pull(now.tick);
    if (!pending_assign) run_task(now.tick);
    if (may_reconcile()) run_reconcile_loop(now);
    store_applied_spec(now.tick);
    status_dirty = status_dirty || loop.has_reports();
    if (status_dirty) monitor.set_stage(loop.stage());
    for (auto& [id, effect] : monitor.start_probes(now.tick))
      execute(std::move(effect), ForProbe{id});
    if (monitor.take_started()) {
      actions.emplace_back(FollowLog{monitor.container()});
      loop.trigger(protocol::reconciler::kGalera, now.tick);
    }
    if (monitor.take_pass_request()) loop.trigger(protocol::reconciler::kGalera, now.tick);
    store_high_water_mark(now);
  }
  flush_reports(now.tick);
  if (connected) send_health(now);
  if (!status_dirty) return;
  std::string message = state_error ? state_error->message : loop.describe();
  if (message == service_status) return;
  service_status = std::move(message);
  actions.emplace_back(NotifyReady{service_status});
}

/// Deadlocked members leave the cluster one at a time, because Galera may miss one of two
/// simultaneous departures, which would cost the quorum. The member that is ahead never leaves.
MemberHang Core::State::member_hang(Tick now) const {
  if (monitor.has_stalled_transfer(now)) return MemberHang::Transfer;
  const bool must_leave =
      monitor.has_deadlocked_appliers() && router.observer().is_furthest_behind(*spec);
  return must_leave ? MemberHang::Appliers : MemberHang::None;
}

void Core::State::run_router(Tick now) {
  const routing::LocalMember local{.stopped = monitor.serving(now, false) == Serving::No,
                                   .synced = !spec->is_arbitrator() && monitor.good_samples() > 0,
                                   .highest_seqno = persistent_state.highest_seqno,
                                   .spec_is_current = spec_is_current,
                                   .catalog = catalog_scanner.checksums(),
                                   .site_is_closed = site_keeper.is_closed()};
  const bool proxy_was_up = router.status().proxy_up;
  for (auto& [id, effect] : router.advance(local, now)) execute(std::move(effect), std::move(id));
  // A proxy that hangs causes no container event.
  if (proxy_was_up && !router.status().proxy_up) loop.trigger(protocol::reconciler::kProxy, now);
  if (connected && last_digest && last_digest->routing != router.status()) status_dirty = true;
}

void Core::State::run_task(Tick now) {
  const bool was_blocking = task_runner.blocks_reconcilers();
  auto effect = task_runner.next(
      {.member_running = monitor.member_running(), .reconciling = loop.is_in_pass()}, now);
  if (effect) execute(*std::move(effect), ForTask{});
  if (was_blocking && !task_runner.blocks_reconcilers()) loop.trigger_all(now);
}

/// Nothing is reconciled while a new spec is being stored. A bootstrap of the old epoch could
/// otherwise start after the node has promised a newer one.
bool Core::State::may_reconcile() const {
  return !pending_assign && (!task_runner.blocks_reconcilers() || loop.is_in_pass());
}

void Core::State::run_reconcile_loop(Now now) {
  auto effects = loop.next(now.tick);
  if (effects.empty()) return;
  const auto* call = std::get_if<CallDocker>(&effects.front());
  const bool starts_container =
      call != nullptr && call->method == "POST" && call->path.ends_with("/start");
  const auto* removed = std::get_if<RemoveFile>(&effects.front());
  const bool removes_applied_spec = removed != nullptr && removed->path == kAppliedSpecPath;
  const bool pulls_image = call != nullptr && call->idle_timeout > Duration(0);
  execute(std::move(effects), ForReconciler{.starts_container = starts_container,
                                            .removes_applied_spec = removes_applied_spec,
                                            .pulls_image = pulls_image});
}

void Core::State::cancel_blocking_pull(Tick now) {
  for (auto& [id, entry] : in_flight) {
    auto* reconciler = std::get_if<ForReconciler>(&entry.purpose);
    if (reconciler == nullptr || !reconciler->pulls_image || !loop.abandon_pull_if_blocking(now))
      continue;
    reconciler->pulls_image = false;
    actions.emplace_back(CancelEffects{id});
  }
}

void Core::State::remove_applied_spec() {
  execute(RemoveFile{.path = std::string(kAppliedSpecPath)}, ForStore{StoreKind::AppliedSpec});
}

/// Saves the current spec as the applied spec once the node has converged. If the write fails, it
/// is repeated after the next agent restart.
void Core::State::store_applied_spec(Tick now) {
  if (removal_retry_due && now >= *removal_retry_due) {
    removal_retry_due.reset();
    if (!applied_spec) remove_applied_spec();
  }
  const bool known = applied_spec && applied_spec->swarm.cluster == spec->swarm.cluster;
  if (known || pending_assign || !loop.is_converged(now)) return;
  applied_spec = spec;
  applied_spec->live_import.reset();  // This file would keep the source's password for years.
  applied_spec->backup.seed_repository.reset();
  execute(ReplaceFile{.path = std::string(kAppliedSpecPath),
                      .text = protocol::encode(*applied_spec),
                      .mode = 0600},
          ForStore{StoreKind::AppliedSpec});
}

void Core::State::store_high_water_mark(Now now) {
  if (monitor.position() <= persistent_state.highest_seqno) return;
  if (pending_assign || position_store_in_flight || now.tick < position_store_due) return;
  persistent_state.highest_seqno = monitor.position();
  loop.set_persistent_state(persistent_state);
  position_store_due = now.tick + kPositionStoreInterval;
  position_store_in_flight = true;
  execute(ReplaceFile{.path = settings.state_path,
                      .text = protocol::encode_state(persistent_state),
                      .mode = 0600},
          ForStore{StoreKind::HighWaterMark});
}

void Core::State::send_health(Now now) {
  const bool retry_due = hello_retry_pending && now.tick >= hello_retry_due;
  if (!status_dirty && now.tick < health_due && !retry_due) return;
  HealthDigest digest{.member = monitor.member(now.tick),
                      .engine_fault = monitor.engine_fault(),
                      .drift_count = loop.drift().size(),
                      .has_two_good_samples = monitor.good_samples() > 1,
                      .task = reported_task(),
                      .routing = router.status()};
  auto site = site_keeper.status(now.tick);
  if (site) {
    digest.site.emplace(site->role, site->writable);
    site->sequences = catalog_scanner.sequences();
    site->privileged_procedures = catalog_scanner.privileged_procedures();
  }
  if (now.tick < health_due && !retry_due && last_digest && digest.is_equivalent(*last_digest))
    return;
  last_digest = std::move(digest);
  protocol::Health health = monitor.sample(now.tick);
  health.drift = loop.drift();
  health.preconditions = precondition_monitor.status();
  health.catalog = catalog_scanner.catalog(now.tick);
  health.live_import = follower.status(now.tick);
  health.site = std::move(site);
  add_failing_checks(health, now.tick);
  health.task = reported_task();
  health.routing = router.status();
  router.observer().add_lapses(health.outcomes.peers, now.tick);
  health.registration_problems = registrar.problems();
  if (retry_due) {
    hello_retry_pending = false;
    if (hellos_sent < kMaxHellos) send_hello(now.tick);
  }
  health_due = now.tick + (monitor.joining() ? kJoiningHealthInterval : kHeartbeatInterval);
  health.boot_id = hello.boot_id;
  // Using the uptime keeps sequence numbers increasing when the agent restarts within one boot.
  const auto since_boot = static_cast<std::uint64_t>(now.tick.time_since_epoch().count());
  health.sequence = health_sequence = std::max(health_sequence + 1, since_boot);
  health.generation = generation;
  health.ledger = persistent_state.ledger_version();
  health.instance = persistent_state.instance;
  health.stage = loop.stage();
  health.clock_offset = loop.clock_offset();
  health.time = now.utc;
  send(std::move(health));
}

void Core::State::flush_reports(Tick now) {
  for (auto& report : loop.take_reports()) {
    if (connected) {
      send(std::move(report));
    } else {
      queue.put(std::move(report), now);
    }
  }
}

void Core::State::send_all_reports(Tick now) {
  auto reports = loop.all_reports(now);
  actions.reserve(actions.size() + reports.size() + 2);  // A sample and an effect usually follow.
  for (auto& report : reports) send(std::move(report));
}

void Core::State::send_hello(Tick now) {
  hello.persistent_state = persistent_state;
  send(hello);
  hello_retry_due = now + (++hellos_sent == 1 ? kFirstHelloRetryDelay : kHeartbeatInterval);
  hello_retry_pending = true;
}

Context Core::State::context() const {
  return {.spec = *spec,
          .host = hello.facts,
          .persistent_state = persistent_state,
          .applied_spec = applied_spec,
          .assigned = assigned};
}

void Core::State::execute(Effect effect, Purpose purpose) {
  std::vector<Effect> batch;
  batch.push_back(std::move(effect));
  execute(std::move(batch), std::move(purpose));
}

void Core::State::execute(std::vector<Effect> effects, Purpose purpose) {
  const EffectId id = ++last_effect;
  const Effect& effect = effects.front();
  const auto* unit = std::get_if<ChangeUnit>(&effect);
  if (unit != nullptr && unit->unit == "docker.service") hang_detector.reset();
  std::vector<bool> is_info_request;
  for (const Effect& entry : effects) {
    const auto* call = std::get_if<CallDocker>(&entry);
    if (call != nullptr) is_info_request.push_back(call->path == "/info");
  }
  const bool slow = std::ranges::any_of(
      effects, [](const Effect& entry) { return lane_for(entry) == Lane::Long; });
  Lane lane = slow ? Lane::Long : lane_for(effect);
  if (std::holds_alternative<ForTask>(purpose)) lane = Lane::Task;
  if (std::holds_alternative<ForFailover>(purpose)) lane = Lane::Member;
  if (std::holds_alternative<routing::RequestId>(purpose)) lane = Lane::Routing;
  const auto* probe = std::get_if<ForProbe>(&purpose);
  // There, they delay nothing, and nothing delays them.
  if (probe != nullptr && may_wait_long(probe->id)) lane = Lane::Routing;
  if (std::holds_alternative<ForRegistrar>(purpose)) {
    lane = Lane::Routing;
    is_info_request.clear();  // An application's stuck container must not get Docker restarted.
  }
  in_flight.emplace(id, InFlight{std::move(purpose), std::move(is_info_request)});
  actions.emplace_back(ExecuteEffects{.id = id, .effects = std::move(effects), .lane = lane});
}

void Core::State::refuse(std::uint64_t sequence, ReasonCode reason, const std::string& message) {
  log::warn("message_refused",
            {{"sequence", sequence}, {"reason", to_string(reason)}, {"message", message}});
  if (connected)
    send(protocol::Refusal{.sequence = sequence, .message = message, .reason = reason});
}

}  // namespace skep::agent
