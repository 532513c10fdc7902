#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>

#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/inconsistency.h"

namespace skep::agent::galera {
namespace {

using protocol::BootstrapMode;

// packaging/database/README.md: what the start program itself refuses.  64 is a
// token it did not take, which is out of the way at the next start.
constexpr int kFirstRefusal = 65;
constexpr int kLastRefusal = 69;
// A member that lived so long before it ended did not end for how it was started.
constexpr std::int64_t kStableUptimeSeconds = 600;
constexpr std::int64_t kMaxBackoffSeconds = 30;
constexpr std::uint32_t kMaxBackoffDoublings = 5;
constexpr Duration kPeerRecheckInterval{300};

/// This node is to seed in this epoch and has not begun.
bool is_bootstrap_due(const Facts& facts, const Desired& desired) {
  return is_bootstrap_node(desired) && facts.started_epoch < desired.spec.galera.epoch;
}

/// The very first seed was begun here and ended before anybody knew its UUID.
bool first_bootstrap_was_interrupted(const Facts& facts, const Desired& desired) {
  return facts.bootstrapping && desired.spec.galera.state_uuid.empty() && !facts.has_state();
}

/// The group went on from another branch, where all is that counts; once in an epoch.
bool must_force_sst(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  return galera.force_sst && facts.started_epoch < galera.epoch && !is_bootstrap_node(desired);
}

bool start_was_refused(const Facts& facts) {
  if (!facts.member || facts.member->status != "exited") return false;
  return facts.member->exit_code >= kFirstRefusal && facts.member->exit_code <= kLastRefusal;
}

/// mariadbd ends with "[ERROR] Aborting", whatever it was: the error before that tells.
std::string last_error(const Facts& facts) {
  if (facts.log.empty()) return "no words";
  const auto mentions = [](std::string_view description) {
    return [description](const std::string& line) { return line.find(description) != std::string::npos; };
  };
  if (mentions("skep-db-start: refused: ")(facts.log.back())) return facts.log.back();
  const auto end = std::find_if(facts.log.rbegin(), facts.log.rend(), mentions("[ERROR] Aborting"));
  if (end == facts.log.rend()) return facts.log.back();
  const auto cause = std::find_if(std::next(end), facts.log.rend(), mentions("[ERROR] "));
  return cause == facts.log.rend() ? facts.log.back() : *cause;
}

std::string token(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  const std::string epoch = std::to_string(galera.epoch);
  if (is_bootstrap_due(facts, desired)) {
    if (galera.bootstrap_mode == BootstrapMode::Empty) return "seed-empty " + epoch + "\n";
    // Without a position the start program refuses the bootstrap.
    const std::string from = galera.bootstrap_position ? to_string(*galera.bootstrap_position) : "";
    return "seed-from " + epoch + " " + from + "\n";
  }
  if (must_force_sst(facts, desired)) return "join-anew " + epoch + "\n";
  const bool may_use_rsync = galera.fresh && facts.data_empty && galera.epoch > 0 &&
                              facts.started_epoch <= galera.epoch && !is_bootstrap_node(desired);
  return may_use_rsync ? "join-rsync " + epoch + "\n" : "";
}

/// How long a member that ended so often rests before the next start.
std::int64_t backoff_seconds(std::uint32_t consecutive) {
  if (consecutive <= 1) return 0;
  return std::min(kMaxBackoffSeconds, std::int64_t{1} << std::min(consecutive - 2, kMaxBackoffDoublings));
}

/// The end of the last run: counted, then waited for.  A seed does not rest: all wait for it.
std::optional<Decision> back_off_after_crash(const Facts& facts, const Desired& desired) {
  const docker::Container& member = *facts.member;
  if (!member.failed()) return std::nullopt;
  const Crashes before = facts.crashes.value_or(Crashes{});
  if (before.finished_at != member.finished_at) {
    const auto uptime = docker::seconds_between(member.started_at, member.finished_at);
    const bool was_stable = uptime && *uptime >= kStableUptimeSeconds;
    const Crashes now{.consecutive = was_stable ? 1 : before.consecutive + 1,
                      .finished_at = member.finished_at};
    return Change{.description = "count the end of " + database::container_name(desired.spec) + " (exit " +
                           std::to_string(member.exit_code) + ")",
                  .effect = ReplaceFile{.path = std::string(kCrashesPath), .text = serialize(now)}};
  }
  const std::int64_t backoff = is_bootstrap_due(facts, desired) ? 0 : backoff_seconds(before.consecutive);
  const auto elapsed = docker::seconds_between(member.finished_at, facts.info.system_time);
  if (!elapsed || *elapsed < 0 || *elapsed >= backoff) return std::nullopt;
  return Wait{.reason = Reason::MemberCrashLoop,
              .message = database::container_name(desired.spec) + " ended with exit " +
                       std::to_string(member.exit_code) + ", " + std::to_string(before.consecutive) +
                       " times in a row; starts again in " + std::to_string(backoff - *elapsed) +
                       " s; it said: " + last_error(facts),
              .recheck_after = std::chrono::seconds(std::min<std::int64_t>(backoff - *elapsed, 5))};
}

/// A seed that was refused is not tried again without its token: the next epoch decides.
Result<void> check_data_allows_start(const Facts& facts, const Desired& desired) {
  const bool plain_join = !is_bootstrap_due(facts, desired) && !must_force_sst(facts, desired);
  // If the database was left open, the start program first checks whether the member had applied
  // the surplus write sets, which closes it (galera.md 2.9).
  const bool unverified = facts.database_open && !start_was_refused(facts);
  if (facts.ahead && !unverified && plain_join) {
    return refusal(
        Reason::DataAheadOfCluster,
        "this member holds transactions that its group does not have. It is not started "
        "again: it would take a whole copy, and they would be gone. Where no member serves, "
        "`skep recover` goes on from the highest. Else save what is wanted, then take " +
            database::data_directory(desired.spec) + " away, and it joins anew");
  }
  if (bootstrap_was_refused(facts, desired)) {
    return refusal(Reason::BootstrapRefused,
                   "the seed was refused (exit " + std::to_string(facts.member->exit_code) +
                       "): " + last_error(facts),
                   {.fix = {"mend what it says; `skep up` seeds in a new epoch, from where each "
                            "node stands then"}});
  }
  // Joining anew, the start program puts such data aside; where it cannot, it has refused.
  const bool data_stays = plain_join || (must_force_sst(facts, desired) && start_was_refused(facts));
  if (facts.non_galera_data && data_stays) {
    return refusal(Reason::DataWithoutGaleraState,
                   "the data here are a database without grastate.dat, as a backup is; the "
                   "cluster's copy would replace it. Nothing was touched",
                   {.fix = {"save what is wanted, and move " + database::data_directory(desired.spec) +
                            " elsewhere; with `skep up` it joins anew"}});
  }
  return {};
}

/// Nothing where the seed may begin now.
std::optional<Wait> await_bootstrap_order(const Facts& facts, const Desired& desired) {
  const std::string epoch = "epoch " + std::to_string(desired.spec.galera.epoch);
  if (is_bootstrap_due(facts, desired)) {
    if (may_bootstrap(facts, desired)) return std::nullopt;
    if (!desired.assigned)
      return Wait{.reason = Reason::AwaitingBootstrapOrder,
                  .message = "the coordinator's own word to seed " + epoch};
    return Wait{.reason = Reason::AwaitingEpochPromise, .message = "this node's promise of " + epoch};
  }
  if (first_bootstrap_was_interrupted(facts, desired)) {
    return Wait{.reason = Reason::BootstrapInterrupted,
                .message = "the first seed was cut in " + epoch + "; the next epoch mends it"};
  }
  return std::nullopt;
}

std::optional<Decision> ensure_token(const Facts& facts, const Desired& desired) {
  const std::string path = database::control_directory(desired.spec) + "/token";
  const std::string due = token(facts, desired);
  if (facts.token && *facts.token != due) {
    return Change{.description = "remove a stale token", .effect = RemoveFile{.path = path}};
  }
  if (due.empty() || facts.token) return std::nullopt;
  const std::string description = "give the token " + due.substr(0, due.size() - 1);
  return Change{.description = description, .effect = ReplaceFile{.path = path, .text = due, .mode = 0600}};
}

/// From its first start after a seed on, its saved view is of that epoch.
std::optional<Change> record_epoch(const Facts& facts, const Desired& desired) {
  const LastView& view = facts.view;
  const bool joins = view.published && view.published->epoch == view.epoch && facts.started_epoch < view.epoch;
  // Its start program notes the epoch of a token.
  if (!joins || !token(facts, desired).empty()) return std::nullopt;
  return Change{.description = "note the epoch that it joins",
                .effect = ReplaceFile{.path = database::control_directory(desired.spec) + "/epoch",
                                      .text = std::to_string(view.epoch) + "\n"}};
}

/// What a census left must be gone before the data moves on.
std::optional<Decision> clean_up_recovery(const Facts& facts) {
  if (facts.recovery && facts.recovery->running()) {
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .message = "a recovery runs on the data",
                .recheck_after = Duration(500)};
  }
  if (facts.recovery) {
    return Change{.description = "remove the recovery's container",
                  .effect = docker::remove_container(std::string(database::kRecoverContainer))};
  }
  if (facts.has_saved_position) {
    return Change{.description = "forget the position, which a start changes",
                  .effect = RemoveFile{.path = std::string(database::kPositionPath)}};
  }
  return std::nullopt;
}

/// An engine that was cut in the middle of a start may keep the port of a container that it has no
/// more, for as long as it runs (seen after a power cut of 2 s into a start: no later start did).
Result<std::optional<Change>> handle_port_conflict(const Facts& facts, const Desired& desired) {
  if (!facts.has_port_conflict()) return std::nullopt;
  if (facts.port_open) {
    const auto& spec = desired.spec;
    return refusal(Reason::PortInUse,
                   "port " + std::to_string(spec.galera.client_port) + " on " +
                       spec.self().private_address +
                       " is in use, by another container or program: take that off "
                       "(docker ps; ss -ltnp), or set another galera.client.port in skep.yaml");
  }
  return handle_failed_start(facts.start_attempts, *facts.member, kStartAttemptsPath,
                       "restart the engine, which kept the member's port from it");
}

std::optional<Change> handle_attach_failure(const Facts& facts) {
  const auto limit = attach_failure_limit(*facts.member, facts.info);
  if (!limit) return std::nullopt;
  return handle_failed_start(facts.start_attempts, *facts.member, kStartAttemptsPath,
                       "restart the engine, which attached the member to no network", *limit);
}

std::optional<Decision> remove_unusable_container(const Facts& facts, const Desired& desired) {
  const docker::Container& member = *facts.member;
  if (docker::has_network_error(member)) {
    return remove_member(desired, "remove the container, which lost its network: " + member.error);
  }
  if (member.status != "created" && member.status != "exited") {
    return remove_member(desired, "remove a container that is " + member.status);
  }
  if (const std::string other = unexpected_address(facts, desired); !other.empty()) {
    return remove_member(desired, "remove the container, to which the engine gave " + other);
  }
  if (member.config() != database::config_fingerprint(desired.spec, desired.host)) {
    return remove_member(desired, "remove the container: it should be made otherwise");
  }
  // One that an older agent made has no place to which its data could be renamed.
  const bool has_volume = member.labels.contains(std::string(database::kVolumeLabel));
  if (!has_volume && must_force_sst(facts, desired)) {
    return remove_member(desired, "remove the container, which could not put its data aside");
  }
  return std::nullopt;
}

/// Its last group lacked somebody.
bool has_partial_view(const Facts& facts, const Desired& desired) {
  return facts.view.saved->members < desired.spec.peers.size() ||
         has_unlisted_member(desired.spec, facts.view);
}

/// Whoever has a last view may be the one that the group went on without, also where that view was
/// of all.  A group that lacks somebody forms again only where somebody served in it (last_view.h).
/// A seed asks nobody.
std::optional<Wait> await_restorable_view(const Facts& facts, const Desired& desired) {
  const LastView& view = facts.view;
  if (!view.saved || is_bootstrap_due(facts, desired)) return std::nullopt;
  if (!view.consul_available) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .message = "Consul's leader, who knows whom the group went on without",
                .recheck_after = kPeerRecheckInterval};
  }
  // Where there is a Primary its members tell of it, and this is left behind.
  if (may_restore_view(facts, desired)) return std::nullopt;
  if (facts.interrupted_ddl) {
    return Wait{.reason = Reason::SchemaChangeInterrupted,
                .message =
                    "a Primary: it ended in a schema change, and forms no group by itself. Where "
                    "every node is there, `skep up` seeds from the highest position",
                .recheck_after = kPeerRecheckInterval};
  }
  return Wait{.reason = Reason::SavedViewNotServed,
              .message = "a Primary: it was last in a group of " +
                       std::to_string(view.saved->members) +
                       " in which nobody is known to have served, and which may lack rows. Where "
                       "every node is there, `skep up` seeds from the highest position",
              .recheck_after = kPeerRecheckInterval};
}

