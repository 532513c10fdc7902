#include "agent/reconcilers/consul/decide.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "agent/clients/service_users.h"
#include "agent/reconcilers/consul/configuration.h"
#include "agent/reconcilers/consul/credentials.h"
#include "agent/reconcilers/consul/keyring.h"
#include "agent/reconcilers/consul/membership.h"
#include "agent/reconcilers/consul/versions.h"
#include "agent/reconcilers/shared/damaged_state.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::consul {
namespace {

/// Lets Docker try again before Consul's data is taken for damaged.
constexpr Duration kResetDelay{3'000};
constexpr std::string_view kNoRaftStateHint =
    "; this node has no Raft state to recover from, so bring back an excluded node";

std::size_t count_live_servers(const Facts& facts, const Desired& desired) {
  return static_cast<std::size_t>(
      std::count_if(desired.servers.begin(), desired.servers.end(), [&](const std::string& server) {
        return std::find(facts.servers_alive.begin(), facts.servers_alive.end(), server) !=
               facts.servers_alive.end();
      }));
}

bool is_voter(const Facts& facts, const std::string& server) {
  return std::any_of(facts.voters.begin(), facts.voters.end(),
                     [&](const std::string& voter) { return voter.starts_with(server + ":"); });
}

std::size_t count_voters(const Facts& facts, const Desired& desired) {
  return static_cast<std::size_t>(
      std::count_if(desired.servers.begin(), desired.servers.end(),
                    [&](const std::string& server) { return is_voter(facts, server); }));
}

std::string describe_count(std::size_t count, const Desired& desired) {
  return std::to_string(count) + " of " + std::to_string(desired.servers.size()) + " servers";
}

Change remove_for_restart(std::string description) {
  return {.description = std::move(description),
          .effect = docker::remove_container(std::string(kContainer)),
          .disruptive = true};
}

/// The node keeps a valid ID, because the catalog reserves its name for that one.
Change set_data_aside(const Facts& facts) {
  const std::string directory(kDataDirectory);
  Change change{.description = "set Consul's data aside",
                .effect = docker::remove_container(std::string(kContainer)),
                .restores_service = true,
                .followed_by = {move_aside(directory)}};
  if (!protocol::is_uuid(facts.node_id)) return change;
  change.followed_by.emplace_back(MakeDirectory{directory, 0700, kConsulUser});
  change.followed_by.emplace_back(
      ReplaceFile{directory + "/node-id", facts.node_id, 0640, kConsulUser});
  return change;
}

bool blames_data(const std::string& report) {
  constexpr std::array kParts{"/consul/data", "start Raft",   "/raft",     "/bolt",
                              "node ID",      "service file", "check file"};
  return !is_host_error(report) &&
         std::ranges::any_of(kParts, [&](const char* part) { return contains(report, part); });
}

Decision handle_crash_loop(const Facts& facts, const Desired& desired) {
  const auto report = exit_report(facts.log);
  const std::string cause = report.empty() ? "no log output" : report.front();
  // Consul does not fsync its node ID. A power cut in its first 30 s leaves the file empty, and
  // Consul then exits at every start (1.8.7). Such a new server holds no data that the others lack.
  if (facts.has_id && facts.node_id.empty() && contains(cause, "node-id is invalid"))
    return set_data_aside(facts);
  Wait wait{
      .reason = Reason::ConsulCrashLoop,
      .message = "Consul keeps exiting: " + cause,
      .explanation = {.fix = {"Check its log: skep logs " + desired.node + " --container consul"}}};
  if (!blames_data(join(report, "\n"))) return wait;
  wait.explanation = reset_advice("Consul");
  if (desired.consul.may_reset)
    wait.on_timeout = TimeoutAction{kResetDelay, set_data_aside(facts), /*exponential=*/true};
  return wait;
}

/// Returns whether the container has to be recreated. The list of servers matters to a running
/// Consul only until the cluster's first election.
bool is_outdated(const Facts& facts, const Desired& desired) {
  if (!desired.bootstrapped && facts.leader.empty() && facts.config != desired.config) return true;
  return facts.container->config() !=
         desired.container.labels.at(std::string(docker::kConfigLabel));
}

Wait await_local_agent() {
  return {.reason = Reason::AwaitingConsul,
          .message = "waiting for Consul to respond on " + std::string(kSocket),
          .recheck_after = Duration(500)};
}

Result<Decision> ensure_container(const Facts& facts, const Desired& desired) {
  const std::string name(kContainer);
  const docker::ContainerSpec& spec = desired.container;
  if (!facts.container) {
    return Change{.description = "create the Consul container",
                  .effect = docker::create_container(name, spec)};
  }
  const std::string& status = facts.container->status;
  // Unpause first: the permit for any other change may need this server for quorum.
  if (status == "paused") {
    return Change{.description = "unpause the Consul container",
                  .effect = CallDocker{.method = "POST", .path = "/containers/consul/unpause"}};
  }
  if (facts.container->is_partly_removed()) {
    return Change{.description = "finish removing the Consul container",
                  .effect = docker::remove_container(name)};
  }
  if (is_outdated(facts, desired)) {
    if (facts.configured_as_server && !desired.server) {
      if (!facts.responsive) return await_local_agent();
      if (auto step = leave_raft(facts, desired)) return *std::move(step);
    }
    return remove_for_restart("remove the Consul container to apply its new configuration");
  }
  if (auto change = clear_rejoin_check(facts)) return *std::move(change);
  if (status == "restarting") return handle_crash_loop(facts, desired);
  if (status != "running") {
    return Change{.description = "start Consul", .effect = docker::start_container(name)};
  }
  return Satisfied{};
}

/// Returns a peers.json that lists only this server. Consul applies it at its next start.
std::string single_server_peers(const Facts& facts, const Desired& desired) {
  return nlohmann::json::array({{{"id", facts.node_id},
                                 {"address", desired.address + ":8300"},
                                 {"non_voter", false}}})
             .dump() +
         "\n";
}

Change record_recovery(const Desired& desired, QuorumRecoveryState state) {
  return write_recovery_marker(std::string(kQuorumRecoveryPath), desired.consul.quorum_recovery,
                               state);
}

/// Continues as the only server after a permanent loss of quorum. The decision is recorded before
/// Consul stops, because afterwards there is no way to check for a leader. The new leader adds the
/// other servers when they return.
Result<Decision> recover_quorum(const Facts& facts, const Desired& desired) {
  if (!facts.quorum_recovery.in_progress(desired.consul.quorum_recovery)) {
    // Without Raft state, this node can only join as a new server when the others return.
    if (!facts.has_raft_state || facts.node_id.empty())
      return record_recovery(desired, QuorumRecoveryState::NoState);
    auto decision = ensure_container(facts, desired);
    if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
    if (!facts.responsive) return await_local_agent();
    return record_recovery(desired, facts.leader.empty() ? QuorumRecoveryState::Started
                                                         : QuorumRecoveryState::LeaderPresent);
  }
  if (facts.container) return remove_for_restart("remove the Consul container for quorum recovery");
  if (const std::string peers = single_server_peers(facts, desired); facts.peers != peers) {
    return Change{.description = "make this node Consul's only Raft peer",
                  .effect = ReplaceFile{.path = std::string(kPeersPath), .text = peers}};
  }
  return record_recovery(desired, QuorumRecoveryState::Forced);
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (desired.down) {
    if (!facts.container) return Satisfied{};
    if (auto step = desired.leave ? leave_cluster(facts, desired) : std::nullopt) return *step;
    return Change{.description = "remove the Consul container",
                  .effect = docker::remove_container(std::string(kContainer))};
  }
  // Keep the old file until the restart is permitted, or a reboot would apply the new one.
  const bool running = facts.container && facts.container->running();
  if (!running || !is_outdated(facts, desired)) {
    if (auto change = write_configuration(facts, desired)) return *std::move(change);
  }
  if (!running && has_outdated_keyring(facts, desired)) return write_keyrings(desired);
  if (!facts.quorum_recovery.done(desired.consul.quorum_recovery))
    return recover_quorum(facts, desired);
  auto decision = ensure_container(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (auto step = restore_contact(facts, desired)) return *std::move(step);
  if (!facts.responsive) return await_local_agent();
  if (facts.leader.empty()) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .message = "waiting for Consul to elect a leader (" +
                           describe_count(count_live_servers(facts, desired), desired) +
                           " are up)" +
                           (facts.quorum_recovery.state == QuorumRecoveryState::NoState
                                ? std::string(kNoRaftStateHint)
                                : ""),
                .recheck_after = Duration(500),
                .on_timeout = announce_return(facts, desired)};
  }
  if (auto step = update_credentials(facts, desired)) return *std::move(step);
  if (!facts.loaded_revision) return await_local_agent();
  if (!facts.in_catalog) {
    return Wait{.reason = Reason::AwaitingConsulLeader,
                .message = "waiting for Consul's leader to add this node to the catalog",
                .recheck_after = Duration(250)};
  }
  if (auto change = forget_stale_service(facts, desired)) return *std::move(change);
  RETURN_IF_ERROR(check_management_token(facts, desired));
  if (auto change = forget_removed_node(facts, desired)) return *std::move(change);
  // Once bootstrapped, do not wait for a dead server that the leader has removed from Raft.
  const bool votes = !desired.server || is_voter(facts, desired.address);
  if (desired.bootstrapped && votes) return Satisfied{};
  if (const std::size_t voters = count_voters(facts, desired); voters < desired.servers.size()) {
    return Wait{.reason = Reason::AwaitingConsulVoters,
                .message = "waiting for all Consul servers to become voters (" +
                           describe_count(voters, desired) + " so far)",
                .on_timeout = announce_return(facts, desired)};
  }
  return Satisfied{};
}

}  // namespace skep::agent::consul
