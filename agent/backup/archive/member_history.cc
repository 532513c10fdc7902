#include "agent/backup/archive/member_history.h"

#include "agent/backup/binlog/writer.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/reasons/backup.h"
#include "common/sha256_hasher.h"

namespace skep::backup {
namespace {

/// A longer step is a client's choice. It would soon use up the numbers, and make all later GTIDs
/// fall into this chain's range.
constexpr std::uint64_t kMaxSequenceStep = std::uint64_t{1} << 40U;

/// Returns the error for a gap that ends with `transaction`.
Error gap_before(const binlog::Transaction& transaction, const std::string& problem,
                 std::string cause) {
  Error error = binlog_gap("GTID " + to_string(transaction.gtid) + " " + problem);
  error.explanation.cause = std::move(cause);
  if (!transaction.statement.empty()) error.message += " at the statement " + transaction.statement;
  return error;
}

/// Fails with Reason::BinlogGap unless the cluster's transaction `next` can be archived after
/// `previous`. `restarted` says that the server was restarted between the two.
Result<void> check_follows(const protocol::Gtid& previous, const binlog::Transaction& next,
                           bool restarted) {
  if (next.is_half_alter) {
    return gap_before(next, "is only the start of an ALTER",
                      "A client has set binlog_alter_two_phase.");
  }
  if (next.lacks_invoker) {
    return gap_before(next, "cannot be replayed",
                      "This member has not logged which account the statement has changed.");
  }
  // A failed DDL statement uses up a number. Across a restart, a jump may hide real changes.
  const std::uint64_t step = next.gtid.sequence - previous.sequence;
  const bool is_ordered = next.gtid.sequence > previous.sequence && step <= kMaxSequenceStep;
  if (is_ordered && (step == 1 || !restarted)) return {};
  const std::string problem = "follows " + to_string(previous);
  if (restarted) return binlog_gap("GTID " + to_string(next.gtid) + " " + problem);
  // A statement that runs on one member only can inherit the number of its session's failed DDL.
  const bool may_be_inherited =
      !next.statement.empty() && previous.sequence - next.gtid.sequence <= kMaxSequenceStep;
  return gap_before(next, problem,
                    may_be_inherited ? "This member has logged a statement with an earlier GTID."
                                     : "A client has set wsrep_gtid_seq_no.");
}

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
  RETURN_IF_ERROR(follow_history(directory, point, visit));
  if (point.position != to.position) return binlog_gap("the binlogs have changed");
  return ends;
}

/// Passes the bytes of the transactions between two points to `sink`, except for local ones.
Result<void> read_between(const std::string& directory, const HistoryPoint& from,
                          const HistoryPoint& to, const binlog::Sink& sink,
                          std::function<void(const std::string&)> on_format = {}) {
  ASSIGN_OR_RETURN(const auto ends, find_file_ends(directory, from, to));
  binlog::Visitor visitor{.on_format = std::move(on_format), .domain = from.gtid.domain};
  visitor.on_bytes = [&](const binlog::Transaction& transaction, std::string_view bytes) {
    return transaction.is_local() ? Result<void>{} : sink(bytes);
  };
  for (const BinlogPosition& end : ends) {
    BinlogPosition at = end.file == from.position.file ? from.position : BinlogPosition{end.file};
    visitor.on_transaction = [&](const binlog::Transaction&) {
      return at.offset < end.offset ? binlog::Next::Continue : binlog::Next::Stop;
    };
    const auto read = read_binlog(directory, at, visitor);
    if (!read) return gap_if_unreadable(read.error(), at.file);
    if (at != end) return binlog_gap(binlog_name(at.file) + " has changed");
  }
  return {};
}

}  // namespace

Error binlog_gap(std::string evidence) {
  return {Code::Unavailable,
          "the binlogs do not continue the archive",
          Reason::BinlogGap,
          {"Binlogs may have been purged, or lost in a crash or an SST, before they were archived.",
           {std::move(evidence)},
           {"skep backup create  # this happens automatically unless backup.schedule is off"}}};
}

