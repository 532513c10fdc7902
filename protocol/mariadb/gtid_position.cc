#include "protocol/mariadb/gtid_position.h"

#include <fmt/format.h>

#include <vector>

#include "common/strings.h"

namespace skep::protocol {

Result<GtidPosition> GtidPosition::parse(std::string_view list) {
  GtidPosition position;
  for (const std::string& gtid : split(list, ',')) {
    if (gtid.empty()) continue;
    const auto parts = split(gtid, '-');
    std::uint32_t domain = 0;
    Last last;
    if (parts.size() != 3 || !parse_integer_into(parts[0], domain) ||
        !parse_integer_into(parts[1], last.server) || !parse_integer_into(parts[2], last.sequence))
      return Error{Code::Corrupt, "\"" + gtid + "\" is not a GTID"};
    if (last.sequence >= position.domains[domain].sequence) position.domains[domain] = last;
  }
  return position;
}

std::string GtidPosition::text() const {
  std::vector<std::string> gtids;
  gtids.reserve(domains.size());
  for (const auto& [domain, last] : domains)
    gtids.push_back(fmt::format("{}-{}-{}", domain, last.server, last.sequence));
  return join(gtids, ",");
}

std::uint64_t GtidPosition::distance_to(const GtidPosition& target) const {
  std::uint64_t distance = 0;
  for (const auto& [domain, last] : target.domains) {
    const std::uint64_t reached = domains.contains(domain) ? domains.at(domain).sequence : 0;
    if (last.sequence > reached) distance += last.sequence - reached;
  }
  return distance;
}

void GtidPosition::advance_to(const GtidPosition& other) {
  for (const auto& [domain, last] : other.domains) {
    if (last.sequence >= domains[domain].sequence) domains[domain] = last;
  }
}

}  // namespace skep::protocol
