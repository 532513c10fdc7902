#include "agent/backup/archive/member_history.h"

#include <fmt/format.h>

#include "agent/backup/binlog/writer.h"
#include "agent/backup/plan/ranges.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/reason.h"

namespace skep::backup {
namespace {

Error gap_if_unreadable(const Error& error, std::uint32_t file) {
  if (error.code != Code::NotFound && error.code != Code::Corrupt) return error;
  return binlog_gap(binlog_name(file) + ": " + error.message);
}

/// Returns where to stop copying in each file. A crash can leave part of a transaction after that.
Result<std::vector<BinlogPosition>> find_file_ends(const std::string& directory, HistoryPoint point,
                                                   const HistoryPoint& to) {
  if (point.position.file == to.position.file) return std::vector{to.position};
  std::vector<BinlogPosition> ends;
  const auto visit = [&](const binlog::Transaction&, const BinlogPosition& end) {
    if (ends.empty() || ends.back().file != end.file) ends.emplace_back();
    ends.back() = end;
    return point.gtid.sequence < to.gtid.sequence ? binlog::Next::Continue : binlog::Next::Stop;
  };
  if (auto read = follow_history(directory, point, visit); !read) return read.error();
  if (point.position != to.position) return binlog_gap("the binlogs have changed");
  return ends;
}

}  // namespace

Error binlog_gap(std::string evidence) {
  return {Code::Unavailable,
          "the binlogs do not continue the archive",
          Reason::BinlogGap,
          {"Binlogs were purged, or lost in a crash or an SST, before they were archived.",
           {std::move(evidence)},
           {"skep backup create  # this happens automatically unless backup.schedule is off"}}};
}

Result<std::optional<HistoryPoint>> find_in_history(const std::string& directory,
                                                    const std::string& gtid,
                                                    const std::string& fingerprint) {
  const auto files = list_binlogs(directory);
  if (!files) return files.error();
  const std::uint64_t wanted = sequence_of(gtid);
  std::optional<binlog::Transaction> nearest;  // The last one that is not later than `wanted`.
  bool has_later = false;
  const auto visit = [&](const binlog::Transaction& transaction) {
    if (!transaction.is_of_cluster()) return binlog::Next::Continue;
    if (transaction.gtid.sequence <= wanted) nearest = transaction;
    has_later = has_later || transaction.gtid.sequence > wanted;
    return transaction.gtid.sequence < wanted ? binlog::Next::Continue : binlog::Next::Stop;
  };
  for (const std::uint32_t file : *files) {
    BinlogPosition position{.file = file};
    const auto read = read_binlog(directory, position, {visit});
    if (!read) return gap_if_unreadable(read.error(), file);
    if (!nearest) continue;
    if (nearest->gtid.sequence < wanted && !has_later) return std::nullopt;
    if (nearest->gtid.sequence < wanted) break;
    if (nearest->fingerprint != fingerprint) {
      return binlog_gap("GTID " + gtid + " is a different transaction on this member");
    }
    return HistoryPoint{nearest->gtid, fingerprint, position};
  }
  return binlog_gap("GTID " + gtid + " is not in this member's binlogs");
}

Result<void> follow_history(const std::string& directory, HistoryPoint& point,
                            const HistoryVisitor& visitor) {
  // Listing comes first: a file that has a successor by now will not grow while it is read.
  const auto files = list_binlogs(directory);
  if (!files) return files.error();
  BinlogPosition position = point.position;
  bool restarted = false;
  bool incident = false;
  binlog::Visitor checking;
  checking.on_incident = [&] { incident = true; };
  checking.on_transaction = [&](const binlog::Transaction& transaction) -> Result<binlog::Next> {
    if (incident) return binlog_gap("MariaDB logged an incident after " + to_string(point.gtid));
    if (transaction.is_local()) return binlog::Next::Continue;
    if (!transaction.is_of_cluster()) return visitor(transaction, position);
    // A failed DDL statement uses up a number. Across a restart, a jump may hide real changes.
    const std::uint64_t next = point.gtid.sequence + 1;
    if (transaction.gtid.sequence < next || (restarted && transaction.gtid.sequence > next)) {
      return binlog_gap(fmt::format("{}: GTID {} follows {}", binlog_name(position.file),
                                    to_string(transaction.gtid), to_string(point.gtid)));
    }
    restarted = false;
    point = {transaction.gtid, transaction.fingerprint, position};
    return visitor(transaction, position);
  };
  while (true) {
    const auto ending = read_binlog(directory, position, checking);
    const bool is_newest = files->empty() || position.file >= files->front();
    // A power cut can leave garbage at the end of a file.
    if (!ending && (is_newest || ending.error().code != Code::Corrupt)) {
      return gap_if_unreadable(ending.error(), position.file);
    }
    const binlog::Ending how = ending.value_or(binlog::Ending::Input);
    if (is_newest || how == binlog::Ending::Stopped) return {};
    restarted = restarted || how != binlog::Ending::Rotated;
    position = {.file = position.file + 1};
  }
}

Result<void> copy_history(const std::string& directory, const HistoryPoint& from,
                          const HistoryPoint& to, int descriptor) {
  const auto ends = find_file_ends(directory, from, to);
  if (!ends) return ends.error();
  binlog::Writer writer([&](std::string_view bytes) { return write_fully(descriptor, bytes); });
  binlog::Visitor visitor;
  visitor.on_format = [&](const std::string& format) { writer.set_format(format); };
  visitor.on_bytes = [&](const binlog::Transaction& transaction, std::string_view bytes) {
    return transaction.is_local() ? Result<void>{} : writer.write(bytes);
  };
  for (const BinlogPosition& end : *ends) {
    BinlogPosition at = end.file == from.position.file ? from.position : BinlogPosition{end.file};
    visitor.on_transaction = [&](const binlog::Transaction&) {
      return at.offset < end.offset ? binlog::Next::Continue : binlog::Next::Stop;
    };
    const auto read = read_binlog(directory, at, visitor);
    if (!read) return gap_if_unreadable(read.error(), at.file);
    if (at != end) return binlog_gap(binlog_name(at.file) + " has changed");
  }
  return writer.flush();
}

}  // namespace skep::backup
