// An address on which the coordinator serves HTTP.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/ipv4.h"
#include "common/strings.h"

namespace skep::coordinator {

struct ListenAddress {
  std::string address;  // IPv4.
  std::uint16_t port = 0;

  bool is_loopback() const { return address.starts_with("127."); }
};

/// Parses "ADDRESS:PORT", such as "127.0.0.1:9641". The port may be 0.
inline std::optional<ListenAddress> parse_listen_address(const std::string& text) {
  const auto colon = text.rfind(':');
  if (colon == std::string::npos || !parse_ipv4(text.substr(0, colon))) return std::nullopt;
  const auto port = parse_integer<std::uint16_t>(text.substr(colon + 1));
  if (!port) return std::nullopt;
  return ListenAddress{text.substr(0, colon), *port};
}

}  // namespace skep::coordinator
