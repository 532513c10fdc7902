#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>

#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/inconsistency.h"

namespace skep::agent::galera {
namespace {

using protocol::SeedKind;

// packaging/database/README.md: what the start program itself refuses.  64 is a
// token it did not take, which is out of the way at the next start.
constexpr int kNotEmpty = 65;
constexpr int kLastRefusal = 69;
// A member that lived so long before it ended did not end for how it was started.
constexpr std::int64_t kLivedSeconds = 600;
constexpr std::int64_t kPauseMostSeconds = 30;
constexpr std::uint32_t kPauseDoublings = 5;
constexpr Duration kSoon{300};

/// This node is to seed in this epoch and has not begun.
bool seed_is_due(const Facts& facts, const Wanted& wanted) {
  return is_seeder(wanted) && facts.begun < wanted.spec.galera.epoch;
}

/// The very first seed was begun here and ended before anybody knew its UUID.
bool first_seed_was_cut(const Facts& facts, const Wanted& wanted) {
  return facts.seeding && wanted.spec.galera.state_uuid.empty() && !facts.has_state();
}

/// The group went on from another branch, where all is that counts; once in an epoch.
bool gives_up_state(const Facts& facts, const Wanted& wanted) {
  const auto& galera = wanted.spec.galera;
  return galera.anew && facts.begun < galera.epoch && !is_seeder(wanted);
}

bool start_was_refused(const Facts& facts) {
  if (!facts.member || facts.member->status != "exited") return false;
  return facts.member->exit_code >= kNotEmpty && facts.member->exit_code <= kLastRefusal;
}

/// mariadbd ends with "[ERROR] Aborting", whatever it was: the error before that tells.
std::string last_words(const Facts& facts) {
  if (facts.log.empty()) return "no words";
  const auto says = [](std::string_view words) {
    return [words](const std::string& line) { return line.find(words) != std::string::npos; };
  };
  if (says("skep-db-start: refused: ")(facts.log.back())) return facts.log.back();
  const auto end = std::find_if(facts.log.rbegin(), facts.log.rend(), says("[ERROR] Aborting"));
  if (end == facts.log.rend()) return facts.log.back();
  const auto cause = std::find_if(std::next(end), facts.log.rend(), says("[ERROR] "));
  return cause == facts.log.rend() ? facts.log.back() : *cause;
}

std::string token(const Facts& facts, const Wanted& wanted) {
  const auto& galera = wanted.spec.galera;
  const std::string epoch = std::to_string(galera.epoch);
  if (seed_is_due(facts, wanted)) {
    if (galera.seed == SeedKind::Empty) return "seed-empty " + epoch + "\n";
    // Without a position the start program refuses the bootstrap.
    const std::string from = galera.seed_position ? to_string(*galera.seed_position) : "";
    return "seed-from " + epoch + " " + from + "\n";
  }
  if (gives_up_state(facts, wanted)) return "join-anew " + epoch + "\n";
  const bool may_take_rsync = galera.fresh && facts.data_empty && galera.epoch > 0 &&
                              facts.begun <= galera.epoch && !is_seeder(wanted);
  return may_take_rsync ? "join-rsync " + epoch + "\n" : "";
}

/// How long a member that ended so often rests before the next start.
std::int64_t pause_seconds(std::uint32_t in_a_row) {
  if (in_a_row <= 1) return 0;
  return std::min(kPauseMostSeconds, std::int64_t{1} << std::min(in_a_row - 2, kPauseDoublings));
}

/// The end of the last run: counted, then waited for.  A seed does not rest: all wait for it.
std::optional<Decision> rest_after_crash(const Facts& facts, const Wanted& wanted) {
  const docker::Container& member = *facts.member;
  if (!member.failed()) return std::nullopt;
  const Crashes before = facts.crashes.value_or(Crashes{});
  if (before.finished_at != member.finished_at) {
    const auto lived = docker::seconds_between(member.started_at, member.finished_at);
    const bool alone = lived && *lived >= kLivedSeconds;
    const Crashes now{.in_a_row = alone ? 1 : before.in_a_row + 1,
                      .finished_at = member.finished_at};
    return Change{.words = "count the end of " + database::container_name(wanted.spec) + " (exit " +
                           std::to_string(member.exit_code) + ")",
                  .effect = ReplaceFile{.path = std::string(kCrashesPath), .text = to_text(now)}};
  }
  const std::int64_t pause = seed_is_due(facts, wanted) ? 0 : pause_seconds(before.in_a_row);
  const auto rested = docker::seconds_between(member.finished_at, facts.info.system_time);
  if (!rested || *rested < 0 || *rested >= pause) return std::nullopt;
  return Wait{.reason = Reason::MemberCrashLoop,
              .words = database::container_name(wanted.spec) + " ended with exit " +
                       std::to_string(member.exit_code) + ", " + std::to_string(before.in_a_row) +
                       " times in a row; starts again in " + std::to_string(pause - *rested) +
                       " s; it said: " + last_words(facts),
              .again = std::chrono::seconds(std::min<std::int64_t>(pause - *rested, 5))};
}

/// A seed that was refused is not tried again without its token: the next epoch decides.
Result<void> may_start_again(const Facts& facts, const Wanted& wanted) {
  const bool joins_as_it_is = !seed_is_due(facts, wanted) && !gives_up_state(facts, wanted);
  // If the database was left open, the start program first checks whether the member had applied
  // the surplus write sets, which closes it (galera.md 2.9).
  const bool unverified = facts.database_open && !start_was_refused(facts);
  if (facts.ahead && !unverified && joins_as_it_is) {
    return refusal(
        Reason::DataAheadOfCluster,
        "this member holds transactions that its group does not have. It is not started "
        "again: it would take a whole copy, and they would be gone. Where no member serves, "
        "`skep recover` goes on from the highest. Else save what is wanted, then take " +
            database::data_folder(wanted.spec) + " away, and it joins anew");
  }
  if (seed_was_refused(facts, wanted)) {
    return refusal(Reason::BootstrapRefused,
                   "the seed was refused (exit " + std::to_string(facts.member->exit_code) +
                       "): " + last_words(facts),
                   {.fix = {"mend what it says; `skep up` seeds in a new epoch, from where each "
                            "node stands then"}});
  }
  // Joining anew, the start program puts such data aside; where it cannot, it has refused.
  const bool stay = joins_as_it_is || (gives_up_state(facts, wanted) && start_was_refused(facts));
  if (facts.of_no_member && stay) {
    return refusal(Reason::DataWithoutGaleraState,
                   "the data here are a database without grastate.dat, as a backup is; the "
                   "cluster's copy would replace it. Nothing was touched",
                   {.fix = {"save what is wanted, and move " + database::data_folder(wanted.spec) +
                            " elsewhere; with `skep up` it joins anew"}});
  }
  return {};
}

/// Nothing where the seed may begin now.
std::optional<Wait> before_seed(const Facts& facts, const Wanted& wanted) {
  const std::string epoch = "epoch " + std::to_string(wanted.spec.galera.epoch);
  if (seed_is_due(facts, wanted)) {
    if (may_seed(facts, wanted)) return std::nullopt;
    if (!wanted.assigned)
      return Wait{.reason = Reason::AwaitingBootstrapOrder,
                  .words = "the coordinator's own word to seed " + epoch};
    return Wait{.reason = Reason::AwaitingEpochPromise, .words = "this node's promise of " + epoch};
  }
  if (first_seed_was_cut(facts, wanted)) {
    return Wait{.reason = Reason::BootstrapInterrupted,
                .words = "the first seed was cut in " + epoch + "; the next epoch mends it"};
  }
  return std::nullopt;
}

std::optional<Decision> put_token(const Facts& facts, const Wanted& wanted) {
  const std::string path = database::control_folder(wanted.spec) + "/token";
  const std::string due = token(facts, wanted);
  if (facts.token && *facts.token != due) {
    return Change{.words = "remove a stale token", .effect = RemoveFile{.path = path}};
  }
  if (due.empty() || facts.token) return std::nullopt;
  const std::string words = "give the token " + due.substr(0, due.size() - 1);
  return Change{.words = words, .effect = ReplaceFile{.path = path, .text = due, .mode = 0600}};
}

/// From its first start after a seed on, its saved view is of that epoch.
std::optional<Change> note_epoch(const Facts& facts, const Wanted& wanted) {
  const LastView& view = facts.view;
  const bool joins = view.told && view.told->epoch == view.epoch && facts.begun < view.epoch;
  // Its start program notes the epoch of a token.
  if (!joins || !token(facts, wanted).empty()) return std::nullopt;
  return Change{.words = "note the epoch that it joins",
                .effect = ReplaceFile{.path = database::control_folder(wanted.spec) + "/epoch",
                                      .text = std::to_string(view.epoch) + "\n"}};
}

/// What a census left must be gone before the data moves on.
std::optional<Decision> end_census(const Facts& facts) {
  if (facts.recovery && facts.recovery->running()) {
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .words = "a recovery runs on the data",
                .again = Duration(500)};
  }
  if (facts.recovery) {
    return Change{.words = "remove the recovery's container",
                  .effect = docker::remove_container(std::string(database::kRecoverContainer))};
  }
  if (facts.position_kept) {
    return Change{.words = "forget the position, which a start changes",
                  .effect = RemoveFile{.path = std::string(database::kPositionPath)}};
  }
  return std::nullopt;
}

/// An engine that was cut in the middle of a start may keep the port of a container that it has no
/// more, for as long as it runs (seen after a power cut of 2 s into a start: no later start did).
Result<std::optional<Change>> free_port(const Facts& facts, const Wanted& wanted) {
  if (!facts.port_is_taken()) return std::nullopt;
  if (facts.port_hears) {
    const auto& spec = wanted.spec;
    return refusal(Reason::PortInUse,
                   "port " + std::to_string(spec.galera.client_port) + " on " +
                       spec.self().private_address +
                       " is in use, by another container or program: take that off "
                       "(docker ps; ss -ltnp), or set another galera.client.port in skep.yaml");
  }
  return mind_attempts(facts.held, *facts.member, kPortHeldPath,
                       "restart the engine, which kept the member's port from it");
}

std::optional<Change> attach_again(const Facts& facts) {
  const auto most = attaches_nothing_after(*facts.member, facts.info);
  if (!most) return std::nullopt;
  return mind_attempts(facts.held, *facts.member, kPortHeldPath,
                       "restart the engine, which attached the member to no network", *most);
}

std::optional<Decision> remove_what_cannot_start(const Facts& facts, const Wanted& wanted) {
  const docker::Container& member = *facts.member;
  if (docker::lost_its_network(member)) {
    return remove_member(wanted, "remove the container, which lost its network: " + member.error);
  }
  if (member.status != "created" && member.status != "exited") {
    return remove_member(wanted, "remove a container that is " + member.status);
  }
  if (const std::string other = other_address(facts, wanted); !other.empty()) {
    return remove_member(wanted, "remove the container, to which the engine gave " + other);
  }
  if (member.config() != database::config_fingerprint(wanted.spec, wanted.host)) {
    return remove_member(wanted, "remove the container: it should be made otherwise");
  }
  // One that an older agent made has no place to which its data could be renamed.
  const bool has_volume = member.labels.contains(std::string(database::kVolumeLabel));
  if (!has_volume && gives_up_state(facts, wanted)) {
    return remove_member(wanted, "remove the container, which could not put its data aside");
  }
  return std::nullopt;
}

/// Its last group lacked somebody.
bool is_parted(const Facts& facts, const Wanted& wanted) {
  return facts.view.saved->members < wanted.spec.peers.size() ||
         knows_an_unnamed(wanted.spec, facts.view);
}

/// Whoever has a last view may be the one that the group went on without, also where that view was
/// of all.  A group that lacks somebody forms again only where somebody served in it (last_view.h).
/// A seed asks nobody.
std::optional<Wait> before_the_last_view(const Facts& facts, const Wanted& wanted) {
  const LastView& view = facts.view;
  if (!view.saved || seed_is_due(facts, wanted)) return std::nullopt;
  if (!view.consul_tells) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .words = "Consul's leader, who knows whom the group went on without",
                .again = kSoon};
  }
  // Where there is a Primary its members tell of it, and this is left behind.
  if (may_form(facts, wanted)) return std::nullopt;
  if (facts.unsure) {
    return Wait{.reason = Reason::SchemaChangeInterrupted,
                .words =
                    "a Primary: it ended in a schema change, and forms no group by itself. Where "
                    "every node is there, `skep up` seeds from the highest position",
                .again = kSoon};
  }
  return Wait{.reason = Reason::SavedViewNotServed,
              .words = "a Primary: it was last in a group of " +
                       std::to_string(view.saved->members) +
                       " in which nobody is known to have served, and which may lack rows. Where "
                       "every node is there, `skep up` seeds from the highest position",
              .again = kSoon};
}

