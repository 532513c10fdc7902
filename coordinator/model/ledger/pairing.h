// What the ledger records about a site that this cluster is paired with (agent/site/README.md).

#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "protocol/encoding/is.h"
#include "protocol/mariadb/binlog_settings.h"

namespace skep::coordinator {

/// Like protocol::PairedSite, but without the password, which is a secret in the state directory.
struct Pairing {
  protocol::SiteNumber number = 0;
  std::string name{};
  bool promotable = false;
  std::vector<std::string> addresses{};
  std::string subnet{};  // Of its nodes, in CIDR notation, for the firewall. May be empty.
  bool operator==(const Pairing&) const = default;
};

void fields(protocol::Is<Pairing> auto& m, auto&& f) {
  f("number", m.number);
  f("name", m.name);
  f("promotable", m.promotable);
  f("addresses", m.addresses);
  f("subnet", m.subnet);
}

/// Identifies the pairing of two sites by the number that it has given to the replica, which is
/// higher than that of any earlier site.
constexpr protocol::SiteNumber pairing_id(protocol::SiteNumber one, protocol::SiteNumber other) {
  return std::max(one, other);
}

}  // namespace skep::coordinator
