#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>

#include "agent/datadir/start_exit.h"
#include "agent/datadir/token.h"
#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/inconsistency.h"
#include "agent/reconcilers/shared/overlay_waits.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

using protocol::BootstrapMode;

// A crash after this much uptime is not part of a crash loop.
constexpr std::int64_t kStableUptimeSeconds = 600;
constexpr std::int64_t kMaxBackoffSeconds = 30;
constexpr std::uint32_t kMaxBackoffDoublings = 5;
constexpr Duration kPeerRecheckInterval{300};

/// Returns whether this is the bootstrap node and it has not started in this epoch yet.
bool is_bootstrap_due(const Facts& facts, const Desired& desired) {
  return is_bootstrap_node(desired) && facts.started_epoch < desired.spec.galera.epoch;
}

/// Returns whether the cluster's first bootstrap began here and failed before its UUID was known.
bool first_bootstrap_was_interrupted(const Facts& facts, const Desired& desired) {
  return facts.bootstrapping && desired.spec.galera.state_uuid.empty() && !facts.has_state();
}

/// A member that diverged from the bootstrap node replaces its data by SST, once per epoch.
bool must_force_sst(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  return galera.force_sst && facts.started_epoch < galera.epoch && !is_bootstrap_node(desired);
}

bool start_was_refused(const Facts& facts) {
  if (!facts.member || facts.member->status != "exited") return false;
  return datadir::is_refusal(facts.member->exit_code);
}

/// Returns the log line that best explains an exit. mariadbd's last error is always "Aborting", so
/// the error before it is used.
std::string last_error(const Facts& facts) {
  if (facts.log.empty()) return "no log output";
  const auto mentions = [](std::string_view text) {
    return [text](const std::string& line) { return line.find(text) != std::string::npos; };
  };
  if (start_was_refused(facts)) return facts.log.back();
  const auto end = std::find_if(facts.log.rbegin(), facts.log.rend(), mentions("[ERROR] Aborting"));
  if (end == facts.log.rend()) return facts.log.back();
  const auto cause = std::find_if(std::next(end), facts.log.rend(), mentions("[ERROR] "));
  return cause == facts.log.rend() ? facts.log.back() : *cause;
}

/// Describes why the container is not running. Docker reports death by signal N as 128 + N.
std::string describe_exit(const docker::Container& member) {
  constexpr int kSignalBase = 128;
  constexpr int kSigkill = 9;
  constexpr int kMaxSignal = 64;
  if (!member.failed()) return "MariaDB is stopped";
  const int number = member.exit_code - kSignalBase;
  if (number <= 0 || number > kMaxSignal) {
    return fmt::format("MariaDB exited with code {}", member.exit_code);
  }
  return fmt::format("MariaDB {} (signal {})", number == kSigkill ? "was killed" : "crashed",
                     number);
}

std::string token(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  using datadir::Order;
  using datadir::Token;
  if (is_bootstrap_due(facts, desired)) {
    // Without a position the start program rejects the second kind of token.
    return serialize(galera.bootstrap_mode == BootstrapMode::Empty
                         ? Token{Order::BootstrapEmpty, galera.epoch}
                         : Token{Order::BootstrapFrom, galera.epoch, galera.bootstrap_position});
  }
  if (must_force_sst(facts, desired)) return serialize(Token{Order::JoinSst, galera.epoch});
  const bool may_use_rsync = galera.fresh && facts.data.kind == datadir::Kind::Empty &&
                             galera.epoch > 0 && facts.started_epoch <= galera.epoch &&
                             !is_bootstrap_node(desired);
  return may_use_rsync ? serialize(Token{Order::JoinRsync, galera.epoch}) : "";
}

/// Returns the restart delay after this many consecutive crashes.
std::int64_t backoff_seconds(std::uint32_t consecutive) {
  if (consecutive <= 1) return 0;
  return std::min(kMaxBackoffSeconds,
                  std::int64_t{1} << std::min(consecutive - 2, kMaxBackoffDoublings));
}

