#include "agent/backup/restore/verification.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "agent/backup/mariadb/tool_errors.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr std::size_t kMaxReportedTables = 10;

}  // namespace

Result<BackupRecord> choose_backup_to_verify(const Catalog& catalog, const std::string& id) {
  if (catalog.backups.empty()) {
    return refusal(Reason::BackupNotFound, "the repository has no backup",
                   {.fix = {"Take one with `skep backup create`."}});
  }
  if (id.empty()) return catalog.backups.back();
  if (const BackupRecord* backup = catalog.find_backup(id)) return *backup;
  return refusal(Reason::BackupNotFound, "the repository has no backup " + id,
                 {.fix = {"Choose one from `skep backup list`."}});
}

std::string check_statements(const std::vector<SqlRow>& tables) {
  std::string sql;
  for (const SqlRow& table : tables) {
    if (table.size() != 2) continue;
    sql += "CHECK TABLE " + quote_identifier(table[0]) + "." + quote_identifier(table[1]) + ";\n";
  }
  return sql;
}

Result<void> judge_check_report(const std::vector<SqlRow>& report) {
  std::set<std::string> damaged;
  std::vector<std::string> evidence;
  for (const SqlRow& row : report) {  // Table, Op, Msg_type, Msg_text
    if (row.size() != 4 || to_lower(row[2]) != "error") continue;
    if (damaged.insert(row[0]).second && evidence.size() < kMaxReportedTables) {
      evidence.push_back(row[0] + ": " + row[3]);
    }
  }
  if (damaged.empty()) return {};
  Error error = damaged_backup("the backup has " + plural(damaged.size(), "damaged table"),
                               std::move(evidence));
  error.explanation.fix.emplace_back(
      "If CHECK TABLE also fails on the member that made it, run `skep resync NODE` first.");
  return error;
}

std::optional<Duration> estimate_restore_time(const Catalog& catalog, const BackupRecord& backup) {
  constexpr double kMaxGrowth = 4;
  for (const VerificationRecord& trial : catalog.verifications | std::views::reverse) {
    const BackupRecord* tried = catalog.find_backup(trial.backup);
    if (tried == nullptr || !trial.passed || trial.restore_time <= Duration{0}) continue;
    const double growth = static_cast<double>(backup.data_size.count) /
                          static_cast<double>(std::max<std::uint64_t>(tried->data_size.count, 1));
    if (growth > kMaxGrowth) break;
    return std::chrono::duration_cast<Duration>(trial.restore_time * growth);
  }
  return std::nullopt;
}

}  // namespace skep::backup
