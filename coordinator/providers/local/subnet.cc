#include "coordinator/providers/local/subnet.h"

#include <algorithm>
#include <array>
#include <optional>

#include "common/explanation.h"
#include "common/reasons/docker.h"
#include "common/strings.h"
#include "coordinator/providers/local/names.h"

namespace skep::coordinator::local {
namespace {

/// Consecutive /24 subnets.
struct Pool {
  std::uint32_t first_address;
  std::uint32_t count;
};

constexpr std::array kPools{
    // 10.20.0.0 to 10.249.255.0: above QEMU's 10.0.2.0/24 and Docker Swarm's first overlays.
    Pool{10U << 24U | 20U << 16U, 230U * 256U},
    // 172.16.0.0/16: Docker takes its networks from the rest of 172.16.0.0/12.
    Pool{172U << 24U | 16U << 16U, 256U},
    // 192.168.128.0/17: home routers prefer the lower half.
    Pool{192U << 24U | 168U << 16U | 128U << 8U, 128U}};
constexpr std::uint32_t kMaxCandidates = 512;  // In each pool.
// A prime, so candidates are far apart and never repeat.
constexpr std::uint32_t kStep = 7919;
// A shorter prefix stands in for the default route, like OpenVPN's 0.0.0.0/1 and 128.0.0.0/1.
constexpr int kMinNetworkPrefix = 8;
constexpr int kMinPrefix = 16;
constexpr int kMaxPrefix = 24;

const Subnet* find_overlap(const Subnet& subnet, const std::vector<Subnet>& taken) {
  const auto found =
      std::ranges::find_if(taken, [&](const Subnet& other) { return subnet.overlaps(other); });
  return found == taken.end() ? nullptr : &*found;
}

std::optional<Subnet> find_free_subnet(const ClusterId& cluster, const std::vector<Subnet>& taken) {
  for (const Pool& pool : kPools) {
    const auto first = static_cast<std::uint32_t>(hash_cluster_id(cluster) % pool.count);
    for (std::uint32_t i = 0; i < std::min(pool.count, kMaxCandidates); ++i) {
      const std::uint32_t block = (first + i * kStep) % pool.count;
      const Subnet candidate{.address = pool.first_address + (block << 8U), .prefix = 24};
      if (find_overlap(candidate, taken) == nullptr) return candidate;
    }
  }
  return std::nullopt;
}

/// Drops routes that are wider than any local subnet, such as a VPN's 10.0.0.0/8. The route to the
/// machines is more specific and takes precedence.
std::vector<Subnet> without_wide_routes(std::vector<Subnet> taken) {
  std::erase_if(taken, [](const Subnet& subnet) { return subnet.prefix < kMinPrefix; });
  return taken;
}

}  // namespace

std::vector<Subnet> parse_routes(std::string_view routes) {
  std::vector<Subnet> networks;
  while (!routes.empty()) {
    const auto end = std::min(routes.find('\n'), routes.size());
    // Take the first address or subnet, as in "10.0.0.0/24 dev eth0" or "local 10.0.0.1 dev eth0".
    for (const std::string_view word : split_fields(routes.substr(0, end))) {
      if (word == "default") break;
      const bool has_prefix = word.find('/') != std::string_view::npos;
      const auto subnet = parse_subnet(has_prefix ? std::string(word) : std::string(word) + "/32");
      if (!subnet) continue;
      if (subnet->prefix >= kMinNetworkPrefix) networks.push_back(*subnet);
      break;
    }
    routes.remove_prefix(std::min(end + 1, routes.size()));
  }
  return networks;
}

Result<Subnet> choose_subnet(const ClusterId& cluster, const std::vector<Subnet>& taken) {
  if (const auto unrouted = find_free_subnet(cluster, taken)) return *unrouted;
  if (const auto routed = find_free_subnet(cluster, without_wide_routes(taken))) return *routed;
  return Error{Code::Unavailable, "found no free private subnet; set local.subnet in skep.yaml"};
}

Result<Subnet> check_subnet(std::string_view desired, const std::vector<Subnet>& taken) {
  auto subnet = parse_subnet(desired);
  if (!subnet) return std::move(subnet).error().within("local.subnet");
  if (subnet->prefix < kMinPrefix || subnet->prefix > kMaxPrefix) {
    return Error{Code::Invalid, "local.subnet: " + std::string(desired) +
                                    " must have a prefix length between /16 and /24"};
  }
  const std::vector<Subnet> networks = without_wide_routes(taken);
  if (const Subnet* other = find_overlap(*subnet, networks)) {
    return refusal(Reason::SubnetOverlap,
                   "local.subnet: " + std::string(desired) + " overlaps with " + to_string(*other) +
                       ", which this computer already uses; choose a different subnet");
  }
  return subnet;
}

std::string address_in(const Subnet& subnet, std::uint32_t host) {
  return format_ipv4(subnet.first() + host);
}

}  // namespace skep::coordinator::local