/// Counts the last crash, then waits out the backoff. A bootstrap is not delayed, because the
/// entire cluster is waiting for it, unless the image is wrong and a retry cannot help.
std::optional<Decision> back_off_after_crash(const Facts& facts, const Desired& desired) {
  const docker::Container& member = *facts.member;
  if (!member.failed()) return std::nullopt;
  // A new configuration may be the fix, so it is tried at once.
  if (member.config() != database::config_fingerprint(desired.spec, desired.host))
    return std::nullopt;
  const Crashes before = facts.crashes.value_or(Crashes{});
  if (before.finished_at != member.finished_at) {
    const auto uptime = docker::seconds_between(member.started_at, member.finished_at);
    const bool was_stable = uptime && *uptime >= kStableUptimeSeconds;
    const Crashes now{.consecutive = was_stable ? 1 : before.consecutive + 1,
                      .finished_at = member.finished_at};
    return Change{.description = "record that " + describe_exit(member),
                  .effect = ReplaceFile{.path = std::string(kCrashesPath), .text = serialize(now)}};
  }
  const bool urgent = is_bootstrap_due(facts, desired) &&
                      member.exit_code != exit_code(datadir::StartExit::WrongSeries);
  const std::int64_t backoff = urgent ? 0 : backoff_seconds(before.consecutive);
  const auto elapsed = docker::seconds_between(member.finished_at, facts.info.system_time);
  if (!elapsed || *elapsed < 0 || *elapsed >= backoff) return std::nullopt;
  return Wait{.reason = Reason::MemberCrashLoop,
              .message = fmt::format(
                  "{} and has failed {} times in a row; restarting in {} s. Its log says: {}",
                  describe_exit(member), before.consecutive, backoff - *elapsed, last_error(facts)),
              .explanation = {.fix = {"Check the log: skep logs " + desired.spec.node.value +
                                      " --container db"}},
              .recheck_after = std::chrono::seconds(std::min<std::int64_t>(backoff - *elapsed, 5))};
}

/// Refuses a start that could destroy data. A refused bootstrap is retried only in a new epoch.
Result<void> check_data_allows_start(const Facts& facts, const Desired& desired) {
  const bool plain_join = !is_bootstrap_due(facts, desired) && !must_force_sst(facts, desired);
  // If the database was left open, the start program first checks whether the member had applied
  // the surplus write sets, which closes it (galera.md 2.9).
  const bool unverified = facts.data.ahead_unverified && !start_was_refused(facts);
  if (facts.data.marked_ahead && !unverified && plain_join) {
    return refusal(
        Reason::DataAheadOfCluster,
        "MariaDB stays stopped: it has transactions that the cluster does not have",
        {.cause = "Rejoining would overwrite them with a full copy (SST).",
         .fix = {"If no member is serving, run `skep recover` to continue from the highest seqno.",
                 "Otherwise, move " + database::data_directory(desired.spec) +
                     " to a safe place and run `skep up`. The member will rejoin by SST."}});
  }
  if (bootstrap_was_refused(facts, desired)) {
    return refusal(
        Reason::BootstrapRefused,
        "the MariaDB container refused to bootstrap (exit code " +
            std::to_string(facts.member->exit_code) + "): " + last_error(facts),
        {.fix = {"Fix that error, then run `skep up` to choose a bootstrap node again."}});
  }
  // With a forced SST, the start program sets such data aside, or refuses if it cannot.
  const bool data_stays =
      plain_join || (must_force_sst(facts, desired) && start_was_refused(facts));
  if (facts.data.kind == datadir::Kind::Standalone && data_stays) {
    return refusal(Reason::DataWithoutGaleraState,
                   "MariaDB stays stopped: its data directory has a database but no grastate.dat",
                   {.cause = "The data may be a restored backup, which joining the cluster would "
                             "overwrite. It was not modified.",
                    .fix = {"Move " + database::data_directory(desired.spec) +
                            " to a safe place and run `skep up`. The member will rejoin by SST."}});
  }
  return {};
}

