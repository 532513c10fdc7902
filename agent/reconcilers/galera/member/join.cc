#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/reconcilers/galera/member/decide.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kRecheckInterval{500};
// A transfer may take hours, and each look costs the engine five calls and 400 lines of its log.
constexpr Duration kJoinRecheckInterval{2'000};
// The start program takes its token at once; one that lies there longer was not seen by it.
constexpr std::int64_t kTokenPickupSeconds = 10;
// Longer than most statements take to apply; one that takes longer is begun again, once.
constexpr Duration kInterruptedIstTimeout{60'000};
// With quorum, a joiner may be waiting for a free donor or receiving one very large write set.
constexpr Duration kStalledIstTimeout{900'000};
constexpr std::uint32_t kStalledGraceSeconds = 10;  // seconds

/// Started a moment ago, with the token before it: it has not begun yet.
bool is_about_to_bootstrap(const Facts& facts) {
  if (!facts.token) return false;
  const auto uptime = docker::seconds_between(facts.member->started_at, facts.info.system_time);
  return uptime && *uptime < kTokenPickupSeconds;
}

Wait recheck_soon(Reason reason, std::string message) {
  return {.reason = reason, .message = std::move(message), .recheck_after = kRecheckInterval};
}

/// Its end, another view and the log's "Synchronized with group" each wake the room at once.  Once
/// that line is there nothing more will.
Wait await_join(const Facts& facts, Reason reason, std::string message) {
  const bool logged_synced = std::ranges::any_of(facts.log, database::is_synced_line);
  return {.reason = reason, .message = std::move(message), .recheck_after = logged_synced ? kRecheckInterval : kJoinRecheckInterval};
}

/// `ALTER USER root@localhost IDENTIFIED BY` takes the login by socket away, on all members at
/// once. The account of the transfers still has it.
Wait await_agent_login(const Desired& desired) {
  return recheck_soon(
      Reason::AgentLockedOut,
      "a person: the member refuses the agent, which is root@localhost by unix_socket; clients are "
      "served as before. `docker exec -it -u mysql " +
          database::container_name(desired.spec) +
          " mariadb` there, and in it: ALTER USER root@localhost IDENTIFIED VIA unix_socket OR "
          "mysql_native_password USING PASSWORD('...');");
}

Change register_service(const Desired& desired) {
  const nlohmann::json body{{"ID", kService},
                            {"Name", kService},
                            {"Address", desired.spec.self().private_address},
                            {"Port", desired.spec.galera.client_port}};
  return {.description = "put this member into mariadb.service.consul",
          .effect = CallConsul{
              .method = "PUT", .path = "/v1/agent/service/register", .body = body.dump()}};
}

Result<void> check_state_uuid(const Status& status, const Desired& desired) {
  const std::string& pinned = desired.spec.galera.state_uuid;
  if (status.state_uuid == protocol::kZeroUuid) {
    if (status.cluster_status != "Primary") return {};
    return refusal(
        Reason::PrimaryWithoutState,
        "the member formed a Primary without a state: its history is lost, and what it holds "
        "is still there",
        {.fix = {"save a dump from each node that runs, while nobody writes",
                 "if another node holds the cluster's state:  " + stop_command(desired.spec),
                 "and first so on every node that says this, then `skep up`",
                 "if none does:  skep down, and save every data folder; after that  skep down "
                 "--wipe-data, skep up, and load the dump that is right"}});
  }
  if (pinned.empty() || status.state_uuid.empty() || status.state_uuid == pinned) return {};
  return refusal(Reason::MemberUuidMismatch,
                 "the member is in state " + status.state_uuid + ", the cluster's is " + pinned +
                     ": two clusters of one name; nothing was touched",
                 rejoin_advice(desired.spec));
}

Explanation donor_cache_advice(const Desired& desired) {
  return {.fix = {"If this repeats, the donor's gcache may be damaged. `skep logs " +
                  desired.spec.node.value + " --container db` shows which donor was \"Selected\". " +
                  "On the donor, remove " + gcache_path(desired.spec) +
                  " and stop MariaDB with `docker stop`, then run `skep up`."}};
}

/// What never comes to its end is ended: started again, it asks anew, or forms its last view.
Wait supervise_joiner(const Facts& facts, const Desired& desired) {
  const Status& status = *facts.status;
  Wait wait = await_join(facts, Reason::MemberSyncing,
                             "the member is " + status.state + ": it " + describe_phase(facts.log));
  // Without appliers a member only gets here during a shutdown, which may hang (galera.md 2.8).
  if (!status.state.starts_with("Joining") && status.appliers != 0U) return wait;
  // A member that is still applying is left alone: nobody else may have those write sets any more.
  wait.progress = {std::to_string(status.last_committed), std::to_string(status.rows_changed)};
  const std::string name = database::container_name(desired.spec);
  if (!facts.ist_without_quorum) {
    wait.on_timeout = TimeoutAction{.timeout = kStalledIstTimeout,
                          .change = {.description = "stop the member, which has stalled",
                                     .effect = docker::stop_container(name, kStalledGraceSeconds)}};
    return wait;
  }
  wait.reason = Reason::TransferInterrupted;
  wait.explanation = donor_cache_advice(desired);
  wait.message += ", at " + std::to_string(status.last_committed);
  // Unlike a graceful stop, a kill keeps the saved view.
  wait.on_timeout = TimeoutAction{
      .timeout = kInterruptedIstTimeout,
      .change = {.description = "end the member, to which no more comes since its group had no majority",
                 .effect = docker::kill_container(name)}};
  return wait;
}

/// It has left its group for good, or stays in it and receives for ever (galera.md 2.8).
Decision stop_defunct_member(const Facts& facts, const Desired& desired) {
  if (facts.inconsistent) return stop(facts, desired, "stop the member, whose data is inconsistent");
  Change change = stop(facts, desired, "stop the member, which applies nothing any more");
  // A member that leaves its group and still reports Joining got the damage from its donor.
  if (!facts.ist_without_quorum) return change;
  Wait wait = await_join(facts, Reason::TransferInterrupted,
                             "IST failed; the member will retry in a minute");
  wait.explanation = donor_cache_advice(desired);
  wait.on_timeout = TimeoutAction{.timeout = kInterruptedIstTimeout, .change = std::move(change)};
  return wait;
}

/// What is left to do on a member that serves.
Result<Decision> supervise_serving(const Facts& facts, const Desired& desired) {
  const Status& status = *facts.status;
  const auto& galera = desired.spec.galera;
  if (facts.member->config() != database::config_fingerprint(desired.spec, desired.host)) {
    Change change = stop(facts, desired, "stop the member to start it with its new configuration");
    change.disruptive = true;
    return change;
  }
  if (facts.bootstrapping && galera.state_uuid == status.state_uuid) {
    return Change{.description = "confirm the first seed",
                  .effect = RemoveFile{database::control_directory(desired.spec) + "/seeding"}};
  }
  if (!status.transfer_method.empty() && status.transfer_method != "mariabackup") {
    return Change{.description = "hand on copies by mariabackup from now on",
                  .effect = RunSql{.socket = std::string(database::kSocket),
                                   .statements = {"SET GLOBAL wsrep_sst_method='mariabackup'"}}};
  }
  // Consul that is away for a moment does not make a member serve less.
  const bool unregistered = facts.registered && !*facts.registered;
  if (unregistered && status.state == "Synced") return register_service(desired);
  return Satisfied{};
}

/// A member at an address of the engine's choice is found by nobody.
std::optional<Change> fix_overlay_address(const Facts& facts, const Desired& desired) {
  const std::string other = unexpected_address(facts, desired);
  if (other.empty()) return std::nullopt;
  const std::string description = "the member, to which the engine gave " + other + " instead of " +
                            desired.spec.self().overlay_address;
  // A start program hears no signal, and has done nothing that the next would not do again.  One
  // that takes connections and answers none may serve: killed, it would hold up all others.
  const bool starting = ignores_signals(facts);
  Change change =
      starting ? remove_member(desired, "remove " + description) : stop(facts, desired, "stop " + description);
  // Without a socket it serves nobody, and may be on its way for ever: its donor sends elsewhere.
  change.disruptive = !starting;
  change.restores_service = true;
  return change;
}

/// Nobody can tell it whether the group went on without it.  It serves nobody, and heard again at
/// the wrong moment it would cost the group rows (last_view.h).  Killed it keeps its last view:
/// where no part had a majority, the others need it to form that again.
TimeoutAction kill_when_isolated(const Desired& desired) {
  return {.timeout = kIsolationTimeout,
          .change = {.description = "end the member, which hears neither a majority nor Consul's leader",
                     .effect = docker::kill_container(database::container_name(desired.spec))}};
}

/// It says so once it has applied all that it received; where it refuses the agent, as with too
/// many connections, only wsrep-notify does.
bool lacks_quorum(const Facts& facts) {
  return facts.status ? facts.status->lacks_quorum() : facts.outside_primary && facts.listens;
}

Wait await_quorum(const Facts& facts, const Desired& desired) {
  const std::string state = facts.status ? facts.status->cluster_status + ", " +
                                             std::to_string(facts.status->size) + " of " +
                                             std::to_string(desired.spec.peers.size()) + " there"
                                       : "non-Primary, according to wsrep-notify";
  Wait wait = recheck_soon(Reason::AwaitingGaleraQuorum,
                           "the member is " + state + ": without a majority it serves nobody");
  if (facts.status) {
    wait.progress = {facts.status->cluster_status, std::to_string(facts.status->size)};
  }
  if (!facts.view.consul_available) wait.on_timeout = kill_when_isolated(desired);
  return wait;
}

/// It has no majority, and all of its last view could be there again, but not as they were: some
/// have ended, and wait for its end, too (last_view.h).
bool has_outlived_view(const Facts& facts) {
  return lacks_quorum(facts) && !facts.ist_without_quorum && facts.view.consul_available &&
         !facts.view_peers.closed.empty() && facts.view_peers.unreachable.empty();
}

Change kill_survivor(const Desired& desired) {
  return {.description = "end the member, so that its group begins again from the highest position",
          .effect = docker::kill_container(database::container_name(desired.spec))};
}

}  // namespace

std::optional<Change> publish_view(const Facts& facts) {
  const LastView& last = facts.view;
  std::optional<View> view = last.pending;
  if (last.saved && facts.status && facts.status->is_serving()) {
    const View served{.epoch = last.epoch,
                      .number = last.saved->number,
                      .uuid = last.saved->uuid,
                      .addresses = facts.status->addresses};
    // Not whole, or of two views, while one follows another.
    const bool complete = served.has(last.self) && served.addresses.size() == last.saved->members;
    if (complete && (!view || served.is_after(*view))) view = served;
  }
  if (!view) return std::nullopt;
  if (!last.consul_available) {
    if (view == last.pending) return std::nullopt;
    return Change{.description = "note who is in the group, until Consul can be told",
                  .effect = ReplaceFile{.path = std::string(kPendingViewPath), .text = serialize(*view)},
                  .publish_only = true};
  }
  if (last.published && !view->is_after(*last.published)) return std::nullopt;
  view->evicted = last.evicted_by(*view);
  return Change{
      .description = "tell Consul who is in the group",
      .effect = CallConsul{.method = "PUT", .path = std::string(kViewKey), .body = serialize(*view)},
      .publish_only = true,
      .reprobe_on_failure = true};
}

Result<Decision> supervise(const Facts& facts, const Desired& desired) {
  // It serves those whom it has.  Taken out of Consul it would send the rest to the others.
  if (facts.too_many_connections)
    return recheck_soon(Reason::SqlTooManyConnections,
                        "the member has as many connections as it may have");
  if (facts.locked_out) return await_agent_login(desired);
  const bool serving = facts.status && facts.status->is_serving();
  if (!serving && facts.registered.value_or(false)) return deregister();
  if (auto change = fix_overlay_address(facts, desired)) return *std::move(change);
  const bool primary = facts.status && facts.status->cluster_status == "Primary";
  if (!primary && may_bootstrap(facts, desired)) {
    if (is_about_to_bootstrap(facts))
      return recheck_soon(Reason::BootstrapStarting, "the member takes its token");
    return stop(facts, desired, "stop the member, which found no Primary, to seed from it");
  }
  // Whoever froze it may be copying its files: it is not for us to let it go on.
  if (facts.member->status == "paused") {
    return recheck_soon(Reason::MemberFrozen,
                        "a person: the member is frozen and serves nobody. `docker unpause " +
                            database::container_name(desired.spec) + "` there, and it goes on");
  }
  // Without a socket, and for ever: it waits for all of its last view.
  if (facts.view.is_evicted() && !facts.others_serve && is_connecting(facts)) {
    return stop(facts, desired,
                "end the member, which waits for a view that the group has left behind");
  }
  if (facts.status) {
    if (auto ours = check_state_uuid(*facts.status, desired); !ours)
      return std::move(ours).error();
  }
  if (has_outlived_view(facts)) return kill_survivor(desired);
  const bool outside_primary = facts.status ? !primary : lacks_quorum(facts);
  if (outside_primary && facts.view.is_evicted() && !facts.others_serve) {
    return Change{.description = "end the member, which the group went on without",
                  .effect = docker::stop_container(database::container_name(desired.spec), 0)};
  }
  if (facts.is_defunct()) return stop_defunct_member(facts, desired);
  if (lacks_quorum(facts) && !facts.ist_without_quorum) return await_quorum(facts, desired);
  if (!facts.status) {
    return await_join(facts, Reason::MemberStarting, "the member " + describe_phase(facts.log));
  }
  const Status& status = *facts.status;
  if (!serving) return supervise_joiner(facts, desired);
  if (status.last_committed < desired.highest_seqno) {
    return recheck_soon(Reason::MemberBehindHighWaterMark,
                        "the member stands at " + std::to_string(status.last_committed) +
                            ", below " + std::to_string(desired.highest_seqno) + " on record");
  }
  return supervise_serving(facts, desired);
}

}  // namespace skep::agent::galera