/// Without it the member can only join a Primary.
Change discard_saved_view(const Desired& desired) {
  return {.description = "forget its last view, after which the group went on",
          .effect = RemoveFile{database::data_directory(desired.spec) + "/" + std::string(kSavedView)}};
}

/// With its last view it begins only once nobody outlives that (last_view.h).  To wait for a silent
/// one costs nothing: without it the view does not form.  Nor to wait for a Primary's next view:
/// until then that turns it away (seen: Synced 16 to 26 s after its end, and 9 s so).
std::optional<Wait> await_view_peers(const Facts& facts, const Desired& desired) {
  const Ports& ports = facts.view_peers;
  if (is_bootstrap_due(facts, desired)) return std::nullopt;
  // Nobody tells of the next view where no agent gets an answer from its member.
  if (facts.others_serve && !ports.open.empty()) {
    return Wait{.reason = Reason::AwaitingEviction,
                .message = "its group to notice that it ended",
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = kIsolationTimeout, .change = discard_saved_view(desired)}};
  }
  if (!ports.unreachable.empty()) {
    return Wait{
        .reason = Reason::SavedViewPeersUnreachable,
        .message = fmt::format("a Primary, or the members of its last view: no answer from {}",
                             fmt::join(ports.unreachable, " ")),
        .recheck_after = kPeerRecheckInterval};
  }
  if (ports.open.empty()) return std::nullopt;
  return Wait{
      .reason = Reason::SavedViewPeersRunning,
      .message = fmt::format("the end of the database on {}, which outlived its group and may lack "
                           "the last rows. The agent there ends it, unless its node is paused",
                           fmt::join(ports.open, " ")),
      .recheck_after = kPeerRecheckInterval};
}

