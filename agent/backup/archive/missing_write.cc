#include "agent/backup/archive/missing_write.h"

#include <iterator>
#include <map>

#include "agent/backup/archive/binlog_files.h"
#include "agent/backup/archive/segment_reader.h"
#include "agent/backup/catalog/ranges.h"

namespace skep::backup {
namespace {

/// About 100 MB of memory. A run is longer only after the repository was away.
constexpr std::size_t kMaxComparedTransactions = 1'000'000;

/// Visits the member's transactions from `run.since` to `run.last`, both inclusive.
void visit_own(const std::string& directory, std::uint32_t domain,
               const std::vector<std::uint32_t>& files, const ArchivedRun& run,
               const std::function<binlog::Next(const binlog::Transaction&)>& visitor) {
  bool has_start = false;
  const auto visit = [&](const binlog::Transaction& transaction) {
    const std::uint64_t sequence = transaction.gtid.sequence;
    if (!transaction.is_of_cluster()) return binlog::Next::Continue;
    if (sequence > run.last) return binlog::Next::Stop;
    has_start = has_start || sequence <= run.since;
    return sequence >= run.since ? visitor(transaction) : binlog::Next::Continue;
  };
  for (auto file = files.begin(); file != files.end() && !has_start; ++file) {
    BinlogPosition position{.file = *file};
    // What cannot be read proves nothing.
    (void)read_binlog(directory, position, {.on_transaction = visit, .domain = domain});
  }
}

struct OwnTransaction {
  std::string fingerprint;
  bool is_maintenance = false;
};

/// By GTID sequence number.
using OwnRun = std::map<std::uint64_t, OwnTransaction>;

/// Returns a number that `segment` skips although `own` has it. The transaction before it must be
/// the same in both, because members that count differently cannot be compared.
Result<std::optional<std::uint64_t>> find_skipped(Repository& repository,
                                                  const SegmentRecord& segment, const OwnRun& own) {
  std::optional<std::uint64_t> skipped;
  std::pair previous(segment.first - 1, segment.previous_fingerprint);
  const auto visit = [&](const binlog::Transaction& transaction) {
    if (!transaction.is_of_cluster()) return binlog::Next::Continue;
    const auto same = own.find(previous.first);
    if (same != own.end() &&
        binlog::is_same_transaction(same->second.fingerprint, previous.second)) {
      auto next = std::next(same);
      while (next != own.end() && next->second.is_maintenance) ++next;
      if (next != own.end() && next->first < transaction.gtid.sequence) skipped = next->first;
    }
    previous = {transaction.gtid.sequence, transaction.fingerprint};
    return skipped ? binlog::Next::Stop : binlog::Next::Continue;
  };
  RETURN_IF_ERROR(read_segment(repository, segment, {visit}));
  return skipped;
}

}  // namespace

Result<std::optional<GapRecord>> find_missing_write(Repository& repository,
                                                    const std::string& directory,
                                                    std::uint32_t domain,
                                                    const std::string& timeline,
                                                    const ArchivedRun& run) {
  if (!run.has_holes()) return std::nullopt;
  ASSIGN_OR_RETURN(const auto files, list_binlogs(directory));
  OwnRun own;
  visit_own(directory, domain, files, run, [&](const binlog::Transaction& transaction) {
    own[transaction.gtid.sequence] = {transaction.fingerprint, transaction.is_maintenance};
    return own.size() < kMaxComparedTransactions ? binlog::Next::Continue : binlog::Next::Stop;
  });
  if (own.size() - own.count(run.since) <= run.transactions) return std::nullopt;

  ASSIGN_OR_RETURN(const auto catalog, repository.catalog());
  const SegmentRecord* end = archive_end(catalog, timeline);
  for (const SegmentRecord* segment : essential_segments(catalog)) {
    if (end == nullptr || chain_of(*segment) != chain_of(*end)) continue;
    if (segment->last <= run.since || segment->first > run.last) continue;
    ASSIGN_OR_RETURN(const auto skipped, find_skipped(repository, *segment, own));
    if (!skipped) continue;
    GapRecord gap{.timeline = timeline, .chain = end->chain, .sequence = *skipped};
    gap.min_rank = next_rank(catalog, end->snapshot.time);
    visit_own(directory, domain, files, run, [&](const binlog::Transaction& transaction) {
      if (transaction.gtid.sequence != gap.sequence) return binlog::Next::Continue;
      gap.statement = transaction.statement;
      gap.table = transaction.table;
      return binlog::Next::Stop;
    });
    return gap;
  }
  return std::nullopt;
}

}  // namespace skep::backup
