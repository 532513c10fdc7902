#include "agent/reconcilers/docker/swarm/decide.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "agent/reconcilers/docker/swarm/address_pool.h"
#include "agent/reconcilers/docker/swarm/node_list.h"
#include "agent/reconcilers/docker/swarm/pending.h"
#include "agent/reconcilers/docker/swarm/requests.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/reasons/docker.h"
#include "common/time.h"

namespace skep::agent::swarm {
namespace {

/// Docker retries a lost session at least every 8 s. After this long, it will never reconnect.
constexpr Duration kSessionTimeout{60'000};
/// Generous: managers see a new worker immediately, and elect a leader within seconds.
constexpr Duration kPromotionTimeout{120'000};

// Docker waits 20 s for a join, then continues it in the background.
constexpr Duration kJoinTimeout{30'000};
constexpr Duration kInitTimeout{30'000};
// Short, because a member without quorum writes nothing, and ignores signals while connecting.
constexpr std::uint32_t kMemberGraceSeconds = 30;
constexpr std::string_view kPort = ":2377";

Change init(std::string description, const Desired& desired, nlohmann::json body) {
  body["ListenAddr"] = desired.address + std::string(kPort);
  body["AdvertiseAddr"] = desired.address;
  body["DataPathAddr"] = desired.address;
  body["Spec"] = initial_settings(desired.swarm, /*is_new=*/!body.contains("ForceNewCluster"));
  return post(std::move(description), "/swarm/init", body, kInitTimeout);
}

Change create_swarm(const Facts& facts, const Desired& desired) {
  const std::vector pools{choose_address_pool(facts.routes, desired.subnets)};
  Change change =
      init("initialize the swarm", desired, {{"DefaultAddrPool", pools}, {"SubnetSize", 24}});
  // After an interrupted attempt this can fail with "already part of a swarm".
  change.reprobe_on_failure = true;
  return change;
}

Result<Decision> init_or_join(const Facts& facts, const Desired& desired) {
  switch (desired.swarm.action) {
    case protocol::SwarmAction::Wait:
      return Wait{.reason = Reason::AwaitingSwarmInit,
                  .message = "waiting for the first manager to initialize the swarm"};
    case protocol::SwarmAction::Init:
      return create_swarm(facts, desired);
    case protocol::SwarmAction::Join:
      break;
  }
  std::vector<std::string> others;
  for (const std::string& manager : desired.swarm.managers) {
    if (manager != desired.address + std::string(kPort)) others.push_back(manager);
  }
  if (others.empty() || desired.swarm.join_token.empty()) {
    return Wait{.reason = Reason::AwaitingSwarmInit,
                .message = "waiting for the first manager to initialize the swarm"};
  }
  const std::string at = desired.address + std::string(kPort);
  return post("join the swarm at " + others.front(), "/swarm/join",
              {{"ListenAddr", at},
               {"AdvertiseAddr", desired.address},
               {"DataPathAddr", desired.address},
               {"RemoteAddrs", others},
               {"JoinToken", desired.swarm.join_token.reveal()}},
              kJoinTimeout);
}

Change record_recovery(const Desired& desired, QuorumRecoveryState state) {
  return write_recovery_marker(std::string(kQuorumRecoveryPath), desired.swarm.quorum_recovery,
                               state);
}

/// Leaves after another node has recovered quorum. MariaDB is stopped cleanly first, because
/// leaving removes the overlay network.
Decision leave_to_rejoin(const Facts& facts, const Desired& desired) {
  if (facts.info.swarm_state == "inactive")
    return record_recovery(desired, QuorumRecoveryState::Rejoined);
  if (facts.member && facts.member->running()) {
    return Change{.description = "stop MariaDB before leaving the swarm",
                  .effect = docker::stop_container(desired.member, kMemberGraceSeconds),
                  .disruptive = true};
  }
  Change change = leave("leave the swarm to rejoin it after quorum recovery");
  change.disruptive = true;
  return change;
}

/// Makes this node the only manager after a permanent loss of quorum, unless the swarm turns out to
/// have a leader.
Result<Decision> recover_quorum(const Facts& facts, const Desired& desired) {
  if (facts.info.swarm_state == "inactive") {
    // A `skep down` intervened: there is a new swarm, or this node is about to create it.
    const auto& swarm = desired.swarm;
    if (swarm.action == protocol::SwarmAction::Init || !swarm.managers.empty()) {
      return record_recovery(desired, QuorumRecoveryState::LeaderPresent);
    }
    return refusal(
        Reason::NoSwarmToRecover, "cannot recover swarm quorum because this node is not in a swarm",
        {.fix = {"Bring back an excluded node. It will be readmitted before the bootstrap."}});
  }
  // An earlier recovery counts too: it may have been superseded before the ledger recorded it.
  const bool tried = facts.quorum_recovery.state == QuorumRecoveryState::Started ||
                     facts.quorum_recovery.state == QuorumRecoveryState::Forced;
  if (facts.has_leader)
    return record_recovery(desired, tried && facts.managers == 1
                                        ? QuorumRecoveryState::Forced
                                        : QuorumRecoveryState::LeaderPresent);
  if (!facts.quorum_recovery.in_progress(desired.swarm.quorum_recovery))
    return record_recovery(desired, QuorumRecoveryState::Started);
  Change force =
      init("make this node the swarm's only manager", desired, {{"ForceNewCluster", true}});
  // A new manager may join before the next observation, which would look like the old quorum.
  force.followed_by = {record_recovery(desired, QuorumRecoveryState::Forced).effect};
  return force;
}

Explanation foreign_swarm_advice(const Desired& desired) {
  return {.fix = {"If that swarm is not needed, leave it: " + leave_command(desired),
                  "This stops its services on the node. If the node is its last manager, its "
                  "services and secrets are lost."}};
}

/// Docker cannot change its advertised address without leaving the swarm.
Explanation address_advice(const Desired& desired) {
  return {.fix = {"If the host still has the old address, set it as private_address in skep.yaml.",
                  "If the address changed and other managers are running, run `" +
                      leave_command(desired) + "`, then `skep up`.",
                  "If all addresses changed or this is the only manager, run `skep down`, then "
                  "`skep up`. The data is kept."}};
}

/// Returns whether Docker is in a swarm that Skep did not create or join.
bool is_foreign_swarm(const Facts& facts, const Desired& desired) {
  if (facts.info.swarm_state == "inactive" || facts.member_of) return false;
  if (!facts.cluster.empty() && facts.cluster == desired.swarm.cluster) return false;
  return std::ranges::none_of(facts.info.swarm_managers, [&](const std::string& manager) {
    const std::string address = manager.substr(0, manager.rfind(':'));
    return address != desired.address && desired.managers.contains(address);
  });
}

Error refuse_foreign_swarm(const Facts& facts, const Desired& desired) {
  const std::string& expected = desired.swarm.cluster;
  const std::string& actual = facts.cluster.empty() ? facts.info.swarm_state : facts.cluster;
  return refusal(Reason::ForeignSwarm,
                 "Docker is already in another swarm (" + actual + "); this cluster " +
                     (expected.empty() ? "has no swarm yet" : "uses swarm " + expected),
                 foreign_swarm_advice(desired));
}

/// Checks the swarm's ID before the address, so as never to advise leaving the wrong swarm.
Result<void> check_membership(const Facts& facts, const Desired& desired) {
  const std::string& expected = desired.swarm.cluster;
  // A manager without a leader reports no ID, and a dissolved swarm never elects one.
  const std::string actual = facts.cluster.empty() ? facts.member_of.value_or("") : facts.cluster;
  if (!expected.empty() && !actual.empty() && actual != expected) {
    return refusal(Reason::SwarmConflict,
                   "Docker is in swarm " + actual + ", but this cluster uses swarm " + expected,
                   {.fix = {"If an older copy of the ledger created that swarm, run `skep down` to "
                            "remove both, then `skep up`."}});
  }
  if (facts.info.swarm_address != desired.address) {
    return refusal(Reason::SwarmAddressMismatch,
                   "Docker advertises " + facts.info.swarm_address + " to the swarm instead of " +
                       desired.address,
                   address_advice(desired));
  }
  return {};
}

Change record_membership(const std::string& cluster) {
  return {.description = "record membership of swarm " + cluster,
          .effect = ReplaceFile{.path = std::string(kMemberPath), .text = cluster + "\n"}};
}

/// When its manager dies, Docker can lose its session for good. It then cannot attach containers
/// until it is restarted.
TimeoutAction restart_for_lost_session(Duration timeout) {
  return {.timeout = timeout,
          .change = restart_docker("restart Docker: it lost its session with the swarm managers")};
}

/// A worker knows its managers' addresses, but not the swarm's ID.
Result<Decision> reconcile_worker(const Facts& facts, const Desired& desired) {
  const auto is_cluster_node = [&](const std::string& manager) {
    const auto peer = desired.managers.find(manager.substr(0, manager.rfind(':')));
    return peer != desired.managers.end();
  };
  const auto& managers = facts.info.swarm_managers;
  if (!managers.empty() && std::ranges::none_of(managers, is_cluster_node)) {
    return refusal(Reason::ForeignSwarm,
                   "Docker is already in another swarm, managed by " + managers.front(),
                   foreign_swarm_advice(desired));
  }
  // Waiting for promotion would deadlock: the other nodes wait for this one to create the swarm. A
  // manager that has just started can look like a worker, but lists no other manager.
  const auto is_another = [&](const std::string& manager) {
    return manager != desired.address + std::string(kPort);
  };
  if (desired.swarm.action == protocol::SwarmAction::Init &&
      std::ranges::any_of(managers, is_another)) {
    return refusal(Reason::SwarmConflict,
                   "cannot initialize the swarm because this node is already a worker in one",
                   {.fix = {"If another copy of the ledger created that swarm, run `skep down`, "
                            "then `skep up`."}});
  }
  const std::string& cluster = desired.swarm.cluster;
  if (!cluster.empty() && facts.member_of != cluster) return record_membership(cluster);
  if (desired.manager) {
    // Promotion is immediate unless the session is lost, which a worker cannot check.
    return Wait{.reason = Reason::AwaitingSwarmPromotion,
                .message = "waiting to be promoted to swarm manager",
                .recheck_after = Duration(500),
                .on_timeout = restart_for_lost_session(kPromotionTimeout)};
  }
  return Satisfied{};
}

Wait await_ready_manager(const Facts& facts) {
  Wait wait{.reason = Reason::SwarmNodeNotReady,
            .message = "waiting for this swarm node to become ready; it is listed as " +
                       (facts.node_state.empty() ? "unknown" : facts.node_state) + ", " +
                       (facts.reachability.empty() ? "not yet a manager" : facts.reachability),
            .recheck_after = Duration(500),
            .progress = {facts.node_state, facts.reachability}};
  if (facts.node_state == "down") wait.on_timeout = restart_for_lost_session(kSessionTimeout);
  return wait;
}

Result<Decision> reconcile_credentials(const Facts& facts, const Desired& desired) {
  if (auto change = rotate_credentials(facts.credentials, desired.swarm)) return *std::move(change);
  if (!facts.credentials.rotating) return Satisfied{};
  const std::string message = "waiting for the swarm to renew its nodes' certificates";
  // The join tokens change at the end, so other nodes must not be sent the current ones.
  if (desired.swarm.action == protocol::SwarmAction::Init)
    return Wait{.reason = Reason::SwarmCaRotating, .message = message, .recheck_after = 250ms};
  return Error{
      Code::Unavailable,
      message,
      Reason::SwarmCaRotating,
      {.cause = "The swarm accepts its previous CA until every node has been renewed.",
       .fix = {"Look for a node that is down: skep ssh " + desired.node + " -- docker node ls",
               "Start it. If it is gone for good, remove it with `docker node rm`."}}};
}

Result<Decision> reconcile_active(const Facts& facts, const Desired& desired) {
  RETURN_IF_ERROR(check_membership(facts, desired));
  if (!facts.info.swarm_manager) return reconcile_worker(facts, desired);
  // Another manager will demote this node, but not while it has lost its session.
  if (!desired.manager && facts.node_state == "down") return await_ready_manager(facts);
  if (!desired.manager) return Satisfied{};
  if (!facts.has_leader) {
    return Wait{.reason = Reason::AwaitingSwarmLeader,
                .message = "waiting for the swarm managers to elect a leader",
                .recheck_after = Duration(500)};
  }
  // Demote before promoting: if the new machine failed too, two of four managers would be down.
  if (facts.stale_entry && facts.stale_entry->keeps_vote())
    return demote_stale_entry(*facts.stale_entry);
  // Assign roles even if this node has lost its session. Its restart needs the others to serve, and
  // they may be waiting for their promotion.
  if (auto change = assign_role(facts, desired)) {
    // Demote a departed manager first. It raises the quorum without the coordinator's knowledge,
    // since permits count only the nodes in skep.yaml.
    return demote_departed_manager(facts, desired).value_or(*std::move(change));
  }
  if (facts.node_state != "ready" || facts.reachability != "reachable")
    return await_ready_manager(facts);
  if (facts.stale_entry) {
    if (auto decision = remove_stale_entry(*facts.stale_entry)) return *decision;
  }
  if (facts.member_of != facts.cluster) return record_membership(facts.cluster);
  if (auto change = demote_departed_manager(facts, desired)) return *std::move(change);
  return reconcile_credentials(facts, desired);
}

/// Follows an operator's `docker swarm leave`. A daemon that is shutting down also reports that its
/// swarm is inactive, but keeps the file from which it will start it again.
Decision forget_membership(const Facts& facts) {
  constexpr Duration kShutdownTimeout{120'000};
  Change forget{.description = "remove the stale swarm membership record",
                .effect = RemoveFile{std::string(kMemberPath)}};
  if (facts.start_state.empty()) return forget;
  return Wait{.reason = Reason::AwaitingDocker,
              .message = "waiting for Docker, which is shutting down",
              .on_timeout = TimeoutAction{kShutdownTimeout, std::move(forget)}};
}

/// A manager that left would still count toward quorum, unless a quorum recovery has dropped it.
Decision leave_for_teardown(const Facts& facts, const Desired& desired) {
  const bool votes =
      facts.info.swarm_manager && facts.quorum_recovery.done(desired.swarm.quorum_recovery);
  if (!desired.leave || !votes) return leave("leave the swarm");
  return Wait{.reason = Reason::AwaitingSwarmDemotion,
              .message = "waiting for another swarm manager to demote this node",
              .recheck_after = Duration(500)};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  const std::string& state = facts.info.swarm_state;
  const bool foreign = is_foreign_swarm(facts, desired);
  if (desired.down) {
    if (foreign) return Satisfied{};
    if (state != "inactive") return leave_for_teardown(facts, desired);
    if (!facts.member_of) return Satisfied{};
    return Change{.description = "remove the swarm membership record",
                  .effect = RemoveFile{std::string(kMemberPath)}};
  }
  if (foreign) return refuse_foreign_swarm(facts, desired);
  if (state != "locked" && !facts.quorum_recovery.done(desired.swarm.quorum_recovery)) {
    if (desired.swarm.quorum_recovery.rejoin) return leave_to_rejoin(facts, desired);
    return recover_quorum(facts, desired);
  }
  if (state == "inactive") {
    if (facts.is_member()) return forget_membership(facts);
    auto entry = init_or_join(facts, desired);
    const bool enters = entry && std::holds_alternative<Change>(*entry);
    if (!enters || facts.member_of) return entry;
    return Change{.description = "record that this node is joining the swarm",
                  .effect = ReplaceFile{.path = std::string(kMemberPath), .text = "\n"}};
  }
  if (state == "locked") {
    return refusal(Reason::SwarmLocked, "the swarm is locked",
                   {.fix = {"Get the key on another manager: docker swarm unlock-key",
                            "Then enter it on this node: docker swarm unlock"}});
  }
  if (state != "active") return handle_pending_or_error(facts, desired);
  return reconcile_active(facts, desired);
}

}  // namespace skep::agent::swarm