Result<std::optional<HistoryPoint>> find_in_history(const std::string& directory,
                                                    const std::string& gtid,
                                                    const std::string& fingerprint) {
  ASSIGN_OR_RETURN(const auto files, list_binlogs(directory));
  // GTIDs can wrap around and repeat, so only Galera's seqno says where to stop looking.
  const std::uint64_t wanted = sequence_of(gtid);
  const std::uint64_t wanted_seqno = binlog::seqno_of(fingerprint);
  bool has_earlier = false;
  bool has_reached = false;
  for (const std::uint32_t file : files) {
    std::optional<HistoryPoint> found;
    bool starts_earlier = false;
    const auto visit = [&](const binlog::Transaction& transaction) {
      if (!transaction.is_of_cluster()) return binlog::Next::Continue;
      if (transaction.gtid.sequence == wanted) {
        std::string own = complete_fingerprint(directory, file, transaction);
        if (binlog::is_same_transaction(own, fingerprint))
          found = {transaction.gtid, std::move(own)};
      }
      const std::uint64_t seqno = binlog::seqno_of(transaction.fingerprint);
      const bool is_later = wanted_seqno != 0 && seqno > wanted_seqno;
      starts_earlier = starts_earlier || (seqno != 0 && seqno < wanted_seqno);
      has_earlier = has_earlier || transaction.gtid.sequence < wanted;
      has_reached = has_reached || transaction.gtid.sequence >= wanted || is_later;
      return found || is_later ? binlog::Next::Stop : binlog::Next::Continue;
    };
    BinlogPosition position{.file = file};
    const auto read =
        read_binlog(directory, position, {.on_transaction = visit, .domain = domain_of(gtid)});
    if (found) return HistoryPoint{found->gtid, found->fingerprint, position};
    // follow_history() decides whether garbage at the end of a file hides anything.
    if (!read && read.error().code != Code::Corrupt) return gap_if_unreadable(read.error(), file);
    if (starts_earlier) break;
  }
  if (has_earlier && !has_reached) return std::nullopt;
  return binlog_gap("GTID " + gtid + " is missing or another transaction on this member");
}

Result<void> follow_history(const std::string& directory, HistoryPoint& point,
                            const HistoryVisitor& visitor) {
  // Listing comes first: a file that has a successor by now will not grow while it is read.
  ASSIGN_OR_RETURN(const auto files, list_binlogs(directory));
  BinlogPosition position = point.position;
  bool restarted = false;
  bool incident = false;
  binlog::Visitor checking{.domain = point.gtid.domain};
  checking.on_incident = [&] { incident = true; };
  checking.on_transaction = [&](const binlog::Transaction& transaction) -> Result<binlog::Next> {
    if (incident) return binlog_gap("MariaDB logged an incident after " + to_string(point.gtid));
    if (transaction.is_local()) return binlog::Next::Continue;
    if (!transaction.is_of_cluster()) return visitor(transaction, position);
    RETURN_IF_ERROR(check_follows(point.gtid, transaction, restarted));
    restarted = false;
    point = {transaction.gtid, transaction.fingerprint, position};
    return visitor(transaction, position);
  };
  while (true) {
    checking.previous_fingerprint = point.fingerprint;
    const auto ending = read_binlog(directory, position, checking);
    const bool is_newest = files.empty() || position.file >= files.front();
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
  binlog::Writer writer([&](std::string_view bytes) { return write_fully(descriptor, bytes); });
  RETURN_IF_ERROR(read_between(
      directory, from, to, [&](std::string_view bytes) { return writer.write(bytes); },
      [&](const std::string& format) { writer.set_format(format); }));
  return writer.flush();
}

Result<std::string> digest_history(const std::string& directory, const HistoryPoint& from,
                                   const HistoryPoint& to) {
  Sha256 hash;
  RETURN_IF_ERROR(read_between(directory, from, to, [&](std::string_view bytes) -> Result<void> {
    hash.add(bytes);
    return {};
  }));
  return hash.finish();
}

}  // namespace skep::backup