/// Whoever the last view went on without must have ended.  One that is silent and alive has ended
/// itself by the time that this takes (join.cc).
std::optional<Wait> await_evicted_peers(const Facts& facts, const Desired& desired, const Change& start) {
  const std::vector<protocol::Peer> others = evicted_peers(desired.spec, facts.view);
  const bool waits = !facts.evicted_peers.open.empty() || !facts.evicted_peers.unreachable.empty();
  if (!waits || is_bootstrap_due(facts, desired)) return std::nullopt;
  std::string names;
  bool all_listed = true;
  for (const protocol::Peer& peer : others) {
    all_listed = all_listed && !peer.node.empty();
    names += (names.empty() ? "" : " ") + (peer.node.empty() ? peer.private_address : peer.node.value);
  }
  const std::string end = "the end of the database on " + names +
                          ": the group went on without it, and heard now it would take the group "
                          "back to where it stands. ";
  if (facts.evicted_peers.open.empty()) {
    return Wait{.reason = Reason::EvictedPeerUnreachable,
                .message = end + "It is silent, and ends by itself within a minute if it lives",
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = kIsolatedPeerTimeout, .change = start},
                .progress = {names}};
  }
  return Wait{.reason = Reason::EvictedPeerRunning,
              .message = end + "It ends by itself, " +
                       (all_listed ? "unless " + names + " is paused: `skep resume " + names + "`"
                              : "once skep.yaml names that node again"),
              .recheck_after = kPeerRecheckInterval};
}

