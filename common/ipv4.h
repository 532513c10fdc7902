// IPv4 addresses and subnets. An address is a 32-bit number in host byte order.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace skep {

/// Parses a dotted quad such as "10.77.0.11". Leading zeros are rejected, because some programs
/// read them as octal.
std::optional<std::uint32_t> parse_ipv4(std::string_view text);
std::string format_ipv4(std::uint32_t address);

struct Subnet {
  std::uint32_t address = 0;
  int prefix = 32;  // 0 to 32

  std::uint32_t mask() const { return prefix == 0 ? 0 : ~std::uint32_t{0} << (32 - prefix); }
  std::uint32_t first() const { return address & mask(); }
  std::uint64_t size() const { return std::uint64_t{1} << (32 - prefix); }
  bool contains(std::uint32_t host) const { return (host & mask()) == first(); }
  bool overlaps(const Subnet& other) const {
    return contains(other.address) || other.contains(address);
  }
};

/// Parses "ADDRESS/PREFIX". The address may have host bits, as in "172.17.0.1/16".
std::optional<Subnet> parse_cidr(std::string_view text);

/// Like parse_cidr(), but rejects host bits. Fails with Code::Invalid and suggests a correction.
Result<Subnet> parse_subnet(std::string_view text);

/// Returns CIDR notation, such as "10.78.0.0/24".
std::string to_string(const Subnet& subnet);

/// Returns whether all of `subnet` is in a private range (RFC 1918 or RFC 6598).
bool is_private(const Subnet& subnet);

/// Returns whether `subnet` overlaps 0.0.0.0/8 or a loopback, link-local, multicast or reserved
/// range.
bool is_unusable(const Subnet& subnet);

}  // namespace skep
