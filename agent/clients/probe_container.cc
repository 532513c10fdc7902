#include "agent/clients/probe_container.h"

#include "common/ipv4.h"
#include "common/machine_name.h"

namespace skep::agent::network {

std::string probe_container_name(const NodeId& node) {
  return "skep-probe-" + configured_name(node).value;
}

std::string probe_address(const std::string& overlay_address) {
  constexpr std::uint32_t kOffset = 100;
  const auto address = parse_ipv4(overlay_address);
  return address ? format_ipv4(*address + kOffset) : "";
}

}  // namespace skep::agent::network
