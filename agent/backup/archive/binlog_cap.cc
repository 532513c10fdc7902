#include "agent/backup/archive/binlog_cap.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <vector>

#include "agent/backup/archive/binlog_files.h"
#include "agent/backup/binlog/local_files.h"
#include "agent/backup/member/member_sql.h"
#include "agent/backup/member/replicas.h"
#include "agent/backup/member/role_tables.h"

namespace skep::backup {
namespace {

/// How far the archive and the replicas have come.
struct ReaderPositions {
  std::set<std::uint64_t> sequences;  // Of the last transaction that each has.
  bool has_unknown = false;
};

Result<ReaderPositions> read_reader_positions(const protocol::BackupSettings& settings) {
  std::vector<Result<std::uint64_t>> answers{read_archived_sequence(settings)};
  for (const protocol::SiteNumber site : settings.paired_sites)
    answers.push_back(read_applied_sequence(settings, site));
  ReaderPositions positions;
  for (const Result<std::uint64_t>& answer : answers) {
    if (!answer && answer.error().code == Code::NotFound) return answer.error();
    if (!answer) positions.has_unknown = true;
    if (answer && *answer != 0) positions.sequences.insert(*answer);
  }
  return positions;
}

bool has_any_transaction(const std::string& directory, std::uint32_t domain, std::uint32_t file,
                         const std::set<std::uint64_t>& sequences) {
  const auto visit = [&](const binlog::Transaction& transaction) {
    const bool found = transaction.is_of_cluster() && sequences.contains(transaction.gtid.sequence);
    return found ? binlog::Next::Stop : binlog::Next::Continue;
  };
  BinlogPosition position{.file = file};
  const binlog::Visitor visitor{.on_transaction = visit, .domain = domain};
  return read_binlog(directory, position, visitor) == binlog::Ending::Stopped;
}

/// `files` are the numbers of the logs in `directory`, oldest first.
Result<LocalBinlogs> measure_binlogs(const protocol::BackupSettings& settings,
                                     const std::string& directory,
                                     const std::vector<std::uint32_t>& files) {
  LocalBinlogs logs{.limit = settings.backup.max_local_binlogs};
  std::error_code ec;
  for (const std::uint32_t file : files) {
    const auto size = std::filesystem::file_size(directory + "/" + binlog_name(file), ec);
    logs.sizes.push_back({ec ? 0 : size});
  }
  const auto space = std::filesystem::space(settings.paths.volume, ec);
  if (ec) return Error{Code::Unavailable, settings.paths.volume + ": " + ec.message()};
  logs.volume = {space.capacity};
  logs.available = {space.available};
  return logs;
}

}  // namespace

Result<void> cap_local_binlogs(const protocol::BackupSettings& settings) {
  if (!settings.backup.archive_binlogs) return {};
  const std::string directory = settings.paths.volume + "/data";
  ASSIGN_OR_RETURN(auto files, list_binlogs(directory));
  std::ranges::reverse(files);
  ASSIGN_OR_RETURN(auto logs, measure_binlogs(settings, directory, files));
  if (binlogs_to_purge(logs) == 0) return {};

  ASSIGN_OR_RETURN(const auto readers, read_reader_positions(settings));
  if (readers.has_unknown) logs.held.push_back(0);
  std::size_t count = binlogs_to_purge(logs);
  // Only the files that would be purged are read.
  for (std::size_t i = 0; i < count && !readers.sequences.empty(); ++i) {
    if (!has_any_transaction(directory, settings.domain(), files[i], readers.sequences)) continue;
    logs.held.push_back(i);
    count = binlogs_to_purge(logs);
  }
  if (count == 0) return {};
  const std::string purge = "PURGE BINARY LOGS TO " + quote_string(binlog_name(files[count]));
  RETURN_IF_ERROR(run_sql(settings.paths.socket, {kLocalSession, purge}));

  // PURGE stops, without an error, at a file that is being sent to a replica.
  std::error_code ignored;
  const bool is_held_up =
      std::filesystem::exists(directory + "/" + binlog_name(files[count - 1]), ignored);
  if (!is_held_up || !is_short_of_space(logs)) return {};
  return disconnect_slow_replicas(settings.paths.socket);  // The next call purges the rest.
}

}  // namespace skep::backup