/// Without it the member can only join a Primary.
Change forget_view(const Wanted& wanted) {
  return {.words = "forget its last view, after which the group went on",
          .effect = RemoveFile{database::data_folder(wanted.spec) + "/" + std::string(kSavedView)}};
}

/// With its last view it begins only once nobody outlives that (last_view.h).  To wait for a silent
/// one costs nothing: without it the view does not form.  Nor to wait for a Primary's next view:
/// until then that turns it away (seen: Synced 16 to 26 s after its end, and 9 s so).
std::optional<Wait> let_view_end(const Facts& facts, const Wanted& wanted) {
  const Ports& fellows = facts.fellows;
  if (seed_is_due(facts, wanted)) return std::nullopt;
  // Nobody tells of the next view where no agent gets an answer from its member.
  if (facts.others_serve && !fellows.open.empty()) {
    return Wait{.reason = Reason::AwaitingEviction,
                .words = "its group to notice that it ended",
                .again = kSoon,
                .in_vain = InVain{.limit = kAlone, .change = forget_view(wanted)}};
  }
  if (!fellows.silent.empty()) {
    return Wait{
        .reason = Reason::SavedViewPeersUnreachable,
        .words = fmt::format("a Primary, or the members of its last view: no answer from {}",
                             fmt::join(fellows.silent, " ")),
        .again = kSoon};
  }
  if (fellows.open.empty()) return std::nullopt;
  return Wait{
      .reason = Reason::SavedViewPeersRunning,
      .words = fmt::format("the end of the database on {}, which outlived its group and may lack "
                           "the last rows. The agent there ends it, unless its node is paused",
                           fmt::join(fellows.open, " ")),
      .again = kSoon};
}

