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
constexpr std::string_view kNothingHere =
    "; this one has no state to go on from alone: bring a node back that was left out";
// docker0, where containers without a network of their own ask.  The engine gives it another
// address than 172.17.0.1 where that network is in use, and Consul ends where it cannot bind one:
// so it looks itself (a go-sockaddr template), and does without where there is none.
constexpr std::string_view kBridgeAddress = R"({{ GetInterfaceIP "^docker0$" }})";

nlohmann::json settings(const Wanted& wanted) {
  nlohmann::json json{
      {"datacenter", wanted.consul.datacenter},
      {"node_name", wanted.node},
      {"data_dir", "/consul/data"},
      {"server", wanted.server},
      {"bind_addr", wanted.address},
      {"advertise_addr", wanted.address},
      {"client_addr", "127.0.0.1"},
      {"addresses", {{"dns", "127.0.0.1 " + wanted.address + " " + std::string(kBridgeAddress)}}},
      {"ports", {{"dns", kDnsPort}}},
      {"retry_join", wanted.others},
      {"retry_interval", "1s"},
      {"rejoin_after_leave", true},
      {"leave_on_terminate", false},
      {"skip_leave_on_interrupt", true},
      {"disable_update_check", true},
      {"performance", {{"raft_multiplier", kRaftMultiplier}}},
      {"encrypt", wanted.consul.gossip_key.reveal()}};
  if (wanted.server) json["bootstrap_expect"] = wanted.consul.bootstrap_expect;
  if (!wanted.consul.recursors.empty()) json["recursors"] = wanted.consul.recursors;
  return json;
}

docker::ContainerSpec container_of(const Wanted& wanted, const std::string& made_from) {
  docker::ContainerSpec spec{
      .image = wanted.consul.image,
      .entrypoint = {"consul"},
      .command = {"agent", "-config-file=/consul/config/consul.json"},
      .mounts = {{.source = std::string(kConfigFolder),
                  .target = "/consul/config",
                  .read_only = true},
                 {.source = std::string(kDataFolder), .target = "/consul/data"}},
      .network = "host",
      .restart_always = true};
  spec.labels[std::string(docker::kConfigLabel)] =
      docker::fingerprint(wanted.consul.image + made_from);
  return spec;
}

std::size_t servers_there(const Facts& facts, const Wanted& wanted) {
  return static_cast<std::size_t>(
      std::count_if(wanted.servers.begin(), wanted.servers.end(), [&](const std::string& server) {
        return std::find(facts.servers_alive.begin(), facts.servers_alive.end(), server) !=
               facts.servers_alive.end();
      }));
}

bool is_voter(const Facts& facts, const std::string& server) {
  return std::any_of(facts.voters.begin(), facts.voters.end(),
                     [&](const std::string& voter) { return voter.starts_with(server + ":"); });
}

std::size_t voters_there(const Facts& facts, const Wanted& wanted) {
  return static_cast<std::size_t>(
      std::count_if(wanted.servers.begin(), wanted.servers.end(),
                    [&](const std::string& server) { return is_voter(facts, server); }));
}

std::string of_servers(std::size_t count, const Wanted& wanted) {
  return std::to_string(count) + " of " + std::to_string(wanted.servers.size()) + " servers";
}

Change start_anew(std::string words) {
  return {.words = std::move(words),
          .effect = docker::remove_container(std::string(kContainer)),
          .disruptive = true};
}

/// Consul syncs its own id not even once: where the power fails within its first half minute, the
/// file is empty, and Consul ends at every start (1.8.7, seen with tests/e2e/frail_disk).  A server
/// so young has nothing that the others have not.
std::optional<Change> begin_its_files_anew(const Facts& facts) {
  const bool complains =
      !facts.log.empty() && facts.log.back().find("node-id is invalid") != std::string::npos;
  if (!facts.has_id || !complains) return std::nullopt;
  const std::string folder(kDataFolder);
  return Change{.words = "put Consul's files aside: the power failed before its id was on the disk",
                .effect = RunTool{.argv = {"mv", "--no-target-directory", "--backup=numbered",
                                           folder, folder + ".aside"}}};
}

bool is_outdated(const docker::Container& container, const Wanted& wanted) {
  return container.config() != wanted.container.labels.at(std::string(docker::kConfigLabel));
}

/// A voter that came back as a client would be missed in every election, and of two the other
/// would never lead again.
std::optional<Change> give_up_vote(const Facts& facts, const Wanted& wanted) {
  if (wanted.server || !is_voter(facts, wanted.address) || facts.voters.size() < 2)
    return std::nullopt;
  return Change{
      .words = "take this node off Consul's raft: it is a server no more",
      .effect = CallConsul{.method = "DELETE",
                           .path = "/v1/operator/raft/peer?address=" + wanted.address + ":8300"},
      .disruptive = true};
}

Wait await_local_agent() {
  return {.reason = Reason::AwaitingConsul,
          .words = "Consul answers at 127.0.0.1:8500",
          .again = Duration(500)};
}

