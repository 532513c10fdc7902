#include "agent/backup/binlog/replay_patcher.h"

#include <string>

#include "agent/backup/binlog/crc32.h"
#include "agent/backup/binlog/statement.h"

namespace skep::backup::binlog {
namespace {

using Patch = ReplayPatcher::Patch;

/// With unique_checks and foreign_key_checks off, as in a dump, InnoDB buffers the rows for an
/// empty table. A later change to one of them in the same transaction then fails. The members never
/// buffer, because Galera turns that off.
std::optional<Patch> turn_on_unique_checks(const Event& rows) {
  constexpr std::size_t kFlagsAt = 6;  // After the table ID.
  constexpr unsigned kRelaxedUniqueChecks = 4;
  const unsigned flags = integer_at<std::uint8_t>(rows.body, kFlagsAt);
  if ((flags & kRelaxedUniqueChecks) == 0) return std::nullopt;
  return Patch{kFlagsAt, flags & ~kRelaxedUniqueChecks};
}

/// The client's member logs the RENAME TABLE of a temporary table, but not the table. The other
/// members ignore the resulting error. With sql_if_exists, the replica does too.
std::optional<Patch> turn_on_if_exists(const Event& query) {
  constexpr std::size_t kIfExistsAt = 17;  // Bit 28 of the options, which are the first variable.
  constexpr unsigned kIfExists = 0x10;
  const Statement statement = decode_query(query);
  const bool has_options = statement.variables.size() > 4 && statement.variables.front() == 0;
  if (!has_options || !is_rename_table(statement.text)) return std::nullopt;
  return Patch{kIfExistsAt, integer_at<std::uint8_t>(query.body, kIfExistsAt) | kIfExists};
}

std::optional<Patch> patch_for(const Event& event) {
  switch (event.type) {
    case EventType::WriteRows:
    case EventType::UpdateRows:
    case EventType::DeleteRows:
      return turn_on_unique_checks(event);
    case EventType::Query:
      return turn_on_if_exists(event);
    default:
      return std::nullopt;
  }
}

}  // namespace

void ReplayPatcher::begin(const Event& event) {
  patch_ = patch_for(event);
  size_ = event.size;
  written_ = 0;
  crc_ = 0;
}

Result<void> ReplayPatcher::write(std::string_view bytes, const Sink& sink) {
  if (!patch_) return sink(bytes);
  if (written_ == size_ - kChecksumSize) {
    return sink({reinterpret_cast<const char*>(&crc_), sizeof crc_});
  }
  std::string patched(bytes);
  const std::size_t at = kHeaderSize + patch_->offset;
  if (at >= written_ && at - written_ < patched.size()) {
    patched[at - written_] = static_cast<char>(patch_->byte);
  }
  written_ += patched.size();
  crc_ = crc32(patched, crc_);
  return sink(patched);
}

}  // namespace skep::backup::binlog
