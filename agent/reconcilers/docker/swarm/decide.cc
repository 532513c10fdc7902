#include "agent/reconcilers/docker/swarm/decide.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "agent/reconcilers/shared/start_attempts.h"
#include "common/time.h"

namespace skep::agent::swarm {
namespace {

/// A node that its managers call down although it hears them speaks to them again within 8 s, the
/// longest pause of its engine's tries; after so long it never will.
constexpr Duration kSessionTimeout{60'000};
/// The longest pause after which an engine begins its swarm anew, where it does so by itself.
constexpr Duration kSwarmRestartTimeout{30'000};
/// Managers hear of a new worker at once, and elect a leader in seconds.
constexpr Duration kPromotionTimeout{120'000};

// The engine itself gives a join 20 s and then goes on in the background.
constexpr Duration kJoinTimeout{30'000};
constexpr Duration kInitTimeout{30'000};
constexpr Duration kLeaveTimeout{30'000};
// Without a Primary it writes nothing, and while it looks for its group it hears no signal.
constexpr std::uint32_t kMemberGraceSeconds = 30;
constexpr std::string_view kPort = ":2377";

Change post(std::string description, std::string path, const nlohmann::json& body, Duration timeout) {
  return {.description = std::move(description),
          .effect = CallDocker{.method = "POST",
                               .path = std::move(path),
                               .body = body.is_null() ? "" : body.dump(),
                               .timeout = timeout}};
}

/// On the managers' list: nothing on this node changes by it, so that one in maintenance does it,
/// too.  Another manager may be there first.
Change node_list_change(const std::string& entry_id, Change change) {
  change.publish_only = true;
  change.reprobe_on_failure = true;
  change.retry_key = std::get<CallDocker>(change.effect).method + " " + entry_id;
  return change;
}

Change leave(std::string description) {
  return post(std::move(description), "/swarm/leave?force=true", nlohmann::json(), kLeaveTimeout);
}

Change init(std::string description, const Desired& desired, bool force_new_cluster) {
  return post(std::move(description), "/swarm/init",
              {{"ListenAddr", desired.address + std::string(kPort)},
               {"AdvertiseAddr", desired.address},
               {"DataPathAddr", desired.address},
               {"ForceNewCluster", force_new_cluster},
               {"Spec", nlohmann::json::object()}},
              kInitTimeout);
}

Change create_swarm(const Desired& desired) {
  Change change = init("found the swarm", desired, false);
  // "Already in a swarm" after a cut: look whose it is.
  change.reprobe_on_failure = true;
  return change;
}

Result<Decision> init_or_join(const Desired& desired) {
  switch (desired.swarm.action) {
    case protocol::SwarmAction::Wait:
      return Wait{.reason = Reason::AwaitingSwarmInit, .message = "the swarm's first manager"};
    case protocol::SwarmAction::Init:
      return create_swarm(desired);
    case protocol::SwarmAction::Join:
      break;
  }
  std::vector<std::string> others;
  for (const std::string& manager : desired.swarm.managers) {
    if (manager != desired.address + std::string(kPort)) others.push_back(manager);
  }
  if (others.empty() || desired.swarm.join_token.empty()) {
    return Wait{.reason = Reason::AwaitingSwarmInit, .message = "the swarm's first manager"};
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

/// "Mon, 21 Jun 2026 01:41:00 UTC" behind the mark, as docker::seconds_between reads it; empty:
/// there is none.
std::string timestamp_after(const std::string& text, std::string_view marker) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::size_t at = text.find(marker);
  if (at == std::string::npos) return "";
  int day = 0;
  int year = 0;
  std::array<char, 4> name{};
  std::array<char, 9> time{};
  const int read = std::sscanf(text.c_str() + at + marker.size(), "%*3s, %2d %3s %4d %8s", &day,
                               name.data(), &year, time.data());
  const std::size_t month = kMonths.find(name.data());
  if (read != 4 || month == std::string_view::npos) return "";
  return std::to_string(year) + "-" + std::to_string(month / 3 + 1) + "-" + std::to_string(day) +
         "T" + time.data();
}

/// An engine whose swarm fails as it starts is out of it for as long as it runs (moby,
/// daemon/cluster/noderunner.go: only what was in once is tried again).  Seen where its disk was
/// full for that moment.  Beside a member that runs it was in once, and a restart could only end
/// that member.
Wait await_swarm_restart(const Facts& facts) {
  const auto description = [&](const std::string& by_itself) {
    return "this engine's swarm, which has ended (" + facts.info.swarm_error + "). " + by_itself +
           ". Where that does not help though its disk has room, and other managers stand: "
           "`docker swarm leave --force` there, and it comes in anew";
  };
  // Without `progress`, so that the timeout below starts only when the member has stopped.
  if (facts.member && facts.member->running()) {
    return {.reason = Reason::SwarmComponentFailed, .message = description("The engine tries again")};
  }
  const std::string seconds = std::to_string(kSwarmRestartTimeout / std::chrono::seconds(1));
  return {.reason = Reason::SwarmComponentFailed,
          .message = description("The agent restarts the engine after " + seconds + " s"),
          .on_timeout = TimeoutAction{kSwarmRestartTimeout,
                            restart_docker("restart the engine, whose swarm did not begin")},
          .progress = {facts.info.swarm_error}};
}

/// Its swarm fails so where the certificate is not valid.  After a boot the clock may be set a
/// moment later.
std::optional<Decision> check_certificate(const Facts& facts) {
  const std::string& error = facts.info.swarm_error;
  const auto since_begin =
      docker::seconds_between(timestamp_after(error, " not valid before "), facts.info.system_time);
  const auto since_end =
      docker::seconds_between(timestamp_after(error, " not valid after "), facts.info.system_time);
  if (since_begin && *since_begin < 0) {
    return Wait{.reason = Reason::SwarmCertificateNotYetValid,
                .message = "the clock, by which the swarm's certificate is not valid yet"};
  }
  if (since_end && *since_end >= 0) {
    return Wait{.reason = Reason::SwarmCertificateExpired,
                .message =
                    "a person: the swarm's certificate ended while this node was off. `docker "
                    "swarm leave --force` there, and it comes in anew"};
  }
  if (!since_begin && !since_end) return std::nullopt;
  return restart_docker("restart the engine, which started by a wrong clock and left its swarm");
}

/// "pending" and "error": on the way in, a member whose majority is away, or one that failed.
Result<Decision> handle_pending_or_error(const Facts& facts) {
  const std::string& error = facts.info.swarm_error;
  if (facts.is_member()) {
    if (auto decision = check_certificate(facts)) return *std::move(decision);
    if (facts.info.swarm_state == "error") return await_swarm_restart(facts);
    return Wait{.reason = Reason::AwaitingSwarmQuorum,
                .message = "the swarm's managers: too few of them are there" +
                         (error.empty() ? "" : " (" + error + ")")};
  }
  if (facts.info.swarm_state == "error") {
    return leave("leave the swarm that this node never got into: " + error);
  }
  return Wait{.reason = Reason::SwarmJoinPending,
              .message = "the swarm takes this node in" + (error.empty() ? "" : ": " + error)};
}

Change record_recovery(const Desired& desired, QuorumRecoveryState state) {
  return write_recovery_marker(std::string(kQuorumRecoveryPath), desired.swarm.quorum_recovery, state);
}

/// The managers went on without this one.  Its member hangs on the overlay, which goes with the
/// swarm, and is stopped in order before that.
Decision leave_to_rejoin(const Facts& facts, const Desired& desired) {
  if (facts.info.swarm_state == "inactive") return record_recovery(desired, QuorumRecoveryState::Rejoined);
  if (facts.member && facts.member->running()) {
    return Change{.description = "stop the member: its swarm is left",
                  .effect = docker::stop_container(desired.member, kMemberGraceSeconds),
                  .disruptive = true};
  }
  Change change = leave("leave the swarm, whose managers went on without this node");
  change.disruptive = true;
  return change;
}

/// The majority is gone for good.  Where the managers answer, none of it has to be given up; after
/// it was given up this one is the only manager.
Result<Decision> recover_quorum(const Facts& facts, const Desired& desired) {
  if (facts.info.swarm_state == "inactive") {
    // A `down` came between: there is another swarm now, or this node is to make it.
    const auto& swarm = desired.swarm;
    if (swarm.action == protocol::SwarmAction::Init || !swarm.managers.empty()) {
      return record_recovery(desired, QuorumRecoveryState::LeaderPresent);
    }
    return refusal(
        Reason::NoSwarmToRecover,
        "this engine is in no swarm: there is none to go on from alone. Bring a node back "
        "that was left out: it is taken in again before the seed");
  }
  // Also for a recovery before this one, which was begun anew before the ledger heard of it.
  const bool tried = facts.quorum_recovery.state == QuorumRecoveryState::Started ||
                     facts.quorum_recovery.state == QuorumRecoveryState::Forced;
  if (facts.has_leader)
    return record_recovery(desired, tried && facts.managers == 1 ? QuorumRecoveryState::Forced
                                                     : QuorumRecoveryState::LeaderPresent);
  if (!facts.quorum_recovery.in_progress(desired.swarm.quorum_recovery))
    return record_recovery(desired, QuorumRecoveryState::Started);
  return init("go on as the swarm's only manager", desired, true);
}

/// Typed where it is read, without the node, it would end the swarm of that machine's own engine.
std::string leave_command(const Desired& desired) {
  return "skep ssh " + desired.node + " -- docker swarm leave --force";
}

Explanation foreign_swarm_advice(const Desired& desired) {
  return {.fix = {"if nothing needs that swarm:  " + leave_command(desired) +
                  "   (ends its services there; with its last manager they and its secrets are "
                  "gone for good)"}};
}

/// An engine keeps the address that it entered with.
Explanation address_advice(const Desired& desired) {
  return {.fix = {"if the host has that one still, write it in skep.yaml as its private_address",
                  "if it has moved, and other managers stand:  " + leave_command(desired) +
                      "   then `skep up`: it joins anew",
                  "if all have moved, or it is the only manager:  skep down, then skep up   (the "
                  "data stays)"}};
}

/// This node never entered it for us.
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
                 "this engine is in a swarm already (" + actual + "), and this cluster " +
                     (expected.empty() ? "has none yet" : "has its own, " + expected),
                 foreign_swarm_advice(desired));
}

/// Whose it is comes first: nobody is told to leave somebody else's for an address.
Result<void> check_membership(const Facts& facts, const Desired& desired) {
  const std::string& expected = desired.swarm.cluster;
  // A manager without a leader does not tell; one whose swarm has ended never gets one.
  const std::string actual = facts.cluster.empty() ? facts.member_of.value_or("") : facts.cluster;
  if (!expected.empty() && !actual.empty() && actual != expected) {
    return refusal(Reason::SwarmConflict,
                   "this engine is in another swarm: " + actual + "; this cluster's is " + expected +
                       ". Where an older copy of the ledger made that one, `skep "
                       "down` ends both, and `skep up` makes one");
  }
  if (facts.info.swarm_address != desired.address) {
    return refusal(Reason::SwarmAddressMismatch,
                   "the engine advertises " + facts.info.swarm_address + " in its swarm, not " +
                       desired.address,
                   address_advice(desired));
  }
  return {};
}

/// It is down, so that the managers hold their majority the better without it.
Change demote_stale_entry(const StaleEntry& entry) {
  return node_list_change(entry.id,
                 post("count no more with a manager that came in again under another entry",
                      "/nodes/" + entry.id + "/update?version=" + std::to_string(entry.version),
                      {{"Role", "worker"}, {"Availability", "active"}}, kLeaveTimeout));
}

/// Once its vote is gone.  Where a look is too early, the next one will do, but for the node whose
/// addresses it holds.
std::optional<Decision> remove_stale_entry(const StaleEntry& entry) {
  if (!entry.votes) {
    return node_list_change(
        entry.id,
        {.description = "take an entry off the swarm's list that came in again under another",
         .effect = CallDocker{.method = "DELETE", .path = "/nodes/" + entry.id + "?force=true"}});
  }
  if (!entry.own) return std::nullopt;
  return Wait{.reason = Reason::StaleSwarmEntry,
              .message = "the swarm's managers go on without this node's former entry",
              .recheck_after = Duration(500)};
}

Change record_membership(const std::string& cluster) {
  return {.description = "remember the swarm " + cluster,
          .effect = ReplaceFile{.path = std::string(kMemberPath), .text = cluster + "\n"}};
}

/// Its engine has lost its session with the managers, and attaches nothing for as long as it runs
/// (seen after the manager that it spoke to had died).
TimeoutAction restart_for_lost_session(Duration timeout) {
  return {
      .timeout = timeout,
      .change = restart_docker("restart the engine, which the swarm's managers hear nothing of")};
}

/// Its engine does not know the swarm's id, but who the managers are.
Result<Decision> reconcile_worker(const Facts& facts, const Desired& desired) {
  const auto is_cluster_node = [&](const std::string& manager) {
    const auto peer = desired.managers.find(manager.substr(0, manager.rfind(':')));
    return peer != desired.managers.end();
  };
  const auto& managers = facts.info.swarm_managers;
  if (!managers.empty() && std::ranges::none_of(managers, is_cluster_node)) {
    return refusal(Reason::ForeignSwarm,
                   "this engine is in another swarm: that of the manager " + managers.front(),
                   foreign_swarm_advice(desired));
  }
  // Those who could make it a manager wait at their gate for just that swarm.  A founder whose
  // engine has just started may pass for a worker, and has no manager but itself.
  const auto is_another = [&](const std::string& manager) {
    return manager != desired.address + std::string(kPort);
  };
  if (desired.swarm.action == protocol::SwarmAction::Init && std::ranges::any_of(managers, is_another)) {
    return refusal(
        Reason::SwarmConflict,
        "this engine is to found the swarm, and is a worker in one already. Where another "
        "copy of the ledger made that, `skep down` ends it, and `skep up` makes one");
  }
  const std::string& cluster = desired.swarm.cluster;
  if (!cluster.empty() && facts.member_of != cluster) return record_membership(cluster);
  if (desired.manager) {
    // They do so at once where they hear it; a worker cannot ask them whether they do.
    return Wait{.reason = Reason::AwaitingSwarmPromotion,
                .message = "the swarm's managers make this node one of them",
                .recheck_after = Duration(500),
                .on_timeout = restart_for_lost_session(kPromotionTimeout)};
  }
  return Satisfied{};
}

/// Of a host that was taken out of skep.yaml, or is to be a manager no more: its vote would count
/// against the others for as long as it is away.  But two of three spare as few as two of two, and
/// its name may only be misspelled: the third stays until another is to take its place.
std::optional<Change> demote_departed_manager(const Facts& facts, const Desired& desired) {
  const auto named = std::ranges::count_if(
      desired.managers, [](const auto& entry) { return entry.second && !entry.first.empty(); });
  const bool keeps_third = facts.managers == 3 && named == 2;
  for (const PeerNode& entry : facts.down_managers) {
    const bool rejoined = std::ranges::any_of(
        facts.others, [&](const PeerNode& other) { return other.address == entry.address; });
    const auto role = desired.managers.find(entry.address);
    const bool stays = !rejoined && (role == desired.managers.end() ? keeps_third : role->second);
    if (!entry.manager || entry.address.empty() || stays) continue;
    Change change = post("count no more with the manager that was at " + entry.address,
                         "/nodes/" + entry.id + "/update?version=" + std::to_string(entry.version),
                         {{"Role", "worker"}, {"Availability", entry.availability}}, kLeaveTimeout);
    return node_list_change(entry.id, std::move(change));
  }
  return std::nullopt;
}

/// While one is away no vote is taken from one that is there: another manager, by an older goal,
/// may take a second one at the same moment.
bool all_managers_reachable(const Facts& facts) {
  const auto others = std::ranges::count_if(facts.others, &PeerNode::reachable);
  return 1 + static_cast<std::size_t>(others) >= facts.managers;
}

/// Who is a manager only managers say: where the cluster has grown, or somebody said otherwise.
std::optional<Change> assign_role(const Facts& facts, const Desired& desired) {
  for (const PeerNode& other : facts.others) {
    const auto role = desired.managers.find(other.address);
    if (role == desired.managers.end() || role->second == other.manager) continue;
    if (other.manager && !all_managers_reachable(facts)) continue;
    const std::string name = role->second ? "manager" : "worker";
    Change change = post("make " + other.address + " a " + name + " of the swarm",
                         "/nodes/" + other.id + "/update?version=" + std::to_string(other.version),
                         {{"Role", name}, {"Availability", other.availability}}, kLeaveTimeout);
    return node_list_change(other.id, std::move(change));
  }
  return std::nullopt;
}

Result<Decision> reconcile_active(const Facts& facts, const Desired& desired) {
  if (auto ours = check_membership(facts, desired); !ours) return std::move(ours).error();
  if (!facts.info.swarm_manager) return reconcile_worker(facts, desired);
  // Another manager makes it a worker.
  if (!desired.manager) return Satisfied{};
  if (!facts.has_leader) {
    return Wait{.reason = Reason::AwaitingSwarmLeader,
                .message = "the swarm's managers elect a leader",
                .recheck_after = Duration(500)};
  }
  // Before its successor gets a vote: were that machine lost again, half of four would be dead.
  if (facts.stale_entry && facts.stale_entry->keeps_vote()) return demote_stale_entry(*facts.stale_entry);
  // Also one whose own engine lost its session: the others may wait for nobody else, and it for
  // them to serve before it restarts that.
  if (auto change = assign_role(facts, desired)) {
    // A vote that is away for good goes first: beside it the new one would be needed at once, and
    // who gives permits knows the named ones only.
    return demote_departed_manager(facts, desired).value_or(*std::move(change));
  }
  if (facts.node_state != "ready" || facts.reachability != "reachable") {
    Wait wait{.reason = Reason::SwarmNodeNotReady,
              .message = "the swarm's managers call this node " +
                       (facts.node_state.empty() ? "unknown" : facts.node_state) + ", " +
                       (facts.reachability.empty() ? "not yet a manager" : facts.reachability),
              .recheck_after = Duration(500),
              .progress = {facts.node_state, facts.reachability}};
    if (facts.node_state == "down") wait.on_timeout = restart_for_lost_session(kSessionTimeout);
    return wait;
  }
  if (facts.stale_entry) {
    if (auto decision = remove_stale_entry(*facts.stale_entry)) return *decision;
  }
  if (facts.member_of != facts.cluster) return record_membership(facts.cluster);
  if (auto change = demote_departed_manager(facts, desired)) return *std::move(change);
  return Satisfied{};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  const std::string& state = facts.info.swarm_state;
  const bool foreign = is_foreign_swarm(facts, desired);
  if (desired.down) {
    if (foreign) return Satisfied{};
    if (state != "inactive") return leave("leave the swarm");
    if (!facts.member_of) return Satisfied{};
    return Change{.description = "forget the swarm", .effect = RemoveFile{std::string(kMemberPath)}};
  }
  if (foreign) return refuse_foreign_swarm(facts, desired);
  if (state != "locked" && !facts.quorum_recovery.done(desired.swarm.quorum_recovery)) {
    if (desired.swarm.quorum_recovery.rejoin) return leave_to_rejoin(facts, desired);
    return recover_quorum(facts, desired);
  }
  if (state == "inactive") {
    // Left behind by somebody's `docker swarm leave`.
    if (facts.is_member()) {
      return Change{.description = "forget the swarm that was left",
                    .effect = RemoveFile{std::string(kMemberPath)}};
    }
    auto entry = init_or_join(desired);
    const bool enters = entry && std::holds_alternative<Change>(*entry);
    if (!enters || facts.member_of) return entry;
    return Change{.description = "note that this node enters a swarm",
                  .effect = ReplaceFile{.path = std::string(kMemberPath), .text = "\n"}};
  }
  if (state == "locked") {
    return refusal(Reason::SwarmLocked, "the swarm is locked",
                   {.fix = {"on another manager:  docker swarm unlock-key   (prints the key)",
                            "on this node:        docker swarm unlock       (asks for it)"}});
  }
  if (state != "active") return handle_pending_or_error(facts);
  return reconcile_active(facts, desired);
}

}  // namespace skep::agent::swarm
