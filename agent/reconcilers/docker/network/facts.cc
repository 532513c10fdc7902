#include "agent/reconcilers/docker/network/facts.h"

#include <algorithm>

#include "agent/effects/results.h"

namespace skep::agent::network {
namespace {

// Allows for `docker exec` on top of the one-second timeout for each peer.
constexpr Duration kPeerCheckTimeout{8'000};

/// Requests each peer's name in parallel. Runs in the probe container, because the host itself is
/// not on the overlay.
RunTool check_peers(const Desired& desired) {
  std::string urls;
  for (const Target& target : desired.targets) {
    urls += " http://" + target.address + ":" + std::to_string(kProbePort) + "/";
  }
  // Use `timeout`, because wget's own timeout option crashes a static BusyBox.
  return {.argv = {"docker", "exec", desired.probe_name, "sh", "-c",
                   "for url in" + urls + "; do timeout 1 wget -q -O - $url & done; wait"},
          .input = "",
          .environment = {},
          .timeout = kPeerCheckTimeout,
          .idle_timeout = kPeerCheckTimeout};
}

/// Docker cannot inspect a network by an ambiguous name. Returns the local one of the duplicates.
Result<std::optional<docker::Network>> find_duplicate(const std::vector<docker::Network>& all) {
  for (const docker::Network& candidate : all) {
    const bool duplicate = std::ranges::count(all, candidate.name, &docker::Network::name) > 1;
    if (duplicate && candidate.driver != "overlay") return std::optional(candidate);
  }
  return Error{Code::NotFound, "no duplicate network name"};
}

bool needs_store(std::span<const EffectResult> results) {
  const auto network = http_body(results[1]);
  if (!network || *network) return false;
  const auto info = docker::read_info(results[0]);
  return info && !info->cluster_store.empty();
}

}  // namespace

std::vector<Effect> probes(const Desired& desired) {
  return {docker::get_info(),
          docker::inspect_network(desired.network.name),
          CallDocker{.method = "GET", .path = "/networks"},
          docker::inspect_container(desired.probe_name),
          ReadFile{.path = std::string(kAttachmentsPath)},
          InspectUnit{.unit = "docker.service"}};
}

std::vector<Effect> follow_up_probes(const Desired& desired,
                                     std::span<const EffectResult> results) {
  if (needs_store(results))
    return {get_records(desired.store_token, cluster_store::Consistency::Leader)};
  const auto probe = docker::read_container(results[3]);
  if (!probe || !*probe || !(*probe)->running()) return {};
  if (desired.targets.empty()) return {};
  return {check_peers(desired)};
}

Result<Facts> read(const Desired& desired, std::span<const EffectResult> results) {
  Facts facts;
  ASSIGN_OR_RETURN(facts.info, docker::read_info(results[0]));
  ASSIGN_OR_RETURN(facts.all, docker::read_networks(results[2]));
  auto network = docker::read_network(results[1]);
  if (!network) network = find_duplicate(facts.all);
  if (!network) return docker::read_network(results[1]).error();
  facts.network = std::move(*network);
  ASSIGN_OR_RETURN(facts.probe, docker::read_container(results[3]));
  ASSIGN_OR_RETURN(facts.attachments, read_attempts(results[4], results[5]));
  if (needs_store(results)) {
    facts.store = cluster_store::read_snapshot(results[6], desired.network);
  } else if (results.size() > 6) {
    const auto tool = as<ToolResult>(results[6]);
    facts.peer_reachable = tool && !tool->out.empty();
  }
  return facts;
}

}  // namespace skep::agent::network