/// Whoever the last view went on without must have ended.  One that is silent and alive has ended
/// itself by the time that this takes (join.cc).
std::optional<Wait> let_others_end(const Facts& facts, const Wanted& wanted, const Change& start) {
  const std::vector<protocol::Peer> others = outsiders(wanted.spec, facts.view);
  const bool waits = !facts.outsiders.open.empty() || !facts.outsiders.silent.empty();
  if (!waits || seed_is_due(facts, wanted)) return std::nullopt;
  std::string who;
  bool named = true;
  for (const protocol::Peer& peer : others) {
    named = named && !peer.node.empty();
    who += (who.empty() ? "" : " ") + (peer.node.empty() ? peer.private_address : peer.node.value);
  }
  const std::string end = "the end of the database on " + who +
                          ": the group went on without it, and heard now it would take the group "
                          "back to where it stands. ";
  if (facts.outsiders.open.empty()) {
    return Wait{.reason = Reason::EvictedPeerUnreachable,
                .words = end + "It is silent, and ends by itself within a minute if it lives",
                .again = kSoon,
                .in_vain = InVain{.limit = kEndsWhenAlone, .change = start},
                .progress = {who}};
  }
  return Wait{.reason = Reason::EvictedPeerRunning,
              .words = end + "It ends by itself, " +
                       (named ? "unless " + who + " is paused: `skep resume " + who + "`"
                              : "once skep.yaml names that node again"),
              .again = kSoon};
}

