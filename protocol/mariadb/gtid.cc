#include "protocol/mariadb/gtid.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::protocol {

std::string to_string(const Gtid& gtid) {
  return fmt::format("{}-{}-{}", gtid.domain, gtid.server_id, gtid.sequence);
}

std::optional<Gtid> parse_gtid(std::string_view text) {
  const auto parts = split(text, '-');
  Gtid gtid;
  if (parts.size() != 3 || text.ends_with('-') || !parse_integer_into(parts[0], gtid.domain) ||
      !parse_integer_into(parts[1], gtid.server_id) ||
      !parse_integer_into(parts[2], gtid.sequence)) {
    return std::nullopt;
  }
  return gtid;
}

}  // namespace skep::protocol