/// Returns nullopt if the bootstrap may begin, or if none is needed here.
std::optional<Wait> await_bootstrap_order(const Facts& facts, const Desired& desired) {
  const std::string epoch = "attempt " + std::to_string(desired.spec.galera.epoch);
  if (is_bootstrap_due(facts, desired)) {
    if (may_bootstrap(facts, desired)) return std::nullopt;
    if (!desired.assigned)
      return Wait{.reason = Reason::AwaitingBootstrapOrder,
                  .message = "waiting for the coordinator to confirm bootstrap " + epoch};
    return Wait{.reason = Reason::AwaitingEpochPromise,
                .message = "waiting for the agent to record bootstrap " + epoch};
  }
  if (first_bootstrap_was_interrupted(facts, desired)) {
    return Wait{.reason = Reason::BootstrapInterrupted,
                .message = "the first bootstrap was interrupted in " + epoch +
                           "; the coordinator will retry it"};
  }
  return std::nullopt;
}

std::optional<Decision> ensure_token(const Facts& facts, const Desired& desired) {
  const std::string path = database::control_file(desired.spec, database::kTokenName);
  const std::string due = token(facts, desired);
  if (facts.token && *facts.token != due) {
    return Change{.description = "remove a stale start token", .effect = RemoveFile{.path = path}};
  }
  if (due.empty() || facts.token) return std::nullopt;
  const std::string description = "write the start token " + due.substr(0, due.size() - 1);
  return Change{.description = description,
                .effect = ReplaceFile{.path = path, .text = due, .mode = 0600}};
}

/// Records the epoch before the first join in it, which dates the views that are saved later.
std::optional<Change> record_epoch(const Facts& facts, const Desired& desired) {
  const LastView& view = facts.view;
  const bool joins =
      view.published && view.published->epoch == view.epoch && facts.started_epoch < view.epoch;
  // With a token, the start program records the epoch itself.
  if (!joins || !token(facts, desired).empty()) return std::nullopt;
  return Change{
      .description = "record the epoch that this member is joining",
      .effect = ReplaceFile{.path = database::control_file(desired.spec, database::kEpochName),
                            .text = std::to_string(view.epoch) + "\n"}};
}

/// Removes the recovery container and the cached position, which a start would make stale.
std::optional<Decision> clean_up_recovery(const Facts& facts) {
  if (facts.recovery && facts.recovery->running()) {
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .message = "waiting for position recovery to finish",
                .recheck_after = Duration(500)};
  }
  if (facts.recovery) {
    return Change{.description = "remove the position recovery container",
                  .effect = docker::remove_container(std::string(database::kRecoverContainer))};
  }
  if (facts.has_saved_position) {
    return Change{.description = "discard the cached position before starting MariaDB",
                  .effect = RemoveFile{.path = std::string(database::kPositionPath)}};
  }
  return std::nullopt;
}

/// After a power cut during a container start, Docker can hold on to the port of a container that
/// no longer exists. Only restarting Docker releases it.
Result<std::optional<Change>> handle_port_conflict(const Facts& facts, const Desired& desired) {
  if (!facts.has_port_conflict()) return std::nullopt;
  if (facts.port_open) {
    const auto& spec = desired.spec;
    return refusal(
        Reason::PortInUse,
        "port " + std::to_string(spec.galera.client_port) + " on " + spec.self().private_address +
            " is in use by another container or process",
        {.fix = {"Find it with `docker ps` or `ss -ltnp` on " + spec.node.value +
                 " and stop it, or change galera.client.port in skep.yaml. Then run `skep up`."}});
  }
  return handle_failed_start(facts.start_attempts, *facts.member, kStartAttemptsPath,
                             "restart Docker: binding MariaDB's port failed");
}

