#include "agent/backup/member/binlog_cap.h"

#include <filesystem>
#include <system_error>
#include <vector>

#include "agent/backup/member/member_sql.h"
#include "agent/backup/plan/local_binlogs.h"
#include "common/strings.h"

namespace skep::backup {

Result<void> cap_local_binlogs(const protocol::BackupSettings& settings) {
  if (!settings.backup.archive_binlogs) return {};
  ASSIGN_OR_RETURN(const auto logs,
                   run_sql(settings.paths.socket, {kLocalSession, "SHOW BINARY LOGS"}));
  std::vector<Bytes> sizes;
  for (const SqlRow& log : logs) {
    const auto size = log.size() < 2 ? std::nullopt : parse_integer<std::uint64_t>(log[1]);
    if (!size) return Error{Code::Corrupt, "SHOW BINARY LOGS returned no file size"};
    sizes.push_back({*size});
  }
  std::error_code ignored;  // The available space is then the largest number.
  const Bytes available{std::filesystem::space(settings.paths.volume, ignored).available};
  const std::size_t count = binlogs_to_purge(sizes, settings.backup.max_local_binlogs, available);
  if (count == 0) return {};
  RETURN_IF_ERROR(run_sql(settings.paths.socket,
                          {kLocalSession, "PURGE BINARY LOGS TO " + quote_string(logs[count][0])}));
  return {};
}

}  // namespace skep::backup
