#include "coordinator/render/backup/job.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/strings.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/status/transfer.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {
namespace {

std::string job_summary(const char* verb, const NodeId& node,
                        const protocol::BackupJobResult& result, const TableRow& detail) {
  Duration elapsed{0};
  for (const protocol::BackupJobPhase& phase : result.phases) elapsed += phase.elapsed;
  const std::string gtid = result.gtid.empty() ? "" : ", GTID " + sanitize(result.gtid);
  std::vector<TableRow> rows{{"  Data as of", format_rfc3339(result.time) + gtid}, detail};
  for (const std::string& note : result.notes) rows.push_back({"  Note", sanitize(note)});
  return fmt::format("{} backup {} on {} in {}.\n{}", verb, sanitize(result.backup), node.value,
                     long_age(elapsed), table_text(rows));
}

}  // namespace

std::string job_progress_text(const NodeId& node, const protocol::BackupJobProgress& progress,
                              Duration elapsed) {
  std::string text = node.value + ": " + progress.phase;
  if (progress.total > Bytes{} && progress.total >= progress.done) {
    text += fmt::format(" {} {} / {}", progress_bar(progress.done, progress.total),
                        format_bytes(progress.done), format_bytes(progress.total));
  } else if (progress.done > Bytes{}) {
    text += ", " + format_bytes(progress.done) + " so far";
  }
  return elapsed < std::chrono::seconds(1) ? text : text + " (" + long_age(elapsed) + ")";
}

std::string backup_created_text(const NodeId& node, const protocol::BackupJobResult& result) {
  return job_summary("Created", node, result,
                     {"  Size", format_bytes(result.size) + "; the repository grew by " +
                                    format_bytes(result.stored)});
}

std::string backup_verified_text(const NodeId& node, const protocol::BackupJobResult& result) {
  return job_summary(
      "Verified", node, result,
      {"  Checked", plural(result.tables, "table") + ", on a server started from the backup"});
}

std::string prune_text(const protocol::PruneReport& report) {
  std::vector<TableRow> rows{{"BACKUP", "TIME", "ACTION"}};
  std::size_t removed = 0;
  for (const protocol::PrunedBackup& backup : report.backups) {
    const bool kept = !backup.kept_as.empty();
    if (!kept) ++removed;
    rows.push_back({sanitize(backup.id), format_rfc3339(backup.time),
                    kept ? "keep: " + sanitize(join(backup.kept_as, ", ")) : "remove"});
  }
  return fmt::format("{}{} {} and {}.\n", report.backups.empty() ? "" : table_text(rows) + "\n",
                     report.dry_run ? "Would remove" : "Removed", plural(removed, "backup"),
                     plural(report.segments, "binlog segment"));
}

Json backup_job_json(const NodeId& node, const protocol::BackupJobResult& result) {
  Json phases = Json::array();
  for (const protocol::BackupJobPhase& phase : result.phases)
    phases.push_back({{"name", phase.name}, {"elapsed_s", to_seconds(phase.elapsed)}});
  return {{"backup", result.backup},
          {"node", node.value},
          {"time", format_rfc3339(result.time)},
          {"gtid", result.gtid},
          {"series", result.series},
          {"size_bytes", result.size.count},
          {"stored_bytes", result.stored.count},
          {"tables", result.tables},
          {"phases", phases},
          {"notes", result.notes}};
}

Json prune_json(const protocol::PruneReport& report) {
  Json removed = Json::array();
  Json kept = Json::array();
  for (const protocol::PrunedBackup& backup : report.backups) {
    if (backup.kept_as.empty()) {
      removed.push_back(backup.id);
    } else {
      kept.push_back({{"id", backup.id}, {"kept_as", backup.kept_as}});
    }
  }
  return {{"dry_run", report.dry_run},
          {"removed", removed},
          {"kept", kept},
          {"segments", report.segments}};
}

}  // namespace skep::coordinator