std::optional<Change> handle_attach_failure(const Facts& facts) {
  const auto limit = attach_failure_limit(*facts.member, facts.info);
  if (!limit) return std::nullopt;
  return handle_failed_start(facts.start_attempts, *facts.member, kStartAttemptsPath,
                             "restart Docker: attaching MariaDB to the overlay failed", *limit);
}

std::optional<Decision> remove_unusable_container(const Facts& facts, const Desired& desired) {
  const docker::Container& member = *facts.member;
  if (docker::has_network_error(member)) {
    return remove_member(desired,
                         "remove the MariaDB container after a network error: " + member.error);
  }
  if (member.status != "created" && member.status != "exited") {
    return remove_member(desired, "remove the MariaDB container: its status is " + member.status);
  }
  if (const std::string other = unexpected_address(facts, desired); !other.empty()) {
    return remove_member(desired,
                         "remove the stopped MariaDB container: it has the wrong address " + other);
  }
  if (member.config() != database::config_fingerprint(desired.spec, desired.host)) {
    return remove_member(desired, "remove the MariaDB container to apply its new configuration");
  }
  return std::nullopt;
}

/// Returns whether the saved view lacks some of the cluster's nodes.
bool has_partial_view(const Facts& facts, const Desired& desired) {
  return facts.view.saved->members < desired.spec.peers.size() ||
         has_unlisted_member(desired.spec, facts.view);
}

/// With an arbitrator, no view is ever restored (../arbitrator/README.md).
bool has_arbitrator(const Desired& desired) {
  return std::ranges::any_of(desired.spec.peers, &protocol::Peer::arbitrator);
}

/// Returns whether members of the saved view still serve, and will soon drop this one.
bool awaits_eviction(const Facts& facts) {
  return facts.others_serve && !facts.view_peers.open.empty();
}

/// Any member with a saved view may have been evicted since, so Consul must be checked first. A
/// partial view is restored only if a member served in it (last_view.h). A bootstrap skips both
/// checks.
std::optional<Wait> await_restorable_view(const Facts& facts, const Desired& desired) {
  const LastView& view = facts.view;
  if (!view.saved || is_bootstrap_due(facts, desired)) return std::nullopt;
  if (!view.consul_available) {
    return Wait{
        .reason = Reason::AwaitingConsulLeader,
        .message = "waiting for a Consul leader, to check whether MariaDB can restart safely",
        .recheck_after = kPeerRecheckInterval};
  }
  // The waits below end when a Primary Component publishes a newer view.
  if (may_restore_view(facts, desired)) return std::nullopt;
  const std::string fix =
      "If no member is serving, bring all nodes online and run `skep up` to bootstrap from the "
      "highest seqno.";
  if (facts.data.kind == datadir::Kind::InterruptedDdl) {
    return Wait{
        .reason = Reason::SchemaChangeInterrupted,
        .message = "MariaDB stopped during a schema change; waiting to join a Primary Component",
        .explanation = {.cause = "Its schema may differ from the other members', so it cannot "
                                 "restore the cluster by itself.",
                        .fix = {fix}},
        .recheck_after = kPeerRecheckInterval};
  }
  if (has_arbitrator(desired)) {
    if (awaits_eviction(facts)) return std::nullopt;  // await_view_peers() holds the start.
    return Wait{.reason = Reason::AwaitingPrimary,
                .message = "MariaDB is waiting to join a Primary Component",
                .explanation = {.cause = "A cluster with an arbitrator cannot restart by itself.",
                                .fix = {fix}},
                .recheck_after = kPeerRecheckInterval};
  }
  return Wait{
      .reason = Reason::SavedViewNotServed,
      .message = "MariaDB may lack the latest transactions; waiting to join a Primary Component",
      .explanation = {.cause = fmt::format("It was last in a component of size {} in which no "
                                           "member is known to have been Synced.",
                                           view.saved->members),
                      .fix = {fix}},
      .recheck_after = kPeerRecheckInterval};
}