/// Whoever is not in the last view keeps the others from forming it again (last_view.h).
std::optional<Wait> let_group_form(const Facts& facts, const Wanted& wanted, const Change& start) {
  if (!facts.view.is_outside() || facts.others_serve || seed_is_due(facts, wanted)) {
    return std::nullopt;
  }
  return Wait{.reason = Reason::AwaitingPrimary,
              .words = "a Primary to join: those who were last in it form it again first",
              .again = kSoon,
              .in_vain = InVain{.limit = kEndsWhenAlone, .change = start}};
}

Change create_or_heal(const Facts& facts, const Wanted& wanted) {
  const std::string name = database::container_name(wanted.spec);
  if (facts.network) {
    const auto& attached = facts.network->endpoints;
    if (std::find(attached.begin(), attached.end(), name) != attached.end()) {
      return {.words = "take off the endpoint that a former " + name + " left",
              .effect = docker::forget_endpoint(wanted.spec.network.name, name)};
    }
  }
  return {.words = "make the container " + name,
          .effect = docker::create_container(name, database::member(wanted.spec, wanted.host))};
}

}  // namespace

bool may_form(const Facts& facts, const Wanted& wanted) {
  if (facts.unsure && !facts.running()) return false;
  return facts.view.saved && (!is_parted(facts, wanted) || facts.view.is_served());
}

