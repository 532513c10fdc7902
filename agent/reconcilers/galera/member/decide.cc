#include "agent/reconcilers/galera/member/decide.h"

#include <algorithm>

#include "agent/clients/consul.h"
#include "agent/clients/option_file.h"
#include "agent/reconcilers/galera/member/inconsistency.h"
#include "common/reasons/galera.h"

namespace skep::agent::galera {
namespace {

// Generous, because killing a member stalls writes on all the others (galera.md 0.10).
constexpr std::uint32_t kStopGraceSeconds = 300;
// Most shutdowns end within this time, and so within one change.
constexpr Duration kUsualShutdownTime{30'000};
// For a member that ignores SIGTERM or cannot finish its shutdown. It would use up the full grace
// period, possibly while the cluster waits for a bootstrap.
constexpr std::uint32_t kShortGraceSeconds = 10;
constexpr int kAbortExitCode = 134;
// PID 1 is immune to its own SIGABRT, so abort() ends with SIGSEGV instead.
constexpr int kAbortAsInitExitCode = 139;
constexpr std::uint32_t kAbortsToSuspectCache = 3;

std::string describe_epoch(Epoch epoch) {
  return "bootstrap attempt " + std::to_string(epoch);
}

Result<void> check_epoch_and_uuid(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  const Epoch highest = std::max(desired.promised_epoch, facts.started_epoch);
  if (galera.epoch < highest) {
    return refusal(Reason::StaleEpoch, "the coordinator sent " + describe_epoch(galera.epoch) +
                                           ", but this node has already accepted " +
                                           describe_epoch(highest));
  }
  if (galera.state_uuid.empty() || !facts.has_state()) return {};
  if (const std::string& local_uuid = facts.data.saved->position.uuid;
      local_uuid != galera.state_uuid) {
    return refusal(Reason::DataUuidMismatch,
                   "the data directory belongs to another cluster (UUID " + local_uuid +
                       ", expected " + galera.state_uuid + "); it was not modified",
                   rejoin_advice(desired.spec));
  }
  return {};
}

std::optional<Change> ensure_files(const Facts& facts, const Desired& desired) {
  if (const std::string text = database::config_text(desired.spec, desired.host);
      facts.config != text) {
    return Change{.description = "write MariaDB's configuration",
                  .effect = ReplaceFile{.path = std::string(database::kConfigPath), .text = text}};
  }
  if (!facts.has_control_directory) {
    return Change{
        .description = "create MariaDB's control directory",
        .effect = MakeDirectory{.path = database::control_directory(desired.spec), .mode = 0700}};
  }
  // The start program checks the UUID too: the data could be swapped after this probe, or an
  // operator could start the container manually.
  if (const std::string& pinned = desired.spec.galera.state_uuid; facts.pinned_uuid != pinned) {
    return Change{.description = "record the cluster UUID for the start program",
                  .effect = ReplaceFile{
                      .path = database::control_file(desired.spec, database::kClusterUuidName),
                      .text = pinned + "\n"}};
  }
  if (!facts.has_socket_directory) {
    return Change{
        .description = "create MariaDB's socket directory",
        .effect = MakeDirectory{
            .path = std::string(database::kSocketDirectory), .mode = 0700, .owner = kDatabaseUser}};
  }
  return std::nullopt;
}

/// A damaged write set makes a server leave the cluster, or abort at every start (galera.md 2.8).
bool cache_is_suspect(const Facts& facts) {
  if (facts.data.is_inconsistent() || facts.data.marked_ahead) return false;
  const int code = facts.member && facts.member->failed() ? facts.member->exit_code : 0;
  const bool keeps_aborting = (code == kAbortExitCode || code == kAbortAsInitExitCode) &&
                              facts.crashes && facts.crashes->consecutive >= kAbortsToSuspectCache;
  return facts.replication_failed || keeps_aborting;
}

Change remove_file(std::string description, std::string path) {
  return {.description = std::move(description), .effect = RemoveFile{.path = std::move(path)}};
}

/// Returns the next step in taking the member out of service, if any.
std::optional<Change> ensure_stopped(const Facts& facts, const Desired& desired) {
  if (facts.registered.value_or(false)) return deregister(desired);
  if (facts.token) {
    return remove_file("remove an unused start token",
                       database::control_file(desired.spec, database::kTokenName));
  }
  if (facts.running()) {
    return stop(facts, desired, "stop " + database::container_name(desired.spec) + " gracefully");
  }
  return std::nullopt;
}

/// InnoDB writes its dirty pages last, which takes as long as the buffer pool requires.
Wait await_shutdown(const Facts& facts, const Desired& desired) {
  return {
      .reason = Reason::MemberStopping,
      .message = "MariaDB is shutting down",
      .recheck_after = 2s,
      .on_timeout =
          TimeoutAction{
              .timeout = std::chrono::seconds(kStopGraceSeconds),
              .change = {.description = "kill MariaDB: its shutdown has stalled",
                         .effect = docker::kill_container(database::container_name(desired.spec)),
                         .restores_service = true}},
      .progress = {std::to_string(facts.written.count / mib(1).count)}};
}

Result<Decision> tear_down(const Facts& facts, const Desired& desired) {
  if (auto change = ensure_stopped(facts, desired)) return *change;
  if (facts.member) return remove_member(desired, "remove the MariaDB container, keeping its data");
  if (facts.recovery) {
    return Change{.description = "remove the position recovery container",
                  .effect = docker::remove_container(std::string(database::kRecoverContainer))};
  }
  if (facts.crashes) {
    return remove_file("reset MariaDB's crash count", std::string(kCrashesPath));
  }
  if (facts.view.pending)
    return remove_file("remove the local record of the cluster view",
                       std::string(kPendingViewPath));
  return Satisfied{};
}

}  // namespace

Explanation rejoin_advice(const protocol::NodeSpec& spec) {
  // Stop all such nodes first: a joiner could otherwise bridge the two clusters.
  return {.fix = {"If the cluster's data is the one to keep, stop MariaDB: " + stop_command(spec),
                  "Do that on every node with this error before you continue.",
                  "Then move " + database::data_directory(spec) +
                      " away on each of them and run `skep up`. They will rejoin by SST."}};
}

std::string stop_command(const protocol::NodeSpec& spec) {
  return "skep ssh " + spec.node.value + " -- docker stop " + database::container_name(spec);
}

std::string gcache_path(const protocol::NodeSpec& spec) {
  return database::data_directory(spec) + "/" + std::string(database::kGcacheName);
}

Change deregister(const Desired& desired) {
  return {.description = "remove this member from Consul's list of serving members",
          .effect = consul::put(desired.spec.consul.acl.node_token,
                                "/v1/agent/service/deregister/" + std::string(kService))};
}

Change stop(const Facts& facts, const Desired& desired, std::string description) {
  const bool cannot_stop_cleanly =
      ignores_signals(facts) || facts.ist_without_quorum || facts.is_defunct();
  const std::string name = database::container_name(desired.spec);
  // After a request, only a server that has not even closed its socket gets here.
  if (cannot_stop_cleanly || facts.stop_requested) {
    const std::uint32_t grace = cannot_stop_cleanly ? kShortGraceSeconds : kStopGraceSeconds;
    return {.description = std::move(description), .effect = docker::stop_container(name, grace)};
  }
  return {.description = std::move(description),
          .effect =
              ReplaceFile{.path = std::string(kStopRequestPath), .text = facts.member->started_at},
          .reprobe_on_failure = true,
          .followed_by = {docker::request_stop(name, kUsualShutdownTime)}};
}

std::string unexpected_address(const Facts& facts, const Desired& desired) {
  const auto& spec = desired.spec;
  return facts.member->unexpected_address(spec.network.name, spec.self().overlay_address);
}

Change remove_member(const Desired& desired, std::string description) {
  return {.description = std::move(description),
          .effect = docker::remove_container(database::container_name(desired.spec))};
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  // Deregister first, so that a marker that cannot be written does not keep the member listed.
  const auto mark = mark_inconsistent(facts, desired);
  if ((mark || facts.reversal) && facts.registered.value_or(false)) return deregister(desired);
  if (mark) return *mark;
  if (facts.reversal) {
    return Change{
        .description = "record that this member was ahead of the cluster",
        .effect = datadir::record_reversal(desired.spec, *facts.reversal, facts.data.marked_ahead)};
  }
  if (facts.stop_requested && !facts.listens) return await_shutdown(facts, desired);
  if (desired.spec.down) return tear_down(facts, desired);
  RETURN_IF_ERROR(check_epoch_and_uuid(facts, desired));
  if (desired.spec.galera.stopped) {
    if (auto change = ensure_stopped(facts, desired)) return *change;
    return Satisfied{};
  }
  // Publish first, because the later steps can wait for a permit or for `skep resume`.
  if (auto change = publish_view(facts, desired)) return *change;
  if (auto change = ensure_files(facts, desired)) return *change;
  // Every restart would fail on the same write set (galera.md 2.8).
  if (facts.data.has_cache && cache_is_suspect(facts)) {
    return remove_file("remove galera.cache, which may be damaged", gcache_path(desired.spec));
  }
  if (facts.running()) return supervise(facts, desired);
  if (!desired.spec.galera.run) {
    if (auto change = ensure_stopped(facts, desired)) return *change;
    return Wait{.reason = Reason::AwaitingStartTurn,
                .message = desired.spec.wait_message.empty()
                               ? "waiting for this node's turn to start MariaDB"
                               : desired.spec.wait_message};
  }
  return start(facts, desired);
}

}  // namespace skep::agent::galera
