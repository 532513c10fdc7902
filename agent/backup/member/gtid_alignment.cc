#include "agent/backup/member/gtid_alignment.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "agent/backup/member/member_sql.h"
#include "agent/backup/plan/local_binlogs.h"
#include "common/strings.h"
#include "protocol/binlog_settings.h"

namespace skep::backup {
namespace {

/// Higher numbers in a repository are not genuine, and would exhaust the cluster's.
constexpr std::uint64_t kMaxPlausibleSequence = std::uint64_t{1} << 56U;

/// Returns the sequence number of the cluster's domain in a list of GTIDs, or 0.
std::uint64_t cluster_sequence_in(const std::string& gtids) {
  for (const std::string& gtid : split(gtids, ',')) {
    if (gtid.starts_with(std::to_string(protocol::kClusterGtidDomain) + "-"))
      return parse_integer<std::uint64_t>(gtid.substr(gtid.rfind('-') + 1)).value_or(0);
  }
  return 0;
}

std::uint64_t highest_sequence_in(const Catalog& catalog) {
  std::uint64_t highest = 0;
  for (const SegmentRecord& segment : catalog.segments) highest = std::max(highest, segment.last);
  for (const BackupRecord& backup : catalog.backups)
    highest = std::max(highest, cluster_sequence_in(backup.gtid));
  return std::min(highest, kMaxPlausibleSequence);
}

}  // namespace

Result<void> align_gtids(const protocol::BackupSettings& settings, const Catalog& catalog) {
  const std::string replicated = "SET SESSION wsrep_on = ON, wsrep_osu_method = 'TOI'";
  const auto rows = run_sql(
      settings.paths.socket,
      {replicated, "CREATE DATABASE IF NOT EXISTS skep",
       "CREATE TABLE IF NOT EXISTS skep.gtid_alignment"
       " (id TINYINT PRIMARY KEY, seq_no BIGINT UNSIGNED NOT NULL) ENGINE=InnoDB",
       "SELECT @@gtid_binlog_pos, (SELECT MAX(seq_no) FROM skep.gtid_alignment), VARIABLE_VALUE"
       " FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'WSREP_LAST_COMMITTED'"});
  if (!rows) return rows.error();
  if (rows->size() != 1 || rows->front().size() != 3)
    return Error{Code::Unavailable, "MariaDB reports no Galera position"};
  const SqlRow& row = rows->front();
  const std::uint64_t previous = parse_integer<std::uint64_t>(row[1]).value_or(0);
  const std::uint64_t seqno = parse_integer<std::uint64_t>(row[2]).value_or(0);
  const std::string next = std::to_string(aligned_sequence(
      std::max({cluster_sequence_in(row[0]), previous, highest_sequence_in(catalog)}), seqno));
  // The number travels in the write set of the session's next row change.
  const auto written =
      run_sql(settings.paths.socket, {replicated, "SET SESSION wsrep_gtid_seq_no = " + next,
                                      "REPLACE INTO skep.gtid_alignment VALUES (1, " + next + ")"});
  if (!written) return written.error();
  return {};
}

}  // namespace skep::backup