/// Without its saved view, the member can only join an existing Primary Component.
Change discard_saved_view(const Desired& desired) {
  return {.description = "discard the outdated saved view (gvwstate.dat)",
          .effect = RemoveFile{database::data_directory(desired.spec) + "/" +
                               std::string(database::kSavedViewName)}};
}

/// A member starts with its saved view only after the other members of that view have stopped
/// (last_view.h). Waiting for an unreachable one costs nothing, since the view cannot be restored
/// without it. Waiting to be evicted even saves time, because the cluster rejects the member until
/// then: it was Synced 9 s after a crash instead of 16 to 26 s.
std::optional<Wait> await_view_peers(const Facts& facts, const Desired& desired) {
  const Ports& ports = facts.view_peers;
  if (is_bootstrap_due(facts, desired)) return std::nullopt;
  // This needs a timeout: no new view is published if no agent can query its member.
  if (awaits_eviction(facts)) {
    return Wait{.reason = Reason::AwaitingEviction,
                .message = describe_exit(*facts.member) +
                           ". It will restart once the other members have dropped it",
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = kIsolationTimeout,
                                            .change = discard_saved_view(desired)}};
  }
  if (!ports.unreachable.empty()) {
    return Wait{
        .reason = Reason::SavedViewPeersUnreachable,
        .message = fmt::format(
            "MariaDB cannot start until a Primary Component exists or these nodes respond: {}",
            fmt::join(ports.unreachable, " ")),
        .recheck_after = kPeerRecheckInterval};
  }
  if (ports.open.empty()) return std::nullopt;
  return Wait{.reason = Reason::SavedViewPeersRunning,
              .message = fmt::format(
                  "waiting for MariaDB on {} to stop, so that all members restart together",
                  fmt::join(ports.open, " ")),
              .explanation = {.cause = "A member that kept running without quorum may lack the "
                                       "latest transactions. Its agent stops it automatically.",
                              .fix = {"If that node is paused, run `skep resume " +
                                      ports.open.front() + "`."}},
              .recheck_after = kPeerRecheckInterval};
}

/// Waits until all evicted members have stopped. An unreachable one is killed by its own agent
/// within the timeout (join.cc).
std::optional<Wait> await_evicted_peers(const Facts& facts, const Desired& desired,
                                        const Change& start) {
  const std::vector<protocol::Peer> others = evicted_peers(desired.spec, facts.view);
  const bool waits = !facts.evicted_peers.open.empty() || !facts.evicted_peers.unreachable.empty();
  if (!waits || is_bootstrap_due(facts, desired)) return std::nullopt;
  std::string names;
  bool all_listed = true;
  for (const protocol::Peer& peer : others) {
    all_listed = all_listed && !peer.node.empty();
    names +=
        (names.empty() ? "" : " ") + (peer.node.empty() ? peer.private_address : peer.node.value);
  }
  const std::string message = "waiting for the evicted member on " + names + " to stop";
  const std::string cause =
      "The cluster continued without that member. Restarting while it runs would discard the "
      "transactions committed since.";
  if (facts.evicted_peers.open.empty()) {
    const Duration timeout =
        kIsolatedPeerTimeout + (desired.spec.consul.store.enabled ? kClusterStoreDelay : 0ms);
    return Wait{.reason = Reason::EvictedPeerUnreachable,
                .message = message + "; it is unreachable, so MariaDB will start after " +
                           plural(timeout / std::chrono::minutes(1), "minute"),
                .explanation = {.cause = cause},
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = timeout, .change = start},
                .progress = {names}};
  }
  const std::string fix =
      all_listed ? "Its agent stops it automatically. If the node is paused, run `skep resume " +
                       names + "`."
                 : "Add that node to skep.yaml again, so that its agent stops it.";
  return Wait{.reason = Reason::EvictedPeerRunning,
              .message = message,
              .explanation = {.cause = cause, .fix = {fix}},
              .recheck_after = kPeerRecheckInterval};
}