bool is_seeder(const Wanted& wanted) {
  const auto& galera = wanted.spec.galera;
  return galera.seeder == wanted.spec.node && galera.seed != SeedKind::None && galera.epoch > 0;
}

bool seed_was_refused(const Facts& facts, const Wanted& wanted) {
  return is_seeder(wanted) && facts.begun == wanted.spec.galera.epoch && start_was_refused(facts);
}

bool may_seed(const Facts& facts, const Wanted& wanted) {
  return seed_is_due(facts, wanted) && wanted.assigned &&
         wanted.promised == wanted.spec.galera.epoch;
}

Result<Decision> start(const Facts& facts, const Wanted& wanted) {
  if (facts.registered.value_or(false)) return deregister();
  if (auto wait = before_seed(facts, wanted)) {
    // Nothing that might be mistaken for an order stays while we wait.
    if (facts.token) {
      return Change{.words = "remove a stale token",
                    .effect = RemoveFile{database::control_folder(wanted.spec) + "/token"}};
    }
    return *wait;
  }
  if (auto may = may_start_again(facts, wanted); !may) return std::move(may).error();
  if (facts.info.swarm_state != "active") {
    return Wait{.reason = Reason::SwarmNotActive,
                .words = "the swarm: this node is " + facts.info.swarm_state + " in it"};
  }
  if (!seed_is_due(facts, wanted)) {
    if (auto step = set_aside_inconsistent(facts, wanted)) return *std::move(step);
  }
  if (facts.gave_up()) {
    return Change{.words = "mark the transfer that it asked for in vain",
                  .effect = database::mark_request(wanted.spec)};
  }
  if (facts.member) {
    if (auto rest = rest_after_crash(facts, wanted)) return *rest;
    auto freed = free_port(facts, wanted);
    if (!freed) return std::move(freed).error();
    if (*freed) return **freed;
    if (auto again = attach_again(facts)) return *std::move(again);
    if (auto removal = remove_what_cannot_start(facts, wanted)) return *removal;
  }
  // Nobody else will come back with it, and with it nobody would come back to them.
  if (facts.view.is_left_behind()) return forget_view(wanted);
  if (auto note = note_epoch(facts, wanted)) return *std::move(note);
  // Across the others it is looked beside a container.
  if (facts.member) {
    if (auto wait = before_the_last_view(facts, wanted)) return *std::move(wait);
  }
  if (auto step = put_token(facts, wanted)) return *step;
  if (auto step = end_census(facts)) return *step;
  if (!facts.member) return create_or_heal(facts, wanted);
  const std::string name = database::container_name(wanted.spec);
  Change start{.words = "start " + name, .effect = docker::start_container(name)};
  if (auto wait = let_view_end(facts, wanted)) return *std::move(wait);
  if (auto wait = let_others_end(facts, wanted, start)) return *std::move(wait);
  if (auto wait = let_group_form(facts, wanted, start)) return *std::move(wait);
  return start;
}

}  // namespace skep::agent::galera
