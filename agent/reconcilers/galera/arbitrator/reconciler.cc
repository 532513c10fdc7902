#include "agent/reconcilers/galera/arbitrator/reconciler.h"

#include <cstdint>
#include <string>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/garbd.h"
#include "agent/reconcilers/shared/overlay_waits.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"

namespace skep::agent::arbitrator {
namespace {

using protocol::NodeSpec;

/// garbd leaves within a second or two, but ignores SIGTERM until it has joined.
constexpr std::uint32_t kStopGraceSeconds = 10;
/// The other members drop a crashed one after 6 s, and reject its address until then.
constexpr std::int64_t kRestartDelaySeconds = 7;

Change stop_garbd(const NodeSpec& spec, std::string description) {
  return {.description = std::move(description),
          .effect = docker::stop_container(database::container_name(spec), kStopGraceSeconds)};
}

/// Also kills garbd if it is running.
Change remove_garbd(const NodeSpec& spec, std::string description) {
  return {.description = std::move(description),
          .effect = docker::remove_container(database::container_name(spec))};
}

bool has_wrong_address(const docker::Container& container, const NodeSpec& spec) {
  return !container.unexpected_address(spec.network.name, spec.self().overlay_address).empty();
}

bool is_up_to_date(const Facts& facts, const NodeSpec& spec) {
  return facts.container->config() == garbd::config_fingerprint(spec, facts.revision);
}

/// A container is used for one run only, so that each start has the current peers.
std::optional<Decision> discard_used_container(const Facts& facts, const NodeSpec& spec) {
  const docker::Container& container = *facts.container;
  const auto elapsed = docker::seconds_between(container.finished_at, facts.info.system_time);
  if (container.failed() && elapsed && *elapsed >= 0 && *elapsed < kRestartDelaySeconds) {
    return Wait{.reason = Reason::AwaitingEviction,
                .message = "garbd exited with code " + std::to_string(container.exit_code) +
                           ". It will restart once the other members have dropped it",
                .explanation = {.evidence = facts.log}};
  }
  if (const auto limit = attach_failure_limit(container, facts.info)) {
    auto change =
        handle_failed_start(facts.start_attempts, container, kStartAttemptsPath,
                            "restart Docker: attaching garbd to the overlay failed", *limit);
    if (change) return *std::move(change);
  }
  const bool unused = container.status == "created" && !docker::has_network_error(container);
  if (unused && is_up_to_date(facts, spec)) return std::nullopt;
  return remove_garbd(spec, "remove the previous garbd container");
}

Decision start(const Facts& facts, const NodeSpec& spec) {
  const std::string name = database::container_name(spec);
  if (auto wait = await_swarm(facts.info)) return *std::move(wait);
  if (!facts.has_work_directory) {
    return Change{
        .description = "create garbd's working directory",
        .effect = MakeDirectory{
            .path = std::string(garbd::kWorkDirectory), .mode = 0700, .owner = kDatabaseUser}};
  }
  if (facts.has_view_file) {
    return Change{.description = "discard the view of garbd's previous run",
                  .effect = RemoveFile{.path = std::string(garbd::kViewPath)}};
  }
  if (!facts.container && facts.has_endpoint) {
    return Change{.description = "remove the stale network endpoint of " + name,
                  .effect = docker::disconnect_endpoint(spec.network.name, name)};
  }
  if (!facts.container) {
    return Change{.description = "create the container " + name,
                  .effect = docker::create_container(name, garbd::container(spec, facts.revision))};
  }
  if (auto step = discard_used_container(facts, spec)) return *std::move(step);
  Change change{.description = "start garbd", .effect = docker::start_container(name)};
  if (facts.members_serve) return change;
  // A member may serve without being in Consul. If none does, garbd exits again.
  return Wait{.reason = Reason::AwaitingPrimary,
              .message = "garbd is waiting for a data member to serve",
              .on_timeout = TimeoutAction{galera::kIsolatedPeerTimeout, std::move(change)}};
}

/// Handles a garbd that has joined, while Consul lists no serving member.
Decision await_serving_member(const Facts& facts, const NodeSpec& spec) {
  if (!spec.galera.run) return stop_garbd(spec, "stop garbd: no data member is serving");
  Wait wait{.reason = Reason::AwaitingPrimary,
            .message = "garbd is running, but no data member is serving"};
  // Either its vote is in use, or the view has lost quorum and needs garbd to restore it.
  if (facts.published && facts.published->matches(*facts.view)) return wait;
  // The view has only joiners, which wait for a donor forever. Unlike a graceful leave, a kill
  // takes their quorum away, so that the coordinator can recover the cluster.
  wait.on_timeout =
      TimeoutAction{galera::kIsolationTimeout,
                    remove_garbd(spec, "kill garbd: no member of its view has the data")};
  return wait;
}

Decision supervise(const Facts& facts, const NodeSpec& spec) {
  if (facts.container->status == "paused") {
    return Wait{.reason = Reason::MemberFrozen,
                .message = "the garbd container is paused and is not voting",
                .explanation = {.fix = {"Resume it: skep ssh " + spec.node.value +
                                        " -- docker unpause " + database::container_name(spec)}}};
  }
  const bool misaddressed = has_wrong_address(*facts.container, spec);
  if (!facts.view) {
    if (misaddressed) return stop_garbd(spec, "stop garbd: it has the wrong overlay address");
    return Wait{.reason = Reason::MemberStarting, .message = "garbd is joining the cluster"};
  }
  if (facts.view->members == 1) return stop_garbd(spec, "stop garbd: all data members have left");
  if (!facts.consul_available) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .message = "waiting for a Consul leader, to check whether garbd is voting"};
  }
  if (!facts.members_serve) return await_serving_member(facts, spec);
  if (facts.published && facts.published->number > facts.view->number) {
    return Wait{.reason = Reason::ArbitratorNotVoting,
                .message = "the cluster has dropped garbd, which is trying to reconnect",
                .explanation = {.evidence = facts.log},
                .on_timeout = TimeoutAction{galera::kIsolatedPeerTimeout,
                                            stop_garbd(spec, "stop garbd: it did not reconnect")}};
  }
  if (!misaddressed && is_up_to_date(facts, spec)) return Satisfied{};
  Change change = stop_garbd(spec, "stop garbd to apply its configuration or certificates");
  change.disruptive = true;
  change.restores_service = misaddressed;
  return change;
}

}  // namespace

Decision decide(const Facts& facts, const NodeSpec& spec) {
  if (spec.down || spec.galera.stopped) {
    if (facts.running()) return stop_garbd(spec, "stop garbd gracefully");
    if (spec.down && facts.container) return remove_garbd(spec, "remove the garbd container");
    return Satisfied{};
  }
  if (facts.running()) return supervise(facts, spec);
  if (spec.galera.run) return start(facts, spec);
  return Wait{.reason = Reason::AwaitingStartTurn,
              .message = "waiting for this node's turn to start garbd"};
}

Result<Decision> ArbitratorReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto facts, read(spec_, results));
  return arbitrator::decide(facts, spec_);
}

Findings ArbitratorReconciler::findings(std::span<const EffectResult> results) const {
  const auto facts = read(spec_, results);
  return {
      .galera = {.stopped = facts && !facts->running() && (spec_.down || spec_.galera.stopped)}};
}

}  // namespace skep::agent::arbitrator