/// Starting now would keep the members of the last view from restoring it (last_view.h).
std::optional<Wait> await_primary(const Facts& facts, const Desired& desired, const Change& start) {
  if (!facts.view.can_only_join() || facts.others_serve || is_bootstrap_due(facts, desired)) {
    return std::nullopt;
  }
  return Wait{.reason = Reason::AwaitingPrimary,
              .message = "waiting for the other members to restore the Primary Component",
              .recheck_after = kPeerRecheckInterval,
              .on_timeout = TimeoutAction{.timeout = kIsolatedPeerTimeout, .change = start}};
}

Change create_member(const Facts& facts, const Desired& desired) {
  const std::string name = database::container_name(desired.spec);
  // On a global network, an endpoint of this name may be another machine's.
  if (facts.network && !facts.network->global) {
    const auto& attached = facts.network->endpoints;
    if (std::find(attached.begin(), attached.end(), name) != attached.end()) {
      return {.description = "remove the stale network endpoint of " + name,
              .effect = docker::disconnect_endpoint(desired.spec.network.name, name)};
    }
  }
  return {.description = "create the container " + name,
          .effect = docker::create_container(
              name, database::member_container(desired.spec, desired.host))};
}

}  // namespace

bool may_restore_view(const Facts& facts, const Desired& desired) {
  if (has_arbitrator(desired)) return false;
  if (facts.data.kind == datadir::Kind::InterruptedDdl && !facts.running()) return false;
  return facts.view.saved && (!has_partial_view(facts, desired) || facts.view.was_served());
}

bool is_bootstrap_node(const Desired& desired) {
  const auto& galera = desired.spec.galera;
  return galera.bootstrap_node == desired.spec.node &&
         galera.bootstrap_mode != BootstrapMode::None && galera.epoch > 0;
}

bool bootstrap_was_refused(const Facts& facts, const Desired& desired) {
  return is_bootstrap_node(desired) && facts.started_epoch == desired.spec.galera.epoch &&
         start_was_refused(facts);
}

bool may_bootstrap(const Facts& facts, const Desired& desired) {
  return is_bootstrap_due(facts, desired) && desired.assigned &&
         desired.promised_epoch == desired.spec.galera.epoch;
}

Result<Decision> start(const Facts& facts, const Desired& desired) {
  if (facts.registered.value_or(false)) return deregister(desired);
  if (auto wait = await_bootstrap_order(facts, desired)) {
    // A manual start during the wait must not find a token.
    if (facts.token) {
      return Change{
          .description = "remove a stale start token",
          .effect = RemoveFile{database::control_file(desired.spec, database::kTokenName)}};
    }
    return *wait;
  }
  // Another member serves, so it was a manual start that was refused. Its exit code would still
  // look like a refused bootstrap after the data is set aside.
  if (facts.data.is_inconsistent() && facts.donor_available &&
      bootstrap_was_refused(facts, desired)) {
    return remove_member(desired, "remove the MariaDB container: it refused inconsistent data");
  }
  if (auto allowed = check_data_allows_start(facts, desired); !allowed)
    return std::move(allowed).error();
  if (auto wait = await_swarm(facts.info)) return *std::move(wait);
  if (!is_bootstrap_due(facts, desired)) {
    if (auto step = set_aside_inconsistent(facts, desired)) return *std::move(step);
  }
  if (must_force_sst(facts, desired)) {
    if (auto wait = await_space(facts.space, desired.spec)) return *std::move(wait);
  }
  if (facts.data.kind == datadir::Kind::SstAbandoned) {
    return Change{.description = "restore the marker of an SST that never began",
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
  // No other member will restore an outdated view, so this one would wait forever.
  if (facts.view.is_evicted()) return discard_saved_view(desired);
  if (auto change = record_epoch(facts, desired)) return *std::move(change);
  // Peers are probed only once the container exists.
  if (facts.member) {
    if (auto wait = await_restorable_view(facts, desired)) return *std::move(wait);
  }
  if (facts.certificates.differ()) return record_certificates(facts.certificates);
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
