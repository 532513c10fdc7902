#include "agent/reconcilers/consul/decide.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace skep::agent::consul {
namespace {

// Consul's own scale: 5 waits 5 s and more for an election, 1 takes a busy
// machine of two cores for a dead one.
constexpr int kRaftMultiplier = 2;
constexpr std::uint16_t kDnsPort = 53;
constexpr std::uint32_t kConfigMode = 0640;
constexpr std::string_view kNoRaftStateHint =
    "; this one has no state to go on from alone: bring a node back that was left out";
// docker0, where containers without a network of their own ask.  The engine gives it another
// address than 172.17.0.1 where that network is in use, and Consul ends where it cannot bind one:
// so it looks itself (a go-sockaddr template), and does without where there is none.
constexpr std::string_view kBridgeAddress = R"({{ GetInterfaceIP "^docker0$" }})";

nlohmann::json settings(const Desired& desired) {
  nlohmann::json json{
      {"datacenter", desired.consul.datacenter},
      {"node_name", desired.node},
      {"data_dir", "/consul/data"},
      {"server", desired.server},
      {"bind_addr", desired.address},
      {"advertise_addr", desired.address},
      {"client_addr", "127.0.0.1"},
      {"addresses", {{"dns", "127.0.0.1 " + desired.address + " " + std::string(kBridgeAddress)}}},
      {"ports", {{"dns", kDnsPort}}},
      {"retry_join", desired.others},
      {"retry_interval", "1s"},
      {"rejoin_after_leave", true},
      {"leave_on_terminate", false},
      {"skip_leave_on_interrupt", true},
      {"disable_update_check", true},
      {"performance", {{"raft_multiplier", kRaftMultiplier}}},
      {"encrypt", desired.consul.gossip_key.reveal()}};
  if (desired.server) json["bootstrap_expect"] = desired.consul.bootstrap_expect;
  if (!desired.consul.recursors.empty()) json["recursors"] = desired.consul.recursors;
  return json;
}

docker::ContainerSpec container_spec(const Desired& desired, const std::string& config) {
  docker::ContainerSpec spec{
      .image = desired.consul.image,
      .entrypoint = {"consul"},
      .command = {"agent", "-config-file=/consul/config/consul.json"},
      .mounts = {{.source = std::string(kConfigDirectory),
                  .target = "/consul/config",
                  .read_only = true},
                 {.source = std::string(kDataDirectory), .target = "/consul/data"}},
      .network = "host",
      .restart_always = true};
  spec.labels[std::string(docker::kConfigLabel)] =
      docker::fingerprint(desired.consul.image + config);
  return spec;
}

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

/// Consul syncs its own id not even once: where the power fails within its first half minute, the
/// file is empty, and Consul ends at every start (1.8.7, seen with tests/e2e/frail_disk).  A server
/// so young has nothing that the others have not.
std::optional<Change> reset_invalid_node_id(const Facts& facts) {
  const bool id_invalid =
      !facts.log.empty() && facts.log.back().find("node-id is invalid") != std::string::npos;
  if (!facts.has_id || !id_invalid) return std::nullopt;
  const std::string directory(kDataDirectory);
  return Change{.description = "put Consul's files aside: the power failed before its id was on the disk",
                .effect = RunTool{.argv = {"mv", "--no-target-directory", "--backup=numbered",
                                           directory, directory + ".aside"}}};
}

bool is_outdated(const docker::Container& container, const Desired& desired) {
  return container.config() != desired.container.labels.at(std::string(docker::kConfigLabel));
}

/// A voter that came back as a client would be missed in every election, and of two the other
/// would never lead again.
std::optional<Change> leave_raft(const Facts& facts, const Desired& desired) {
  if (desired.server || !is_voter(facts, desired.address) || facts.voters.size() < 2)
    return std::nullopt;
  return Change{
      .description = "take this node off Consul's raft: it is a server no more",
      .effect = CallConsul{.method = "DELETE",
                           .path = "/v1/operator/raft/peer?address=" + desired.address + ":8300"},
      .disruptive = true};
}

Wait await_local_agent() {
  return {.reason = Reason::AwaitingConsul,
          .message = "Consul answers at 127.0.0.1:8500",
          .recheck_after = Duration(500)};
}

Result<Decision> ensure_container(const Facts& facts, const Desired& desired) {
  const std::string name(kContainer);
  const docker::ContainerSpec& spec = desired.container;
  if (!facts.container) {
    return Change{.description = "make Consul's container",
                  .effect = docker::create_container(name, spec)};
  }
  const std::string& status = facts.container->status;
  // First of all: the permit for anything else may want the majority that this server is part of.
  if (status == "paused") {
    return Change{.description = "let Consul go on",
                  .effect = CallDocker{.method = "POST", .path = "/containers/consul/unpause"}};
  }
  if (facts.container->is_partly_removed()) {
    return Change{.description = "remove what is left of Consul's container",
                  .effect = docker::remove_container(name)};
  }
  if (is_outdated(*facts.container, desired)) {
    if (auto change = leave_raft(facts, desired)) return *std::move(change);
    return remove_for_restart("remove Consul's container: its configuration changed");
  }
  if (status == "restarting") {
    if (auto change = reset_invalid_node_id(facts)) return *std::move(change);
    return Wait{.reason = Reason::ConsulCrashLoop,
                .message = "Consul does not stay up; it said: " +
                         (facts.log.empty() ? "nothing" : facts.log.back())};
  }
  if (status != "running") {
    return Change{.description = "start Consul", .effect = docker::start_container(name)};
  }
  return Satisfied{};
}

/// What Consul takes for its raft at its next start (its own outage recovery): this server alone.
std::string single_server_peers(const Facts& facts, const Desired& desired) {
  return nlohmann::json::array(
             {{{"id", facts.node_id}, {"address", desired.address + ":8300"}, {"non_voter", false}}})
             .dump() +
         "\n";
}

Change record_recovery(const Desired& desired, QuorumRecoveryState state) {
  return write_recovery_marker(std::string(kQuorumRecoveryPath), desired.consul.quorum_recovery, state);
}

/// The majority is gone for good.  It is noted before Consul is stopped for it: who finds no Consul
/// here could not say whether there is a leader.  The others need nothing: whoever comes back is
/// taken in by the one that leads (tests/sim/conformance/scenarios/consul-alone.txt).
Result<Decision> recover_quorum(const Facts& facts, const Desired& desired) {
  if (!facts.quorum_recovery.in_progress(desired.consul.quorum_recovery)) {
    // It comes in as any new server does, once the others are back.
    if (!facts.has_raft_state || facts.node_id.empty()) return record_recovery(desired, QuorumRecoveryState::NoState);
    auto decision = ensure_container(facts, desired);
    if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
    if (!facts.responsive) return await_local_agent();
    return record_recovery(desired, facts.leader.empty() ? QuorumRecoveryState::Started
                                             : QuorumRecoveryState::LeaderPresent);
  }
  if (facts.container)
    return remove_for_restart("remove Consul's container: it goes on without the others");
  if (const std::string peers = single_server_peers(facts, desired); facts.peers != peers) {
    return Change{
        .description = "tell Consul's raft that this server is alone",
        .effect = ReplaceFile{.path = std::string(kPeersPath), .text = peers, .mode = kConfigMode}};
  }
  return record_recovery(desired, QuorumRecoveryState::Forced);
}

}  // namespace

