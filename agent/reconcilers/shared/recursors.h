// Which of a host's name servers Consul can forward queries to.

#pragma once

#include <arpa/inet.h>

#include <string>

#include "common/ipv4.h"

namespace skep::agent {

/// A stub resolver on this host is unsuitable: it might send a query back to Consul.
inline bool is_ipv4_recursor(const std::string& server) {
  return parse_ipv4(server) && !server.starts_with("127.") && server != "0.0.0.0";
}

/// Accepts global (2000::/3) and unique local (fc00::/7) addresses. Source: RFC 4291 and 4193.
inline bool is_ipv6_recursor(const std::string& server) {
  in6_addr address{};
  if (::inet_pton(AF_INET6, server.c_str(), &address) != 1) return false;
  return (address.s6_addr[0] & 0xe0) == 0x20 || (address.s6_addr[0] & 0xfe) == 0xfc;
}

}  // namespace skep::agent
