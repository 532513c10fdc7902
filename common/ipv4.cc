#include "common/ipv4.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "common/strings.h"

namespace skep {
namespace {

constexpr std::uint32_t quad(std::uint32_t a, std::uint32_t b, std::uint32_t c, std::uint32_t d) {
  return a << 24U | b << 16U | c << 8U | d;
}

// clang-format off
constexpr std::array kPrivateRanges{
    Subnet{quad(10, 0, 0, 0),    8}, Subnet{quad(172, 16, 0, 0), 12},
    Subnet{quad(192, 168, 0, 0), 16}, Subnet{quad(100, 64, 0, 0), 10},
};
constexpr std::array kUnusableRanges{
    Subnet{quad(0, 0, 0, 0),     8}, Subnet{quad(127, 0, 0, 0),   8},
    Subnet{quad(169, 254, 0, 0), 16}, Subnet{quad(224, 0, 0, 0),   3},
};
// clang-format on

}  // namespace

std::optional<std::uint32_t> parse_ipv4(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) return {};
  in_addr address{};
  if (::inet_pton(AF_INET, std::string(text).c_str(), &address) != 1) return {};
  return ntohl(address.s_addr);
}

std::string format_ipv4(std::uint32_t address) {
  const in_addr binary{.s_addr = htonl(address)};
  std::array<char, INET_ADDRSTRLEN> text{};
  return ::inet_ntop(AF_INET, &binary, text.data(), text.size());
}

std::optional<Subnet> parse_cidr(std::string_view text) {
  const auto slash = text.find('/');
  if (slash == std::string_view::npos) return {};
  const auto address = parse_ipv4(text.substr(0, slash));
  const std::string_view digits = text.substr(slash + 1);
  const auto prefix = parse_integer<std::uint8_t>(digits);
  const bool leading_zero = digits.size() > 1 && digits[0] == '0';
  if (!address || !prefix || *prefix > 32 || leading_zero) return {};
  return Subnet{.address = *address, .prefix = *prefix};
}

Result<Subnet> parse_subnet(std::string_view text) {
  const std::string input(text);
  if (parse_ipv4(text)) {
    return Error{Code::Invalid,
                 "\"" + input + "\" has no prefix length; did you mean " + input + "/24?"};
  }
  const auto subnet = parse_cidr(text);
  if (!subnet) {
    return Error{Code::Invalid,
                 "\"" + input + "\" is not a subnet in CIDR notation, such as 10.78.0.0/24"};
  }
  if (subnet->address != subnet->first()) {
    const Subnet network{.address = subnet->first(), .prefix = subnet->prefix};
    return Error{Code::Invalid, input + " is an address in the network " + to_string(network) +
                                    "; use the network's address"};
  }
  return *subnet;
}

std::string to_string(const Subnet& subnet) {
  return format_ipv4(subnet.address) + "/" + std::to_string(subnet.prefix);
}

bool is_private(const Subnet& subnet) {
  return std::ranges::any_of(kPrivateRanges, [&](const Subnet& range) {
    return range.prefix <= subnet.prefix && range.contains(subnet.address);
  });
}

bool is_unusable(const Subnet& subnet) {
  return std::ranges::any_of(kUnusableRanges,
                             [&](const Subnet& range) { return range.overlaps(subnet); });
}

}  // namespace skep
