#include "agent/reconcilers/classic/forwarding/reconciler.h"

#include <fmt/format.h>

#include <algorithm>

#include "agent/clients/probe_container.h"
#include "common/ipv4.h"
#include "common/machine_name.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::forwarding {
namespace {

struct Destination {
  std::string mac;
  std::string host;
};

/// Returns the MAC address that Docker derives from a container's IP address.
std::string default_mac(const std::string& address) {
  const std::uint32_t ip = parse_ipv4(address).value_or(0);
  return fmt::format("02:42:{:02x}:{:02x}:{:02x}:{:02x}", ip >> 24U, ip >> 16U & 0xFFU,
                     ip >> 8U & 0xFFU, ip & 0xFFU);
}

/// Any node can write to the store, and these values become part of a command.
bool is_well_formed(const cluster_store::Endpoint& endpoint) {
  constexpr std::size_t kMacLength = 17;
  return parse_ipv4(endpoint.address) && parse_ipv4(endpoint.host) &&
         endpoint.mac.size() == kMacLength && trim(endpoint.mac, "0123456789abcdef:").empty();
}

/// Returns where each overlay address on another host is. The fixed addresses get their entries in
/// advance, so that a member is reachable as soon as it starts.
std::map<std::string, Destination> destinations(const Facts& facts,
                                                const protocol::NodeSpec& spec) {
  std::map<std::string, Destination> all;
  for (const protocol::Peer& peer : spec.peers) {
    if (spec.paused) break;  // Report only what a running container lacks.
    for (const auto& address : {peer.overlay_address, network::probe_address(peer.overlay_address)})
      all[address] = {default_mac(address), peer.private_address};
  }
  for (const cluster_store::Endpoint& endpoint : facts.endpoints) {
    if (is_well_formed(endpoint))
      all.try_emplace(endpoint.address, Destination{endpoint.mac, endpoint.host});
  }
  const std::string& self = spec.self().private_address;
  std::erase_if(all, [&](const auto& entry) { return entry.second.host == self; });
  return all;
}

bool has_entry(const std::map<std::string, std::string>& table, const std::string& key,
               const std::string& value) {
  const auto found = table.find(key);
  return found != table.end() && found->second == value;
}

}  // namespace

Decision decide(const Facts& facts, const protocol::NodeSpec& spec) {
  std::vector<std::string> addresses;
  std::string neighbors;
  std::string hosts;
  for (const auto& [address, to] : destinations(facts, spec)) {
    if (has_entry(facts.macs, address, to.mac) && has_entry(facts.hosts, to.mac, to.host)) continue;
    addresses.push_back(address);
    hosts += fmt::format("fdb replace {} dst {} dev {} self permanent\n", to.mac, to.host, kTunnel);
    neighbors +=
        fmt::format("neigh replace {} lladdr {} dev {} nud permanent\n", address, to.mac, kTunnel);
  }
  if (addresses.empty()) return Satisfied{};
  const std::string& path = facts.network_namespace;
  return Change{
      .description = "set the overlay's forwarding entries for " + join(addresses, ", "),
      .effect = in_namespace(path, {"bridge", "-batch", "-"}, hosts),
      .reprobe_on_failure = true,  // The last container may have left meanwhile.
      .retry_key = "entries",
      .failure_reason = Reason::OverlayForwardingFailed,
      .failure_explanation = {.cause = "This node's containers may not reach those addresses.",
                              .fix = {"skep restart --reboot " + configured_name(spec.node).value}},
      .followed_by = {in_namespace(path, {"ip", "-batch", "-"}, neighbors)}};
}

}  // namespace skep::agent::forwarding
