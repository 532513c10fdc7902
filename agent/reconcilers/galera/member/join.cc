#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/reconcilers/galera/member/decide.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kAgain{500};
// A transfer may take hours, and each look costs the engine five calls and 400 lines of its log.
constexpr Duration kAgainOnItsWay{2'000};
// The start program takes its token at once; one that lies there longer was not seen by it.
constexpr std::int64_t kTakesTokenSeconds = 10;
// Longer than most statements take to apply; one that takes longer is begun again, once.
constexpr Duration kCutOff{60'000};
// With quorum, a joiner may be waiting for a free donor or receiving one very large write set.
constexpr Duration kIstStalled{900'000};
constexpr std::uint32_t kLeaves = 10;  // seconds

/// Started a moment ago, with the token before it: it has not begun yet.
bool is_about_to_seed(const Facts& facts) {
  if (!facts.token) return false;
  const auto runs = docker::seconds_between(facts.member->started_at, facts.info.system_time);
  return runs && *runs < kTakesTokenSeconds;
}

Wait follow_again(Reason reason, std::string words) {
  return {.reason = reason, .words = std::move(words), .again = kAgain};
}

/// Its end, another view and the log's "Synchronized with group" each wake the room at once.  Once
/// that line is there nothing more will.
Wait follow_its_way(const Facts& facts, Reason reason, std::string words) {
  const bool arrives = std::ranges::any_of(facts.log, database::says_synced);
  return {.reason = reason, .words = std::move(words), .again = arrives ? kAgain : kAgainOnItsWay};
}

/// `ALTER USER root@localhost IDENTIFIED BY` takes the login by socket away, on all members at
/// once. The account of the transfers still has it.
Wait let_agent_in(const Wanted& wanted) {
  return follow_again(
      Reason::AgentLockedOut,
      "a person: the member refuses the agent, which is root@localhost by unix_socket; clients are "
      "served as before. `docker exec -it -u mysql " +
          database::container_name(wanted.spec) +
          " mariadb` there, and in it: ALTER USER root@localhost IDENTIFIED VIA unix_socket OR "
          "mysql_native_password USING PASSWORD('...');");
}

Change join_service(const Wanted& wanted) {
  const nlohmann::json body{{"ID", kService},
                            {"Name", kService},
                            {"Address", wanted.spec.self().private_address},
                            {"Port", wanted.spec.galera.client_port}};
  return {.words = "put this member into mariadb.service.consul",
          .effect = CallConsul{
              .method = "PUT", .path = "/v1/agent/service/register", .body = body.dump()}};
}

Result<void> is_of_this_cluster(const Status& status, const Wanted& wanted) {
  const std::string& pinned = wanted.spec.galera.state_uuid;
  if (status.state_uuid == protocol::kZeroUuid) {
    if (status.cluster_status != "Primary") return {};
    return refusal(
        Reason::PrimaryWithoutState,
        "the member formed a Primary without a state: its history is lost, and what it holds "
        "is still there",
        {.fix = {"save a dump from each node that runs, while nobody writes",
                 "if another node holds the cluster's state:  " + stop_by_hand(wanted.spec),
                 "and first so on every node that says this, then `skep up`",
                 "if none does:  skep down, and save every data folder; after that  skep down "
                 "--wipe-data, skep up, and load the dump that is right"}});
  }
  if (pinned.empty() || status.state_uuid.empty() || status.state_uuid == pinned) return {};
  return refusal(Reason::MemberUuidMismatch,
                 "the member is in state " + status.state_uuid + ", the cluster's is " + pinned +
                     ": two clusters of one name; nothing was touched",
                 join_anew(wanted.spec));
}

Explanation donor_cache_advice(const Wanted& wanted) {
  return {.fix = {"If this repeats, the donor's gcache may be damaged. `skep logs " +
                  wanted.spec.node.value + " --container db` shows which donor was \"Selected\". " +
                  "On the donor, remove " + cache_path(wanted.spec) +
                  " and stop MariaDB with `docker stop`, then run `skep up`."}};
}

/// What never comes to its end is ended: started again, it asks anew, or forms its last view.
Wait follow_joiner(const Facts& facts, const Wanted& wanted) {
  const Status& status = *facts.status;
  Wait wait = follow_its_way(facts, Reason::MemberSyncing,
                             "the member is " + status.state + ": it " + phase(facts.log));
  // Without appliers a member only gets here during a shutdown, which may hang (galera.md 2.8).
  if (!status.state.starts_with("Joining") && status.appliers != 0U) return wait;
  // A member that is still applying is left alone: nobody else may have those write sets any more.
  wait.progress = {std::to_string(status.last_committed), std::to_string(status.rows_changed)};
  const std::string name = database::container_name(wanted.spec);
  if (!facts.may_be_cut_off) {
    wait.in_vain = InVain{.limit = kIstStalled,
                          .change = {.words = "stop the member, which has stalled",
                                     .effect = docker::stop_container(name, kLeaves)}};
    return wait;
  }
  wait.reason = Reason::TransferInterrupted;
  wait.explanation = donor_cache_advice(wanted);
  wait.words += ", at " + std::to_string(status.last_committed);
  // Unlike a graceful stop, a kill keeps the saved view.
  wait.in_vain = InVain{
      .limit = kCutOff,
      .change = {.words = "end the member, to which no more comes since its group had no majority",
                 .effect = docker::kill_container(name)}};
  return wait;
}

/// It has left its group for good, or stays in it and receives for ever (galera.md 2.8).
Decision begin_again(const Facts& facts, const Wanted& wanted) {
  if (facts.inconsistent) return stop(facts, wanted, "stop the member, whose data is inconsistent");
  Change end = stop(facts, wanted, "stop the member, which applies nothing any more");
  // A member that leaves its group and still reports Joining got the damage from its donor.
  if (!facts.may_be_cut_off) return end;
  Wait wait = follow_its_way(facts, Reason::TransferInterrupted,
                             "IST failed; the member will retry in a minute");
  wait.explanation = donor_cache_advice(wanted);
  wait.in_vain = InVain{.limit = kCutOff, .change = std::move(end)};
  return wait;
}

/// What is left to do on a member that serves.
Result<Decision> settle(const Facts& facts, const Wanted& wanted) {
  const Status& status = *facts.status;
  const auto& galera = wanted.spec.galera;
  if (facts.member->config() != database::config_fingerprint(wanted.spec, wanted.host)) {
    Change change = stop(facts, wanted, "stop the member to start it with its new configuration");
    change.disruptive = true;
    return change;
  }
  if (facts.seeding && galera.state_uuid == status.state_uuid) {
    return Change{.words = "confirm the first seed",
                  .effect = RemoveFile{database::control_folder(wanted.spec) + "/seeding"}};
  }
  if (!status.transfer_method.empty() && status.transfer_method != "mariabackup") {
    return Change{.words = "hand on copies by mariabackup from now on",
                  .effect = RunSql{.socket = std::string(database::kSocket),
                                   .statements = {"SET GLOBAL wsrep_sst_method='mariabackup'"}}};
  }
  // Consul that is away for a moment does not make a member serve less.
  const bool away = facts.registered && !*facts.registered;
  if (away && status.state == "Synced") return join_service(wanted);
  return Satisfied{};
}

/// A member at an address of the engine's choice is found by nobody.
std::optional<Change> leave_other_address(const Facts& facts, const Wanted& wanted) {
  const std::string other = other_address(facts, wanted);
  if (other.empty()) return std::nullopt;
  const std::string words = "the member, to which the engine gave " + other + " instead of " +
                            wanted.spec.self().overlay_address;
  // A start program hears no signal, and has done nothing that the next would not do again.  One
  // that takes connections and answers none may serve: killed, it would hold up all others.
  const bool deaf = is_deaf(facts);
  Change change =
      deaf ? remove_member(wanted, "remove " + words) : stop(facts, wanted, "stop " + words);
  // Without a socket it serves nobody, and may be on its way for ever: its donor sends elsewhere.
  change.disruptive = !deaf;
  change.revives = true;
  return change;
}

/// Nobody can tell it whether the group went on without it.  It serves nobody, and heard again at
/// the wrong moment it would cost the group rows (last_view.h).  Killed it keeps its last view:
/// where no part had a majority, the others need it to form that again.
InVain end_alone(const Wanted& wanted) {
  return {.limit = kAlone,
          .change = {.words = "end the member, which hears neither a majority nor Consul's leader",
                     .effect = docker::kill_container(database::container_name(wanted.spec))}};
}

/// It says so once it has applied all that it received; where it refuses the agent, as with too
/// many connections, only wsrep-notify does.
bool lacks_majority(const Facts& facts) {
  return facts.status ? facts.status->lacks_majority() : facts.apart && facts.listens;
}

Wait await_majority(const Facts& facts, const Wanted& wanted) {
  const std::string how = facts.status ? facts.status->cluster_status + ", " +
                                             std::to_string(facts.status->size) + " of " +
                                             std::to_string(wanted.spec.peers.size()) + " there"
                                       : "non-Primary, according to wsrep-notify";
  Wait wait = follow_again(Reason::AwaitingGaleraQuorum,
                           "the member is " + how + ": without a majority it serves nobody");
  if (facts.status) {
    wait.progress = {facts.status->cluster_status, std::to_string(facts.status->size)};
  }
  if (!facts.view.consul_tells) wait.in_vain = end_alone(wanted);
  return wait;
}

/// It has no majority, and all of its last view could be there again, but not as they were: some
/// have ended, and wait for its end, too (last_view.h).
bool outlives_its_view(const Facts& facts) {
  return lacks_majority(facts) && !facts.may_be_cut_off && facts.view.consul_tells &&
         !facts.fellows.closed.empty() && facts.fellows.silent.empty();
}

Change end_with_its_view(const Wanted& wanted) {
  return {.words = "end the member, so that its group begins again from the highest position",
          .effect = docker::kill_container(database::container_name(wanted.spec))};
}

}  // namespace

std::optional<Change> tell_view(const Facts& facts) {
  const LastView& last = facts.view;
  std::optional<View> view = last.noted;
  if (last.saved && facts.status && facts.status->serves()) {
    const View served{.epoch = last.epoch,
                      .number = last.saved->number,
                      .uuid = last.saved->uuid,
                      .addresses = facts.status->addresses};
    // Not whole, or of two views, while one follows another.
    const bool whole = served.has(last.self) && served.addresses.size() == last.saved->members;
    if (whole && (!view || served.is_after(*view))) view = served;
  }
  if (!view) return std::nullopt;
  if (!last.consul_tells) {
    if (view == last.noted) return std::nullopt;
    return Change{.words = "note who is in the group, until Consul can be told",
                  .effect = ReplaceFile{.path = std::string(kNotedPath), .text = to_text(*view)},
                  .tells = true};
  }
  if (last.told && !view->is_after(*last.told)) return std::nullopt;
  view->behind = last.behind(*view);
  return Change{
      .words = "tell Consul who is in the group",
      .effect = CallConsul{.method = "PUT", .path = std::string(kViewKey), .body = to_text(*view)},
      .tells = true,
      .look_again_on_failure = true};
}

Result<Decision> follow(const Facts& facts, const Wanted& wanted) {
  // It serves those whom it has.  Taken out of Consul it would send the rest to the others.
  if (facts.full)
    return follow_again(Reason::SqlTooManyConnections,
                        "the member has as many connections as it may have");
  if (facts.locked_out) return let_agent_in(wanted);
  const bool serves = facts.status && facts.status->serves();
  if (!serves && facts.registered.value_or(false)) return deregister();
  if (auto change = leave_other_address(facts, wanted)) return *std::move(change);
  const bool primary = facts.status && facts.status->cluster_status == "Primary";
  if (!primary && may_seed(facts, wanted)) {
    if (is_about_to_seed(facts))
      return follow_again(Reason::BootstrapStarting, "the member takes its token");
    return stop(facts, wanted, "stop the member, which found no Primary, to seed from it");
  }
  // Whoever froze it may be copying its files: it is not for us to let it go on.
  if (facts.member->status == "paused") {
    return follow_again(Reason::MemberFrozen,
                        "a person: the member is frozen and serves nobody. `docker unpause " +
                            database::container_name(wanted.spec) + "` there, and it goes on");
  }
  // Without a socket, and for ever: it waits for all of its last view.
  if (facts.view.is_left_behind() && !facts.others_serve && looks_for_group(facts)) {
    return stop(facts, wanted,
                "end the member, which waits for a view that the group has left behind");
  }
  if (facts.status) {
    if (auto ours = is_of_this_cluster(*facts.status, wanted); !ours)
      return std::move(ours).error();
  }
  if (outlives_its_view(facts)) return end_with_its_view(wanted);
  const bool apart = facts.status ? !primary : lacks_majority(facts);
  if (apart && facts.view.is_left_behind() && !facts.others_serve) {
    return Change{.words = "end the member, which the group went on without",
                  .effect = docker::stop_container(database::container_name(wanted.spec), 0)};
  }
  if (facts.applies_nothing()) return begin_again(facts, wanted);
  if (lacks_majority(facts) && !facts.may_be_cut_off) return await_majority(facts, wanted);
  if (!facts.status) {
    return follow_its_way(facts, Reason::MemberStarting, "the member " + phase(facts.log));
  }
  const Status& status = *facts.status;
  if (!serves) return follow_joiner(facts, wanted);
  if (status.last_committed < wanted.highest_seqno) {
    return follow_again(Reason::MemberBehindHighWaterMark,
                        "the member stands at " + std::to_string(status.last_committed) +
                            ", below " + std::to_string(wanted.highest_seqno) + " on record");
  }
  return settle(facts, wanted);
}

}  // namespace skep::agent::galera
