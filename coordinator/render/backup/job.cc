#include "coordinator/render/backup/job.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "common/strings.h"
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

std::string pruned_snapshots_table(const std::vector<protocol::PrunedSnapshots>& groups) {
  constexpr std::size_t kMaxShownIds = 4;
  std::vector<TableRow> rows{{"SNAPSHOTS", "KIND", "CAUSE", "UPLOADED FROM", "TO", "IDS"}};
  for (const protocol::PrunedSnapshots& group : groups) {
    const std::size_t shown = std::min(group.ids.size(), kMaxShownIds);
    const std::string ids = join(std::span(group.ids).first(shown), " ");
    rows.push_back({std::to_string(group.ids.size()), sanitize(group.kind), sanitize(group.cause),
                    format_rfc3339(group.from), format_rfc3339(group.to),
                    sanitize(ids) + (shown < group.ids.size() ? " ..." : "")});
  }
  return table_text(rows);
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
      {"  Checked", plural(result.tables, "table") +
                        ", on a server started from the backup and rolled forward by " +
                        plural(result.transactions, "transaction")});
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
  std::size_t snapshots = 0;
  for (const protocol::PrunedSnapshots& group : report.snapshots) snapshots += group.ids.size();
  std::string text = report.backups.empty() ? "" : table_text(rows) + "\n";
  if (snapshots > 0) text += pruned_snapshots_table(report.snapshots) + "\n";
  if (report.accepted > 0) {
    text += fmt::format("{} {}.\n", report.dry_run ? "Would accept" : "Accepted",
                        plural(report.accepted, "snapshot"));
  }
  return text + fmt::format("{} {} and {}.{}\n", report.dry_run ? "Would remove" : "Removed",
                            plural(removed, "backup"), plural(report.segments, "binlog segment"),
                            snapshots > 0 ? " In all: " + plural(snapshots, "snapshot") + "." : "");
}

std::string repository_repair_text(const protocol::RepositoryRepairReport& report) {
  std::string text;
  for (const std::string& action : report.actions) text += sanitize(action) + "\n";
  if (report.lost.empty())
    return text + (text.empty() ? "Found nothing to repair. " : "") +
           "All backups and binlogs in the repository are complete.\n";
  text += report.forgot_lost ? "Removed, because some of their data is lost:\n"
                             : "These cannot be restored, because some of their data is lost:\n";
  for (const std::string& lost : report.lost) text += "  " + sanitize(lost) + "\n";
  text += "\nTake a new backup now: skep backup create\n";
  if (report.forgot_lost) return text;
  return text +
         "If the server has a copy of the lost files, put them back and repeat the repair.\n"
         "Otherwise, pruning stays blocked until you run: skep backup repair --forget-lost\n";
}

void repository_repair_fields(Fields& f, const protocol::RepositoryRepairReport& report) {
  f("actions", report.actions);
  f("lost", report.lost);
  f("forgot_lost", report.forgot_lost);
}

void backup_job_fields(Fields& f, const NodeId& node, const protocol::BackupJobResult& result) {
  f("backup", result.backup);
  f("node", node);
  f("time", result.time);
  f("gtid", result.gtid);
  f("series", result.series);
  f("size_bytes", result.size);
  f("stored_bytes", result.stored);
  f("tables", result.tables);
  f.nested("phases", result.phases, [](Fields& p, const protocol::BackupJobPhase& phase) {
    p("name", phase.name);
    p("elapsed_s", phase.elapsed);
  });
  f("notes", result.notes);
}

void prune_fields(Fields& f, const protocol::PruneReport& report) {
  std::vector<std::string> removed;
  std::vector<protocol::PrunedBackup> kept;
  for (const protocol::PrunedBackup& backup : report.backups)
    backup.kept_as.empty() ? removed.push_back(backup.id) : kept.push_back(backup);
  f("dry_run", report.dry_run);
  f("removed", removed);
  f.nested("kept", kept, [](Fields& k, const protocol::PrunedBackup& backup) {
    k("id", backup.id);
    k("kept_as", backup.kept_as);
  });
  f("segments", report.segments);
  f.nested("snapshots", report.snapshots, [](Fields& s, const protocol::PrunedSnapshots& group) {
    s("kind", group.kind);
    s("cause", group.cause);
    s("from", group.from);
    s("to", group.to);
    s("ids", group.ids);
  });
  f("accepted", report.accepted);
}

}  // namespace skep::coordinator