Desired complete(Desired desired) {
  nlohmann::json json = settings(desired);
  desired.config = json.dump(2) + "\n";
  json["encrypt"] = "";  // no secret in a label, not even hashed
  // As agents before the template had it: a Consul that runs is not restarted for that.
  json["addresses"]["dns"] = "127.0.0.1 " + desired.address + " 172.17.0.1";
  desired.container = container_spec(desired, json.dump());
  return desired;
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (desired.down) {
    if (!facts.container) return Satisfied{};
    return Change{.description = "remove Consul's container",
                  .effect = docker::remove_container(std::string(kContainer))};
  }
  // One that waits for its turn reads its file again at a boot: it is what its label says.
  const bool restart_pending =
      facts.container && facts.container->running() && is_outdated(*facts.container, desired);
  if (facts.config != desired.config && !restart_pending) {
    return Change{
        .description = "write Consul's configuration",
        .effect = ReplaceFile{
            .path = std::string(kConfigPath), .text = desired.config, .mode = kConfigMode}};
  }
  if (!facts.quorum_recovery.done(desired.consul.quorum_recovery)) return recover_quorum(facts, desired);
  if (!facts.has_data_directory) {
    return Change{.description = "make Consul's folder",
                  .effect = MakeDirectory{.path = std::string(kDataDirectory), .mode = 0700}};
  }
  auto decision = ensure_container(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (!facts.responsive) return await_local_agent();
  if (facts.leader.empty()) {
    return Wait{
        .reason = Reason::AwaitingConsulLeader,
        .message =
            "Consul's first leader: " + describe_count(count_live_servers(facts, desired), desired) +
            " there" +
            (facts.quorum_recovery.state == QuorumRecoveryState::NoState ? std::string(kNoRaftStateHint) : ""),
        .recheck_after = Duration(500)};
  }
  // A server that is gone is taken off the raft by the others; whoever serves goes on without it.
  const bool votes = !desired.server || is_voter(facts, desired.address);
  if (desired.bootstrapped && votes) return Satisfied{};
  if (const std::size_t voters = count_voters(facts, desired); voters < desired.servers.size()) {
    return Wait{.reason = Reason::AwaitingConsulVoters,
                .message = "Consul: " + describe_count(voters, desired) + " are voters"};
  }
  return Satisfied{};
}

}  // namespace skep::agent::consul
