#include "agent/backup/archive/segment_reader.h"

#include <unistd.h>

#include <cerrno>

#include "agent/backup/catalog/splice.h"
#include "agent/backup/repository/pipe_io.h"

namespace skep::backup {
namespace {

Result<void> parse_segment(int pipe, const SegmentRecord& segment, const binlog::Visitor& visitor) {
  binlog::EventReader events([pipe](std::uint64_t, std::span<char> buffer) -> Result<std::size_t> {
    const ssize_t count = TEMP_FAILURE_RETRY(::read(pipe, buffer.data(), buffer.size()));
    if (count < 0) return errno_error("cannot read a segment");
    return static_cast<std::size_t>(count);
  });
  ASSIGN_OR_RETURN(const auto started, events.read_format());
  if (!started) return events.malformed("unexpected end");

  std::uint64_t sequence = segment.first - 1;
  binlog::Visitor checking = visitor;
  checking.previous_fingerprint = segment.previous_fingerprint;
  checking.domain = segment.domain;
  checking.on_transaction = [&](const binlog::Transaction& transaction) -> Result<binlog::Next> {
    if (!transaction.is_of_cluster()) return visitor.on_transaction(transaction);
    if (transaction.gtid.sequence <= sequence || transaction.gtid.sequence > segment.last) {
      return events.malformed("unexpected GTID " + to_string(transaction.gtid));
    }
    sequence = transaction.gtid.sequence;
    auto next = visitor.on_transaction(transaction);
    if (next && sequence == segment.last) return binlog::Next::Stop;
    return next;
  };
  ASSIGN_OR_RETURN(const auto ending, binlog::read_transactions(events, checking));
  if (ending != binlog::Ending::Stopped) return events.malformed("unexpected end");
  return {};
}

}  // namespace

Result<void> read_segment(Repository& repository, const SegmentRecord& segment,
                          const binlog::Visitor& visitor) {
  return repository.download(segment, [&](int pipe) -> Result<void> {
    auto parsed = parse_segment(pipe, segment, visitor);
    if (parsed || parsed.error().code != Code::Corrupt) return parsed;
    const std::string id = segment.snapshot.short_id();
    Error error = archive_mismatch("snapshot " + id + ": " + parsed.error().message);
    error.explanation.fix.push_back("skep backup prune --remove " + id +
                                    "  # if it is forged, so that the genuine ones are used");
    return error;
  });
}

}  // namespace skep::backup
