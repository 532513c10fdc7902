// Connects the precondition monitor, agent/catalog, agent/site and the follower to the core.

#include <utility>

#include "agent/core/core_state.h"
#include "agent/health/limits.h"

namespace skep::agent {
namespace {

bool is_forwarding(const protocol::RoutingStatus& routing) {
  return routing.proxy_listening && !routing.proxy_writer.empty() && !routing.proxy_readers.empty();
}

}  // namespace
namespace {

bool is_task_running(const tasks::TaskRunner& runner) {
  return runner.status() && runner.status()->state == protocol::TaskState::Running;
}

}  // namespace

void Core::State::run_checks(Tick now) {
  const auto start = [this](std::vector<Effect> effects, ForCheck check, Lane lane) {
    in_flight.emplace(++last_effect, InFlight{check, {}});
    actions.emplace_back(ExecuteEffects{last_effect, std::move(effects), lane});
  };
  if (applied_spec || loop.stage() >= protocol::Stage::Prepared) precondition_monitor.on_prepared();
  // The spec that is being stored may pause the node.
  if (const auto due = precondition_monitor.due(); due && *due <= now && !pending_assign) {
    auto batch = precondition_monitor.next({.spec = enforced_spec,
                                            .host = hello.facts,
                                            .member = monitor.member(now),
                                            .has_many_tables = catalog_scanner.has_many_tables(),
                                            .proxy_forwards = is_forwarding(router.status())},
                                           now);
    preconditions_requested_at = now;
    start(std::move(batch.effects), ForCheck::Preconditions,
          batch.on_open_connection ? Lane::Member : Lane::Precondition);
  }
  loop.set_docker_restart(precondition_monitor.docker_restart(), now);

  catalog_scanner.set_paired(spec->is_paired());
  catalog_scanner.set_member(monitor.member_running(),
                             monitor.good_samples() > 0 && !spec->is_arbitrator());
  if (const auto due = catalog_scanner.due(); due && *due <= now)
    start(catalog_scanner.next(now), ForCheck::Catalog, Lane::Catalog);

  // A replica gets the primary's conversions through the binlog.
  const bool converts = spec->galera.converts_tables && !spec->paused &&
                        router.status().writer == spec->node && !site_keeper.is_closed();
  write_delay.set_active(converts);
  if (const auto due = write_delay.due(); due && *due <= now)
    start({write_delay.next()}, ForCheck::WriteDelay, Lane::Routing);
  table_converter.set_active(converts);
  if (const auto due = table_converter.due(); due && *due <= now)
    start({table_converter.next(now)}, ForCheck::Conversion, Lane::Routing);

  follower.set_member(monitor.member_running());
  run_site_keeper(now);
  if (const auto due = follower.due(); due && *due <= now)
    start(follower.next(now), ForCheck::Import, Lane::Routing);
}

void Core::State::run_site_keeper(Tick now) {
  const site::LocalNode local{.member_running = monitor.member_running(),
                              .is_writer = router.status().writer == spec->node,
                              .spec_is_current = spec_is_current};
  for (auto& [activity, effects] : site_keeper.advance(local, now)) {
    in_flight.emplace(++last_effect, InFlight{activity, {}});
    actions.emplace_back(ExecuteEffects{last_effect, std::move(effects), Lane::Routing});
  }
}

/// The coordinator stops the member once its drain has ended, so that must not overtake the checks.
std::optional<protocol::TaskStatus> Core::State::reported_task() const {
  const auto& status = task_runner.status();
  if (!status || is_task_running(task_runner) || !precondition_monitor.is_rechecking())
    return status;
  return protocol::TaskStatus{.id = status->id,
                              .state = protocol::TaskState::Running,
                              .message = "checking that the member can start again"};
}

void Core::State::add_failing_checks(protocol::Health& health, Tick now) const {
  if (auto failure = catalog_scanner.failure(now)) health.failing_probes.push_back(*failure);
  const Duration waiting = now - preconditions_requested_at.value_or(now);
  if (waiting >= kFailingProbeDelay) health.failing_probes.push_back({"preconditions", waiting});
}

void Core::State::on_check_results(ForCheck check, std::span<const EffectResult> results,
                                   Tick now) {
  status_dirty = precondition_monitor.is_rechecking();
  if (check == ForCheck::Catalog) return catalog_scanner.on_results(results, now);
  if (check == ForCheck::WriteDelay) return write_delay.on_result(results.front(), now);
  if (check == ForCheck::Conversion) return table_converter.on_result(results.front(), now);
  if (check == ForCheck::Import)
    return follower.on_results(results, router.status().writer == spec->node, now);
  preconditions_requested_at.reset();
  const protocol::PreconditionStatus before = precondition_monitor.status();
  const preconditions::Requests requests =
      precondition_monitor.on_results({.spec = enforced_spec,
                                       .host = hello.facts,
                                       .member = monitor.member(now),
                                       .task_running = is_task_running(task_runner),
                                       .proxy_forwards = is_forwarding(router.status())},
                                      results, now);
  for (const std::string_view reconciler : requests.reconcilers) loop.trigger(reconciler, now);
  if (requests.retry_all) loop.trigger_all(now);
  if (precondition_monitor.status() != before) health_due = now;
}

}  // namespace skep::agent
