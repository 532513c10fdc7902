#include "agent/backup/archive/binlog_cap.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include "agent/backup/archive/binlog_files.h"
#include "agent/backup/binlog/local_files.h"
#include "agent/backup/member/member_sql.h"
#include "agent/backup/member/role_tables.h"

namespace skep::backup {
namespace {

bool has_transaction(const std::string& directory, std::uint32_t file, std::uint64_t sequence) {
  const auto visit = [&](const binlog::Transaction& transaction) {
    const bool found = transaction.is_of_cluster() && transaction.gtid.sequence == sequence;
    return found ? binlog::Next::Stop : binlog::Next::Continue;
  };
  BinlogPosition position{.file = file};
  return read_binlog(directory, position, {visit}) == binlog::Ending::Stopped;
}

}  // namespace

Result<void> cap_local_binlogs(const protocol::BackupSettings& settings) {
  if (!settings.backup.archive_binlogs) return {};
  const std::string directory = settings.paths.volume + "/data";
  ASSIGN_OR_RETURN(auto files, list_binlogs(directory));
  std::ranges::reverse(files);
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

  std::size_t count = binlogs_to_purge(logs);
  if (count == 0) return {};
  const auto archived = read_archived_sequence(settings);
  if (!archived && archived.error().code == Code::NotFound) return archived.error();
  for (std::size_t i = 0; i < count && archived != 0U && !logs.archive_ends_in; ++i) {
    if (!archived || has_transaction(directory, files[i], *archived)) logs.archive_ends_in = i;
  }
  count = binlogs_to_purge(logs);
  if (count == 0) return {};
  const std::string purge = "PURGE BINARY LOGS TO " + quote_string(binlog_name(files[count]));
  RETURN_IF_ERROR(run_sql(settings.paths.socket, {kLocalSession, purge}));
  return {};
}

}  // namespace skep::backup