Result<Decision> keep_container(const Facts& facts, const Wanted& wanted) {
  const std::string name(kContainer);
  const docker::ContainerSpec& spec = wanted.container;
  if (!facts.container) {
    return Change{.words = "make Consul's container",
                  .effect = docker::create_container(name, spec)};
  }
  const std::string& status = facts.container->status;
  // First of all: the permit for anything else may want the majority that this server is part of.
  if (status == "paused") {
    return Change{.words = "let Consul go on",
                  .effect = CallDocker{.method = "POST", .path = "/containers/consul/unpause"}};
  }
  if (facts.container->half_removed()) {
    return Change{.words = "remove what is left of Consul's container",
                  .effect = docker::remove_container(name)};
  }
  if (is_outdated(*facts.container, wanted)) {
    if (auto change = give_up_vote(facts, wanted)) return *std::move(change);
    return start_anew("remove Consul's container: its configuration changed");
  }
  if (status == "restarting") {
    if (auto change = begin_its_files_anew(facts)) return *std::move(change);
    return Wait{.reason = Reason::ConsulCrashLoop,
                .words = "Consul does not stay up; it said: " +
                         (facts.log.empty() ? "nothing" : facts.log.back())};
  }
  if (status != "running") {
    return Change{.words = "start Consul", .effect = docker::start_container(name)};
  }
  return Satisfied{};
}

/// What Consul takes for its raft at its next start (its own outage recovery): this server alone.
std::string alone(const Facts& facts, const Wanted& wanted) {
  return nlohmann::json::array(
             {{{"id", facts.node_id}, {"address", wanted.address + ":8300"}, {"non_voter", false}}})
             .dump() +
         "\n";
}

Change note(const Wanted& wanted, QuorumRecoveryState state) {
  return write_recovery_marker(std::string(kRegainedPath), wanted.consul.regain, state);
}

/// The majority is gone for good.  It is noted before Consul is stopped for it: who finds no Consul
/// here could not say whether there is a leader.  The others need nothing: whoever comes back is
/// taken in by the one that leads (tests/sim/conformance/scenarios/consul-alone.txt).
Result<Decision> go_on_alone(const Facts& facts, const Wanted& wanted) {
  if (!facts.regained.in_progress(wanted.consul.regain)) {
    // It comes in as any new server does, once the others are back.
    if (!facts.raft || facts.node_id.empty()) return note(wanted, QuorumRecoveryState::NoState);
    auto decision = keep_container(facts, wanted);
    if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
    if (!facts.answers) return await_local_agent();
    return note(wanted, facts.leader.empty() ? QuorumRecoveryState::Started
                                             : QuorumRecoveryState::LeaderPresent);
  }
  if (facts.container)
    return start_anew("remove Consul's container: it goes on without the others");
  if (const std::string peers = alone(facts, wanted); facts.peers != peers) {
    return Change{
        .words = "tell Consul's raft that this server is alone",
        .effect = ReplaceFile{.path = std::string(kPeersPath), .text = peers, .mode = kConfigMode}};
  }
  return note(wanted, QuorumRecoveryState::Forced);
}

}  // namespace

Wanted complete(Wanted wanted) {
  nlohmann::json json = settings(wanted);
  wanted.config = json.dump(2) + "\n";
  json["encrypt"] = "";  // no secret in a label, not even hashed
  // As agents before the template had it: a Consul that runs is not restarted for that.
  json["addresses"]["dns"] = "127.0.0.1 " + wanted.address + " 172.17.0.1";
  wanted.container = container_of(wanted, json.dump());
  return wanted;
}

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  if (wanted.down) {
    if (!facts.container) return Satisfied{};
    return Change{.words = "remove Consul's container",
                  .effect = docker::remove_container(std::string(kContainer))};
  }
  // One that waits for its turn reads its file again at a boot: it is what its label says.
  const bool waits =
      facts.container && facts.container->running() && is_outdated(*facts.container, wanted);
  if (facts.config != wanted.config && !waits) {
    return Change{
        .words = "write Consul's configuration",
        .effect = ReplaceFile{
            .path = std::string(kConfigPath), .text = wanted.config, .mode = kConfigMode}};
  }
  if (!facts.regained.done(wanted.consul.regain)) return go_on_alone(facts, wanted);
  if (!facts.data_folder) {
    return Change{.words = "make Consul's folder",
                  .effect = MakeFolder{.path = std::string(kDataFolder), .mode = 0700}};
  }
  auto decision = keep_container(facts, wanted);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (!facts.answers) return await_local_agent();
  if (facts.leader.empty()) {
    return Wait{
        .reason = Reason::AwaitingConsulLeader,
        .words =
            "Consul's first leader: " + of_servers(servers_there(facts, wanted), wanted) +
            " there" +
            (facts.regained.state == QuorumRecoveryState::NoState ? std::string(kNothingHere) : ""),
        .again = Duration(500)};
  }
  // A server that is gone is taken off the raft by the others; whoever serves goes on without it.
  const bool votes = !wanted.server || is_voter(facts, wanted.address);
  if (wanted.seeded && votes) return Satisfied{};
  if (const std::size_t voters = voters_there(facts, wanted); voters < wanted.servers.size()) {
    return Wait{.reason = Reason::AwaitingConsulVoters,
                .words = "Consul: " + of_servers(voters, wanted) + " are voters"};
  }
  return Satisfied{};
}

}  // namespace skep::agent::consul
