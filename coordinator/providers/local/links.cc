#include "coordinator/providers/local/links.h"

#include <cstdint>
#include <optional>

#include "common/files.h"
#include "common/strings.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/subnet.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

/// The last bytes of this computer's address and the router's, in each cluster's subnet.
constexpr std::uint32_t kComputerHost = 1;
constexpr std::uint32_t kRouterHost = 2;

/// One end of a link.
struct LinkedNetwork {
  std::string id;  // As in the names of its namespace and its interface.
  Subnet subnet;

  std::string name() const { return kNamespacePrefix + id; }
  std::string router() const { return address_in(subnet, kRouterHost); }
  /// Returns the name of the interface that leads here from another network.
  std::string interface() const { return "to-" + id; }
};

std::string linked_subnets_path(const StatePaths& paths) {
  return paths.local() + "/linked-subnets";
}

Result<void> run_ip_in(const LinkedNetwork& network, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {"ip", "-n", network.name()});
  RETURN_IF_ERROR(run_tool(arguments));
  return {};
}

/// Finds a cluster by this computer's interface to it. Each line is "INDEX: NAME inet ...".
std::optional<LinkedNetwork> find_network_of(const Subnet& subnet) {
  const std::string address = address_in(subnet, kComputerHost) + "/32";
  const auto output = run_tool({"ip", "-o", "-4", "addr", "show", "to", address});
  const std::vector<std::string> words = split_fields(output.value_or(""));
  const std::string prefix = kHostInterfacePrefix;
  if (words.size() < 2 || !words[1].starts_with(prefix)) return std::nullopt;
  return LinkedNetwork{words[1].substr(prefix.size()), subnet};
}

/// A bridge without a MAC address of its own takes that of a machine, which may be destroyed.
Result<void> ensure_router(const LinkedNetwork& own, const ClusterId& cluster) {
  const std::string address = own.router() + "/" + std::to_string(own.subnet.prefix);
  RETURN_IF_ERROR(
      run_ip_in(own, {"link", "set", "br0", "address", mac_address(cluster, kRouterHost, 0)}));
  RETURN_IF_ERROR(run_ip_in(own, {"addr", "replace", address, "dev", "br0"}));
  RETURN_IF_ERROR(
      run_tool({"ip", "netns", "exec", own.name(), "sysctl", "-q", "-w", "net.ipv4.ip_forward=1"}));
  return {};
}

Result<void> route_between(const LinkedNetwork& from, const LinkedNetwork& to) {
  RETURN_IF_ERROR(
      run_ip_in(from, {"addr", "replace", from.router() + "/32", "dev", to.interface()}));
  RETURN_IF_ERROR(run_ip_in(from, {"link", "set", to.interface(), "up"}));
  RETURN_IF_ERROR(run_ip_in(from, {"route", "replace", to_string(to.subnet), "via", to.router(),
                                   "dev", to.interface(), "onlink"}));
  // The other cluster's backup server is on this computer, which answers on the direct way back.
  // Its reverse path filter may drop a request that has arrived on another interface.
  return run_ip_in(from, {"route", "replace", address_in(to.subnet, kComputerHost), "via",
                          address_in(from.subnet, kComputerHost), "dev", "br0", "onlink"});
}

Result<void> connect_networks(const LinkedNetwork& own, const LinkedNetwork& other) {
  if (!run_ip_in(own, {"link", "show", other.interface()})) {
    RETURN_IF_ERROR(run_ip_in(own, {"link", "add", other.interface(), "type", "veth", "peer",
                                    "name", own.interface(), "netns", other.name()}));
  }
  RETURN_IF_ERROR(route_between(own, other));
  return route_between(other, own);
}

}  // namespace

Result<std::vector<std::string>> load_linked_subnets(const StatePaths& paths) {
  ASSIGN_OR_RETURN(const auto text, read_file(linked_subnets_path(paths)));
  return split_fields(text.value_or(""));
}

Result<void> record_link(const StatePaths& paths, const EnvironmentRecord& environment,
                         const std::string& subnet) {
  if (environment.machine_kind != "container")
    return Error{Code::Invalid,
                 "two playgrounds can only be paired with `local.machines: container`"};
  ASSIGN_OR_RETURN(const Subnet own, parse_subnet(environment.subnet));
  ASSIGN_OR_RETURN(const Subnet other, parse_subnet(subnet));
  if (own.overlaps(other))
    return Error{Code::Invalid,
                 subnet + " overlaps this playground's subnet, " + environment.subnet};
  ASSIGN_OR_RETURN(auto subnets, load_linked_subnets(paths));
  if (contains(subnets, subnet)) return {};
  subnets.push_back(subnet);
  return replace_file(linked_subnets_path(paths), join(subnets, "\n") + "\n");
}

Result<std::string> router_address(const EnvironmentRecord& environment) {
  ASSIGN_OR_RETURN(const Subnet subnet, parse_subnet(environment.subnet));
  return address_in(subnet, kRouterHost);
}

Result<void> ensure_links(const StatePaths& paths, const EnvironmentRecord& environment) {
  ASSIGN_OR_RETURN(const auto subnets, load_linked_subnets(paths));
  if (subnets.empty()) return {};
  ASSIGN_OR_RETURN(const Subnet own_subnet, parse_subnet(environment.subnet));
  const auto own = find_network_of(own_subnet);
  if (!own)
    return Error{Code::Unavailable, "this computer has no interface to " + environment.subnet};
  RETURN_IF_ERROR(ensure_router(*own, environment.cluster));
  for (const std::string& text : subnets) {
    ASSIGN_OR_RETURN(const Subnet subnet, parse_subnet(text));
    if (const auto other = find_network_of(subnet)) RETURN_IF_ERROR(connect_networks(*own, *other));
  }
  return {};
}

}  // namespace skep::coordinator::local
