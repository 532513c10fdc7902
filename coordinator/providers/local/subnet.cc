#include "coordinator/providers/local/subnet.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/docker.h"
#include "common/strings.h"
#include "coordinator/providers/local/names.h"

namespace skep::coordinator::local {
namespace {

constexpr std::uint32_t kPoolBase = 10U << 24U;
// A block is a /24. Start at 10.20.0.0, above QEMU's 10.0.2.0/24 and Docker Swarm's first overlays.
constexpr std::uint32_t kFirstBlock = 20U * 256U;
constexpr std::uint32_t kBlockCount = 230U * 256U;
constexpr std::uint32_t kMaxCandidates = 512;
// Coprime to kBlockCount, so candidates are far apart and never repeat.
constexpr std::uint32_t kStep = 7919;
constexpr int kMinPrefix = 16;
constexpr int kMaxPrefix = 24;

const Subnet* find_overlap(const Subnet& subnet, const std::vector<Subnet>& taken) {
  const auto found =
      std::ranges::find_if(taken, [&](const Subnet& other) { return subnet.overlaps(other); });
  return found == taken.end() ? nullptr : &*found;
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
      if (subnet->prefix > 0) networks.push_back(*subnet);
      break;
    }
    routes.remove_prefix(std::min(end + 1, routes.size()));
  }
  return networks;
}

Result<Subnet> choose_subnet(const ClusterId& cluster, const std::vector<Subnet>& taken) {
  const auto first = static_cast<std::uint32_t>(hash_cluster_id(cluster) % kBlockCount);
  for (std::uint32_t i = 0; i < kMaxCandidates; ++i) {
    const std::uint32_t block = kFirstBlock + (first + i * kStep) % kBlockCount;
    const Subnet candidate{.address = kPoolBase | block << 8U, .prefix = 24};
    if (find_overlap(candidate, taken) == nullptr) return candidate;
  }
  return Error{Code::Unavailable,
               "found no free subnet in 10.0.0.0/8; set local.subnet in skep.yaml"};
}

Result<Subnet> check_subnet(std::string_view desired, const std::vector<Subnet>& taken) {
  auto subnet = parse_subnet(desired);
  if (!subnet) return std::move(subnet).error().within("local.subnet");
  if (subnet->prefix < kMinPrefix || subnet->prefix > kMaxPrefix) {
    return Error{Code::Invalid, "local.subnet: " + std::string(desired) +
                                    " must have a prefix length between /16 and /24"};
  }
  if (const Subnet* other = find_overlap(*subnet, taken)) {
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
