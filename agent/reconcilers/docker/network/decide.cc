#include "agent/reconcilers/docker/network/decide.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "common/ipv4.h"

namespace skep::agent::network {
namespace {

constexpr std::uint32_t kProbeOffset = 100;
constexpr Duration kCreateDeadline{30'000};

Change remove_probe(std::string words) {
  return {.words = std::move(words), .effect = docker::remove_container(std::string(kProbe))};
}

/// The last quarter, above members and probes, where the subnet has one: what the engine draws by
/// itself, for containers of others too, is no member's address then.
std::optional<std::string> drawn_from(std::string_view subnet) {
  const auto whole = parse_cidr(subnet);
  if (!whole || whole->prefix > 24) return std::nullopt;
  const auto offset = static_cast<std::uint32_t>(whole->size() / 4 * 3);
  return to_string(Subnet{.address = whole->first() + offset, .prefix = whole->prefix + 2});
}

Change create_network(const Wanted& wanted) {
  nlohmann::json subnet{{"Subnet", wanted.network.subnet}};
  if (const auto range = drawn_from(wanted.network.subnet)) subnet["IPRange"] = *range;
  const nlohmann::json body{{"Name", wanted.network.name},
                            {"Driver", "overlay"},
                            {"Attachable", true},
                            {"CheckDuplicate", true},
                            {"IPAM", {{"Config", nlohmann::json::array({subnet})}}}};
  return {
      .words = "create the overlay network " + wanted.network.name + ", " + wanted.network.subnet,
      .effect = CallDocker{.method = "POST",
                           .path = "/networks/create",
                           .body = body.dump(),
                           .deadline = kCreateDeadline}};
}

docker::ContainerSpec probe(const Wanted& wanted) {
  const std::string port = std::to_string(kProbePort);
  docker::ContainerSpec spec{
      .image = wanted.network.probe_image,
      .command = {"sh", "-c",
                  "mkdir -p /tmp/www && echo " + wanted.node +
                      " >/tmp/www/index.html && exec httpd -f -p " + port + " -h /tmp/www"},
      .network = wanted.network.name,
      .address = wanted.probe_address,
      .stop_signal = "SIGKILL"};
  spec.labels[std::string(docker::kConfigLabel)] =
      docker::fingerprint(spec.image + spec.address + wanted.network.name + wanted.network.subnet);
  return spec;
}

/// The engine makes these itself, and does not give them up.
bool is_engines(const std::string& network) {
  return network == "bridge" || network == "docker_gwbridge" || network == "ingress";
}

/// The engine keeps one that a container still uses.
std::string remove(const std::string& network, const Wanted& wanted) {
  return "if nothing needs that one:  skep ssh " + wanted.node + " -- docker network rm " + network;
}

Result<void> is_ours(const docker::Network& network, const Wanted& wanted) {
  const bool ours =
      network.driver == "overlay" && network.attachable && network.subnet == wanted.network.subnet;
  if (ours) return {};
  return refusal(Reason::NetworkNameConflict,
                 "there is a network " + network.name + " already: " + network.driver + ", " +
                     network.subnet + (network.attachable ? "" : ", not attachable") +
                     "; wanted: overlay, " + wanted.network.subnet,
                 // Prefer the id, because two networks may have the same name.
                 {.fix = {remove(network.id.empty() ? network.name : network.id, wanted)}});
}

Result<Decision> have_network(const Facts& facts, const Wanted& wanted) {
  if (facts.network) {
    // A manager lists the name a moment before it knows the rest.
    if (facts.network->driver.empty() || facts.network->subnet.empty()) {
      return Wait{.reason = Reason::AwaitingOverlayNetwork,
                  .words = "the engine's account of the overlay network " + wanted.network.name,
                  .again = Duration(500)};
    }
    if (auto ours = is_ours(*facts.network, wanted); !ours) return std::move(ours).error();
    return Satisfied{};
  }
  for (const docker::Network& other : facts.all) {
    if (!overlap(other.subnet, wanted.network.subnet)) continue;
    const std::string renumber = "after a `skep down`, write another network.subnet in skep.yaml";
    Explanation explanation{.fix = {renumber}};
    if (!is_engines(other.name)) explanation.fix = {remove(other.name, wanted), "or, " + renumber};
    return refusal(Reason::SubnetOverlap,
                   "network " + other.name + " has " + other.subnet +
                       ", which shares addresses with " + wanted.network.subnet,
                   std::move(explanation));
  }
  if (wanted.network.create) return create_network(wanted);
  // A worker's engine lists it once something there is attached to it.
  if (!facts.info.swarm_manager) return Satisfied{};
  return Wait{
      .reason = Reason::AwaitingOverlayNetwork,
      .words = "the overlay network " + wanted.network.name + ", created once by another node"};
}

std::optional<Change> mind_attachments(const Facts& facts) {
  const auto most = attaches_nothing_after(*facts.probe, facts.info);
  if (!most) return std::nullopt;
  return mind_attempts(facts.attachments, *facts.probe, kAttachmentsPath,
                       "restart the engine, which attached nothing", *most);
}

Result<Decision> have_probe(const Facts& facts, const Wanted& wanted) {
  const docker::ContainerSpec spec = probe(wanted);
  if (!facts.probe) {
    const auto attached = facts.network ? facts.network->endpoints : std::vector<std::string>{};
    if (std::find(attached.begin(), attached.end(), kProbe) != attached.end()) {
      return Change{.words = "take off the endpoint that a former probe left",
                    .effect = docker::forget_endpoint(wanted.network.name, std::string(kProbe))};
    }
    return Change{.words = "make the probe's container",
                  .effect = docker::create_container(std::string(kProbe), spec)};
  }
  if (const std::string other =
          facts.probe->other_address(wanted.network.name, wanted.probe_address);
      !other.empty()) {
    return remove_probe("remove the probe, to which the engine gave " + other);
  }
  if (facts.probe->status == "paused") {
    return remove_probe("remove the probe, which somebody froze: it asks nobody");
  }
  if (facts.probe->running()) {
    if (facts.probe->config() == spec.labels.at(std::string(docker::kConfigLabel))) {
      return Satisfied{};
    }
    return remove_probe("remove the probe: it should be made otherwise");
  }
  if (docker::lost_its_network(*facts.probe)) {
    if (auto change = mind_attachments(facts)) return *change;
    return remove_probe("remove the probe, which lost its network: " + facts.probe->error);
  }
  if (facts.probe->status != "created" && facts.probe->status != "exited") {
    return remove_probe("remove what is left of the probe");
  }
  return Change{.words = "start the probe", .effect = docker::start_container(std::string(kProbe))};
}

/// The engine has an endpoint of its own on each overlay.
bool carries_more_than_the_probe(const docker::Network& network) {
  return std::ranges::any_of(network.endpoints, [&](const std::string& name) {
    return name != kProbe && name != network.name + "-endpoint";
  });
}

/// An engine that left one swarm and entered another at once was seen to stay deaf on the overlay,
/// while its peers heard one another.  A restart is the one thing to try, and only where it ends
/// no member, nor anything else on the overlay.  Containers on other networks end with it.
Wait hear_a_peer(const Facts& facts, const Wanted& wanted) {
  std::string words;
  for (const Target& target : wanted.targets) {
    words += (words.empty() ? "" : ", ") + target.node + " " + target.address;
  }
  Wait wait{
      .reason = Reason::OverlayPeersUnreachable,
      .words = "a peer's answer across the overlay: " + words + " are silent yet",
      .explanation = {.cause =
                          "their probes have not begun yet, or the overlay's packets are lost.",
                      .fix = {"where that lasts: let UDP 4789 and 7946 through between the hosts"}},
      .again = Duration(500)};
  for (const Target& target : wanted.targets) wait.progress.push_back(target.address);
  if (!facts.network || carries_more_than_the_probe(*facts.network)) return wait;
  wait.in_vain = {.limit = kOverlaySilence,
                  .change = restart_engine("restart the engine, which hears nobody on the overlay"),
                  .doubles = true};
  return wait;
}

}  // namespace

std::string probe_address(const std::string& overlay_address) {
  const auto address = parse_ipv4(overlay_address);
  return address ? format_ipv4(*address + kProbeOffset) : "";
}

bool overlap(const std::string& one, const std::string& other) {
  const auto a = parse_cidr(one);
  const auto b = parse_cidr(other);
  return a && b && a->overlaps(*b);
}

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  if (wanted.down) {
    // The network itself goes with the swarm.
    if (facts.probe) return remove_probe("remove the probe");
    return Satisfied{};
  }
  if (facts.info.swarm_state != "active") {
    return Wait{.reason = Reason::SwarmNotActive,
                .words = "the swarm: this node is " + facts.info.swarm_state + " in it"};
  }
  auto decision = have_network(facts, wanted);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  decision = have_probe(facts, wanted);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (wanted.targets.empty() || facts.answered) return Satisfied{};
  return hear_a_peer(facts, wanted);
}

}  // namespace skep::agent::network