/// Whoever is not in the last view keeps the others from forming it again (last_view.h).
std::optional<Wait> await_primary(const Facts& facts, const Desired& desired, const Change& start) {
  if (!facts.view.can_only_join() || facts.others_serve || is_bootstrap_due(facts, desired)) {
    return std::nullopt;
  }
  return Wait{.reason = Reason::AwaitingPrimary,
              .message = "a Primary to join: those who were last in it form it again first",
              .recheck_after = kPeerRecheckInterval,
              .on_timeout = TimeoutAction{.timeout = kIsolatedPeerTimeout, .change = start}};
}

Change create_member(const Facts& facts, const Desired& desired) {
  const std::string name = database::container_name(desired.spec);
  if (facts.network) {
    const auto& attached = facts.network->endpoints;
    if (std::find(attached.begin(), attached.end(), name) != attached.end()) {
      return {.description = "take off the endpoint that a former " + name + " left",
              .effect = docker::disconnect_endpoint(desired.spec.network.name, name)};
    }
  }
  return {.description = "make the container " + name,
          .effect = docker::create_container(name, database::member_container(desired.spec, desired.host))};
}

}  // namespace

bool may_restore_view(const Facts& facts, const Desired& desired) {
  if (facts.interrupted_ddl && !facts.running()) return false;
  return facts.view.saved && (!has_partial_view(facts, desired) || facts.view.was_served());
}

