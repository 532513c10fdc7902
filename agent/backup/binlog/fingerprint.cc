#include "agent/backup/binlog/fingerprint.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::backup::binlog {
namespace {

std::string_view without_suffix(std::string_view fingerprint) {
  return fingerprint.substr(0, fingerprint.find('@'));
}

std::uint64_t distance_from_xid(std::string_view fingerprint) {
  if (without_suffix(fingerprint) == fingerprint) return 0;
  return parse_integer<std::uint64_t>(fingerprint.substr(fingerprint.rfind('.') + 1)).value_or(0);
}

}  // namespace

std::string make_fingerprint(std::uint64_t seqno, Utc rows_time, std::uint32_t statement_crc,
                             std::string_view previous) {
  std::string fingerprint =
      fmt::format("{}.{}.{:x}", seqno, rows_time.time_since_epoch().count(), statement_crc);
  if (seqno == 0 && seqno_of(previous) != 0) {
    fingerprint += fmt::format("@{}.{}", seqno_of(previous), distance_from_xid(previous) + 1);
  }
  return fingerprint;
}

std::uint64_t seqno_of(std::string_view fingerprint) {
  fingerprint.remove_prefix(fingerprint.find('@') + 1);  // Nothing, without a suffix.
  return parse_integer<std::uint64_t>(fingerprint.substr(0, fingerprint.find('.'))).value_or(0);
}

bool is_same_transaction(std::string_view a, std::string_view b) {
  return a == b || without_suffix(a) == b || a == without_suffix(b);
}

}  // namespace skep::backup::binlog
