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
constexpr Duration kSwarmSilence{60'000};
/// The longest pause after which an engine begins its swarm anew, where it does so by itself.
constexpr Duration kSwarmBeginsAnew{30'000};
/// Managers hear of a new worker at once, and elect a leader in seconds.
constexpr Duration kPromotionLate{120'000};

// The engine itself gives a join 20 s and then goes on in the background.
constexpr Duration kJoinDeadline{30'000};
constexpr Duration kInitDeadline{30'000};
constexpr Duration kLeaveDeadline{30'000};
// Without a Primary it writes nothing, and while it looks for its group it hears no signal.
constexpr std::uint32_t kMemberGrace = 30;
constexpr std::string_view kPort = ":2377";

Change post(std::string words, std::string path, const nlohmann::json& body, Duration deadline) {
  return {.words = std::move(words),
          .effect = CallDocker{.method = "POST",
                               .path = std::move(path),
                               .body = body.is_null() ? "" : body.dump(),
                               .deadline = deadline}};
}

/// On the managers' list: nothing on this node changes by it, so that one in maintenance does it,
/// too.  Another manager may be there first.
Change of_list(const std::string& entry_id, Change change) {
  change.tells = true;
  change.look_again_on_failure = true;
  change.retry_key = std::get<CallDocker>(change.effect).method + " " + entry_id;
  return change;
}

Change leave(std::string words) {
  return post(std::move(words), "/swarm/leave?force=true", nlohmann::json(), kLeaveDeadline);
}

Change init(std::string words, const Wanted& wanted, bool from_its_state) {
  return post(std::move(words), "/swarm/init",
              {{"ListenAddr", wanted.address + std::string(kPort)},
               {"AdvertiseAddr", wanted.address},
               {"DataPathAddr", wanted.address},
               {"ForceNewCluster", from_its_state},
               {"Spec", nlohmann::json::object()}},
              kInitDeadline);
}

Change found_swarm(const Wanted& wanted) {
  Change change = init("found the swarm", wanted, false);
  // "Already in a swarm" after a cut: look whose it is.
  change.look_again_on_failure = true;
  return change;
}

Result<Decision> come_in(const Wanted& wanted) {
  switch (wanted.swarm.act) {
    case protocol::SwarmAct::Wait:
      return Wait{.reason = Reason::AwaitingSwarmInit, .words = "the swarm's first manager"};
    case protocol::SwarmAct::Init:
      return found_swarm(wanted);
    case protocol::SwarmAct::Join:
      break;
  }
  std::vector<std::string> others;
  for (const std::string& manager : wanted.swarm.managers) {
    if (manager != wanted.address + std::string(kPort)) others.push_back(manager);
  }
  if (others.empty() || wanted.swarm.join_token.empty()) {
    return Wait{.reason = Reason::AwaitingSwarmInit, .words = "the swarm's first manager"};
  }
  const std::string at = wanted.address + std::string(kPort);
  return post("join the swarm at " + others.front(), "/swarm/join",
              {{"ListenAddr", at},
               {"AdvertiseAddr", wanted.address},
               {"DataPathAddr", wanted.address},
               {"RemoteAddrs", others},
               {"JoinToken", wanted.swarm.join_token.reveal()}},
              kJoinDeadline);
}

/// "Mon, 21 Jun 2026 01:41:00 UTC" behind the mark, as docker::seconds_between reads it; empty:
/// there is none.
std::string time_behind(const std::string& words, std::string_view mark) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::size_t at = words.find(mark);
  if (at == std::string::npos) return "";
  int day = 0;
  int year = 0;
  std::array<char, 4> name{};
  std::array<char, 9> time{};
  const int read = std::sscanf(words.c_str() + at + mark.size(), "%*3s, %2d %3s %4d %8s", &day,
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
Wait begin_again(const Facts& facts) {
  const auto words = [&](const std::string& by_itself) {
    return "this engine's swarm, which has ended (" + facts.info.swarm_error + "). " + by_itself +
           ". Where that does not help though its disk has room, and other managers stand: "
           "`docker swarm leave --force` there, and it comes in anew";
  };
  // Without `progress`, so that the timeout below starts only when the member has stopped.
  if (facts.member && facts.member->running()) {
    return {.reason = Reason::SwarmComponentFailed, .words = words("The engine tries again")};
  }
  const std::string seconds = std::to_string(kSwarmBeginsAnew / std::chrono::seconds(1));
  return {.reason = Reason::SwarmComponentFailed,
          .words = words("The agent restarts the engine after " + seconds + " s"),
          .in_vain = InVain{kSwarmBeginsAnew,
                            restart_engine("restart the engine, whose swarm did not begin")},
          .progress = {facts.info.swarm_error}};
}

/// Its swarm fails so where the certificate is not valid.  After a boot the clock may be set a
/// moment later.
std::optional<Decision> mind_certificate(const Facts& facts) {
  const std::string& why = facts.info.swarm_error;
  const auto since_begin =
      docker::seconds_between(time_behind(why, " not valid before "), facts.info.system_time);
  const auto since_end =
      docker::seconds_between(time_behind(why, " not valid after "), facts.info.system_time);
  if (since_begin && *since_begin < 0) {
    return Wait{.reason = Reason::SwarmCertificateNotYetValid,
                .words = "the clock, by which the swarm's certificate is not valid yet"};
  }
  if (since_end && *since_end >= 0) {
    return Wait{.reason = Reason::SwarmCertificateExpired,
                .words =
                    "a person: the swarm's certificate ended while this node was off. `docker "
                    "swarm leave --force` there, and it comes in anew"};
  }
  if (!since_begin && !since_end) return std::nullopt;
  return restart_engine("restart the engine, which started by a wrong clock and left its swarm");
}

/// "pending" and "error": on the way in, a member whose majority is away, or one that failed.
Result<Decision> half_in(const Facts& facts) {
  const std::string& why = facts.info.swarm_error;
  if (facts.is_member()) {
    if (auto decision = mind_certificate(facts)) return *std::move(decision);
    if (facts.info.swarm_state == "error") return begin_again(facts);
    return Wait{.reason = Reason::AwaitingSwarmQuorum,
                .words = "the swarm's managers: too few of them are there" +
                         (why.empty() ? "" : " (" + why + ")")};
  }
  if (facts.info.swarm_state == "error") {
    return leave("leave the swarm that this node never got into: " + why);
  }
  return Wait{.reason = Reason::SwarmJoinPending,
              .words = "the swarm takes this node in" + (why.empty() ? "" : ": " + why)};
}

Change note(const Wanted& wanted, QuorumRecoveryState state) {
  return write_recovery_marker(std::string(kRegainedPath), wanted.swarm.regain, state);
}

/// The managers went on without this one.  Its member hangs on the overlay, which goes with the
/// swarm, and is stopped in order before that.
Decision enter_anew(const Facts& facts, const Wanted& wanted) {
  if (facts.info.swarm_state == "inactive") return note(wanted, QuorumRecoveryState::Rejoined);
  if (facts.member && facts.member->running()) {
    return Change{.words = "stop the member: its swarm is left",
                  .effect = docker::stop_container(wanted.member, kMemberGrace),
                  .disruptive = true};
  }
  Change change = leave("leave the swarm, whose managers went on without this node");
  change.disruptive = true;
  return change;
}

/// The majority is gone for good.  Where the managers answer, none of it has to be given up; after
/// it was given up this one is the only manager.
Result<Decision> go_on_alone(const Facts& facts, const Wanted& wanted) {
  if (facts.info.swarm_state == "inactive") {
    // A `down` came between: there is another swarm now, or this node is to make it.
    const auto& swarm = wanted.swarm;
    if (swarm.act == protocol::SwarmAct::Init || !swarm.managers.empty()) {
      return note(wanted, QuorumRecoveryState::LeaderPresent);
    }
    return refusal(
        Reason::NoSwarmToRecover,
        "this engine is in no swarm: there is none to go on from alone. Bring a node back "
        "that was left out: it is taken in again before the seed");
  }
  // Also for a recovery before this one, which was begun anew before the ledger heard of it.
  const bool tried = facts.regained.state == QuorumRecoveryState::Started ||
                     facts.regained.state == QuorumRecoveryState::Forced;
  if (facts.managers_answer)
    return note(wanted, tried && facts.managers == 1 ? QuorumRecoveryState::Forced
                                                     : QuorumRecoveryState::LeaderPresent);
  if (!facts.regained.in_progress(wanted.swarm.regain))
    return note(wanted, QuorumRecoveryState::Started);
  return init("go on as the swarm's only manager", wanted, true);
}

/// Typed where it is read, without the node, it would end the swarm of that machine's own engine.
std::string leave_by_hand(const Wanted& wanted) {
  return "skep ssh " + wanted.node + " -- docker swarm leave --force";
}

Explanation if_not_needed(const Wanted& wanted) {
  return {.fix = {"if nothing needs that swarm:  " + leave_by_hand(wanted) +
                  "   (ends its services there; with its last manager they and its secrets are "
                  "gone for good)"}};
}

/// An engine keeps the address that it entered with.
Explanation if_moved(const Wanted& wanted) {
  return {.fix = {"if the host has that one still, write it in skep.yaml as its private_address",
                  "if it has moved, and other managers stand:  " + leave_by_hand(wanted) +
                      "   then `skep up`: it joins anew",
                  "if all have moved, or it is the only manager:  skep down, then skep up   (the "
                  "data stays)"}};
}

/// This node never entered it for us.
bool is_somebody_elses(const Facts& facts, const Wanted& wanted) {
  if (facts.info.swarm_state == "inactive" || facts.member_of) return false;
  if (!facts.cluster.empty() && facts.cluster == wanted.swarm.cluster) return false;
  return std::ranges::none_of(facts.info.swarm_managers, [&](const std::string& manager) {
    const std::string address = manager.substr(0, manager.rfind(':'));
    return address != wanted.address && wanted.managers.contains(address);
  });
}

Error leave_it_to_him(const Facts& facts, const Wanted& wanted) {
  const std::string& known = wanted.swarm.cluster;
  const std::string& here = facts.cluster.empty() ? facts.info.swarm_state : facts.cluster;
  return refusal(Reason::ForeignSwarm,
                 "this engine is in a swarm already (" + here + "), and this cluster " +
                     (known.empty() ? "has none yet" : "has its own, " + known),
                 if_not_needed(wanted));
}

/// Whose it is comes first: nobody is told to leave somebody else's for an address.
Result<void> is_ours(const Facts& facts, const Wanted& wanted) {
  const std::string& known = wanted.swarm.cluster;
  // A manager without a leader does not tell; one whose swarm has ended never gets one.
  const std::string here = facts.cluster.empty() ? facts.member_of.value_or("") : facts.cluster;
  if (!known.empty() && !here.empty() && here != known) {
    return refusal(Reason::SwarmConflict,
                   "this engine is in another swarm: " + here + "; this cluster's is " + known +
                       ". Where an older copy of the ledger made that one, `skep "
                       "down` ends both, and `skep up` makes one");
  }
  if (facts.info.swarm_address != wanted.address) {
    return refusal(Reason::SwarmAddressMismatch,
                   "the engine advertises " + facts.info.swarm_address + " in its swarm, not " +
                       wanted.address,
                   if_moved(wanted));
  }
  return {};
}

/// It is down, so that the managers hold their majority the better without it.
Change take_vote(const LeftOver& entry) {
  return of_list(entry.id,
                 post("count no more with a manager that came in again under another entry",
                      "/nodes/" + entry.id + "/update?version=" + std::to_string(entry.version),
                      {{"Role", "worker"}, {"Availability", "active"}}, kLeaveDeadline));
}

/// Once its vote is gone.  Where a look is too early, the next one will do, but for the node whose
/// addresses it holds.
std::optional<Decision> strike_off(const LeftOver& entry) {
  if (!entry.votes) {
    return of_list(
        entry.id,
        {.words = "take an entry off the swarm's list that came in again under another",
         .effect = CallDocker{.method = "DELETE", .path = "/nodes/" + entry.id + "?force=true"}});
  }
  if (!entry.own) return std::nullopt;
  return Wait{.reason = Reason::StaleSwarmEntry,
              .words = "the swarm's managers go on without this node's former entry",
              .again = Duration(500)};
}

Change remember(const std::string& cluster) {
  return {.words = "remember the swarm " + cluster,
          .effect = ReplaceFile{.path = std::string(kMemberPath), .text = cluster + "\n"}};
}

/// Its engine has lost its session with the managers, and attaches nothing for as long as it runs
/// (seen after the manager that it spoke to had died).
InVain speak_again(Duration silence) {
  return {
      .limit = silence,
      .change = restart_engine("restart the engine, which the swarm's managers hear nothing of")};
}

/// Its engine does not know the swarm's id, but who the managers are.
Result<Decision> stay_as_worker(const Facts& facts, const Wanted& wanted) {
  const auto is_of_ours = [&](const std::string& manager) {
    const auto peer = wanted.managers.find(manager.substr(0, manager.rfind(':')));
    return peer != wanted.managers.end();
  };
  const auto& managers = facts.info.swarm_managers;
  if (!managers.empty() && std::ranges::none_of(managers, is_of_ours)) {
    return refusal(Reason::ForeignSwarm,
                   "this engine is in another swarm: that of the manager " + managers.front(),
                   if_not_needed(wanted));
  }
  // Those who could make it a manager wait at their gate for just that swarm.  A founder whose
  // engine has just started may pass for a worker, and has no manager but itself.
  const auto is_another = [&](const std::string& manager) {
    return manager != wanted.address + std::string(kPort);
  };
  if (wanted.swarm.act == protocol::SwarmAct::Init && std::ranges::any_of(managers, is_another)) {
    return refusal(
        Reason::SwarmConflict,
        "this engine is to found the swarm, and is a worker in one already. Where another "
        "copy of the ledger made that, `skep down` ends it, and `skep up` makes one");
  }
  const std::string& cluster = wanted.swarm.cluster;
  if (!cluster.empty() && facts.member_of != cluster) return remember(cluster);
  if (wanted.manager) {
    // They do so at once where they hear it; a worker cannot ask them whether they do.
    return Wait{.reason = Reason::AwaitingSwarmPromotion,
                .words = "the swarm's managers make this node one of them",
                .again = Duration(500),
                .in_vain = speak_again(kPromotionLate)};
  }
  return Satisfied{};
}

/// Of a host that was taken out of skep.yaml, or is to be a manager no more: its vote would count
/// against the others for as long as it is away.  But two of three spare as few as two of two, and
/// its name may only be misspelled: the third stays until another is to take its place.
std::optional<Change> count_without(const Facts& facts, const Wanted& wanted) {
  const auto named = std::ranges::count_if(
      wanted.managers, [](const auto& one) { return one.second && !one.first.empty(); });
  const bool keeps_third = facts.managers == 3 && named == 2;
  for (const Other& one : facts.gone) {
    const bool again = std::ranges::any_of(
        facts.others, [&](const Other& other) { return other.address == one.address; });
    const auto role = wanted.managers.find(one.address);
    const bool stays = !again && (role == wanted.managers.end() ? keeps_third : role->second);
    if (!one.manager || one.address.empty() || stays) continue;
    Change change = post("count no more with the manager that was at " + one.address,
                         "/nodes/" + one.id + "/update?version=" + std::to_string(one.version),
                         {{"Role", "worker"}, {"Availability", one.availability}}, kLeaveDeadline);
    return of_list(one.id, std::move(change));
  }
  return std::nullopt;
}

/// While one is away no vote is taken from one that is there: another manager, by an older goal,
/// may take a second one at the same moment.
bool all_managers_answer(const Facts& facts) {
  const auto others = std::ranges::count_if(facts.others, &Other::answers);
  return 1 + static_cast<std::size_t>(others) >= facts.managers;
}

/// Who is a manager only managers say: where the cluster has grown, or somebody said otherwise.
std::optional<Change> give_role(const Facts& facts, const Wanted& wanted) {
  for (const Other& other : facts.others) {
    const auto role = wanted.managers.find(other.address);
    if (role == wanted.managers.end() || role->second == other.manager) continue;
    if (other.manager && !all_managers_answer(facts)) continue;
    const std::string name = role->second ? "manager" : "worker";
    Change change = post("make " + other.address + " a " + name + " of the swarm",
                         "/nodes/" + other.id + "/update?version=" + std::to_string(other.version),
                         {{"Role", name}, {"Availability", other.availability}}, kLeaveDeadline);
    return of_list(other.id, std::move(change));
  }
  return std::nullopt;
}

Result<Decision> stay_in(const Facts& facts, const Wanted& wanted) {
  if (auto ours = is_ours(facts, wanted); !ours) return std::move(ours).error();
  if (!facts.info.swarm_manager) return stay_as_worker(facts, wanted);
  // Another manager makes it a worker.
  if (!wanted.manager) return Satisfied{};
  if (!facts.managers_answer) {
    return Wait{.reason = Reason::AwaitingSwarmLeader,
                .words = "the swarm's managers elect a leader",
                .again = Duration(500)};
  }
  // Before its successor gets a vote: were that machine lost again, half of four would be dead.
  if (facts.left_over && facts.left_over->keeps_vote()) return take_vote(*facts.left_over);
  // Also one whose own engine lost its session: the others may wait for nobody else, and it for
  // them to serve before it restarts that.
  if (auto change = give_role(facts, wanted)) {
    // A vote that is away for good goes first: beside it the new one would be needed at once, and
    // who gives permits knows the named ones only.
    return count_without(facts, wanted).value_or(*std::move(change));
  }
  if (facts.node_state != "ready" || facts.reachability != "reachable") {
    Wait wait{.reason = Reason::SwarmNodeNotReady,
              .words = "the swarm's managers call this node " +
                       (facts.node_state.empty() ? "unknown" : facts.node_state) + ", " +
                       (facts.reachability.empty() ? "not yet a manager" : facts.reachability),
              .again = Duration(500),
              .progress = {facts.node_state, facts.reachability}};
    if (facts.node_state == "down") wait.in_vain = speak_again(kSwarmSilence);
    return wait;
  }
  if (facts.left_over) {
    if (auto decision = strike_off(*facts.left_over)) return *decision;
  }
  if (facts.member_of != facts.cluster) return remember(facts.cluster);
  if (auto change = count_without(facts, wanted)) return *std::move(change);
  return Satisfied{};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  const std::string& state = facts.info.swarm_state;
  const bool elsewhere = is_somebody_elses(facts, wanted);
  if (wanted.down) {
    if (elsewhere) return Satisfied{};
    if (state != "inactive") return leave("leave the swarm");
    if (!facts.member_of) return Satisfied{};
    return Change{.words = "forget the swarm", .effect = RemoveFile{std::string(kMemberPath)}};
  }
  if (elsewhere) return leave_it_to_him(facts, wanted);
  if (state != "locked" && !facts.regained.done(wanted.swarm.regain)) {
    if (wanted.swarm.regain.anew) return enter_anew(facts, wanted);
    return go_on_alone(facts, wanted);
  }
  if (state == "inactive") {
    // Left behind by somebody's `docker swarm leave`.
    if (facts.is_member()) {
      return Change{.words = "forget the swarm that was left",
                    .effect = RemoveFile{std::string(kMemberPath)}};
    }
    auto entry = come_in(wanted);
    const bool enters = entry && std::holds_alternative<Change>(*entry);
    if (!enters || facts.member_of) return entry;
    return Change{.words = "note that this node enters a swarm",
                  .effect = ReplaceFile{.path = std::string(kMemberPath), .text = "\n"}};
  }
  if (state == "locked") {
    return refusal(Reason::SwarmLocked, "the swarm is locked",
                   {.fix = {"on another manager:  docker swarm unlock-key   (prints the key)",
                            "on this node:        docker swarm unlock       (asks for it)"}});
  }
  if (state != "active") return half_in(facts);
  return stay_in(facts, wanted);
}

}  // namespace skep::agent::swarm