bool is_bootstrap_node(const Desired& desired) {
  const auto& galera = desired.spec.galera;
  return galera.bootstrap_node == desired.spec.node && galera.bootstrap_mode != BootstrapMode::None && galera.epoch > 0;
}

bool bootstrap_was_refused(const Facts& facts, const Desired& desired) {
  return is_bootstrap_node(desired) && facts.started_epoch == desired.spec.galera.epoch && start_was_refused(facts);
}

bool may_bootstrap(const Facts& facts, const Desired& desired) {
  return is_bootstrap_due(facts, desired) && desired.assigned &&
         desired.promised_epoch == desired.spec.galera.epoch;
}

Result<Decision> start(const Facts& facts, const Desired& desired) {
  if (facts.registered.value_or(false)) return deregister();
  if (auto wait = await_bootstrap_order(facts, desired)) {
    // Nothing that might be mistaken for an order stays while we wait.
    if (facts.token) {
      return Change{.description = "remove a stale token",
                    .effect = RemoveFile{database::control_directory(desired.spec) + "/token"}};
    }
    return *wait;
  }
  if (auto allowed = check_data_allows_start(facts, desired); !allowed) return std::move(allowed).error();
  if (facts.info.swarm_state != "active") {
    return Wait{.reason = Reason::SwarmNotActive,
                .message = "the swarm: this node is " + facts.info.swarm_state + " in it"};
  }
  if (!is_bootstrap_due(facts, desired)) {
    if (auto step = set_aside_inconsistent(facts, desired)) return *std::move(step);
  }
  if (facts.sst_abandoned()) {
    return Change{.description = "mark the transfer that it asked for in vain",
                  .effect = database::restore_sst_marker(desired.spec)};
  }
  if (facts.member) {
    if (auto backoff = back_off_after_crash(facts, desired)) return *backoff;
    auto port_step = handle_port_conflict(facts, desired);
    if (!port_step) return std::move(port_step).error();
    if (*port_step) return **port_step;
    if (auto retry = handle_attach_failure(facts)) return *std::move(retry);
    if (auto removal = remove_unusable_container(facts, desired)) return *removal;
  }
  // Nobody else will come back with it, and with it nobody would come back to them.
  if (facts.view.is_evicted()) return discard_saved_view(desired);
  if (auto change = record_epoch(facts, desired)) return *std::move(change);
  // Across the others it is looked beside a container.
  if (facts.member) {
    if (auto wait = await_restorable_view(facts, desired)) return *std::move(wait);
  }
  if (auto step = ensure_token(facts, desired)) return *step;
  if (auto step = clean_up_recovery(facts)) return *step;
  if (!facts.member) return create_member(facts, desired);
  const std::string name = database::container_name(desired.spec);
  Change start{.description = "start " + name, .effect = docker::start_container(name)};
  if (auto wait = await_view_peers(facts, desired)) return *std::move(wait);
  if (auto wait = await_evicted_peers(facts, desired, start)) return *std::move(wait);
  if (auto wait = await_primary(facts, desired, start)) return *std::move(wait);
  return start;
}

}  // namespace skep::agent::galera
