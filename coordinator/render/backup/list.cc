#include "coordinator/render/backup/list.h"

#include "common/strings.h"

namespace skep::coordinator {
namespace {

std::string timeline_label(const std::string& uuid) {
  return sanitize(truncated(uuid, 8));
}

std::string backups_table(const protocol::BackupList& list, Utc now, const Style& style) {
  std::vector<TableRow> rows{{"BACKUP", "TIME", "NODE", "MARIADB", "SIZE", "ADDED", "TIMELINE",
                              "VERIFIED", "REPLAYED TO"}};
  std::string failures;
  for (const protocol::ListedBackup& backup : list.backups) {
    std::string verified = "no";
    if (backup.verification && backup.verification->passed) {
      verified = paint(style, Color::Good, time_ago(backup.verification->time, now));
    } else if (backup.verification) {
      verified = paint(style, Color::Bad, "FAILED");
      failures += "\n" + sanitize(backup.id + " failed: " + backup.verification->message) + "\n";
    }
    rows.push_back({sanitize(backup.id), format_rfc3339(backup.time), sanitize(backup.node.value),
                    sanitize(backup.series), format_bytes(backup.size), format_bytes(backup.stored),
                    timeline_label(backup.timeline), verified,
                    backup.replay ? sanitize(backup.replay->to_gtid) : "-"});
  }
  for (const protocol::ListedFailure& failure : list.failures) {
    if (failure.backup.empty())
      failures += "\nThe binlog archive is damaged: " + sanitize(failure.message) + "\n";
  }
  return table_text(rows) + failures;
}

std::string ranges_table(const protocol::BackupList& list) {
  std::vector<TableRow> rows{{"RESTORABLE FROM", "TO", "TIMELINE", "GTIDS"}};
  for (const protocol::ListedRange& range : list.ranges) {
    rows.push_back(
        {format_rfc3339(range.from), format_rfc3339(range.to), timeline_label(range.timeline),
         range.to_gtid.empty() ? "-" : sanitize(range.from_gtid + " to " + range.to_gtid)});
  }
  return table_text(rows);
}

void listed_backup_fields(Fields& f, const protocol::ListedBackup& backup) {
  f("id", backup.id);
  f("time", backup.time);
  f("node", backup.node);
  f("timeline", backup.timeline);
  f("gtid", backup.gtid);
  f("series", backup.series);
  f("size_bytes", backup.size);
  f("stored_bytes", backup.stored);
  f.nested("verification", backup.verification, [](Fields& v, const auto& verification) {
    v("time", verification.time);
    v("passed", verification.passed);
    v("message", verification.message);
  });
  f.nested("replay", backup.replay, [](Fields& r, const protocol::ListedReplay& replay) {
    r("time", replay.time);
    r("passed", replay.passed);
    r("to", replay.to);
    r("to_gtid", replay.to_gtid);
    r("message", replay.message);
  });
}

}  // namespace

std::string backup_list_text(const protocol::BackupList& list, const std::string& cluster, Utc now,
                             const Style& style) {
  std::string text;
  if (!list.owner_name.empty() && list.owner_name != cluster)
    text = "This repository belongs to cluster " + sanitize(list.owner_name) + ".\n\n";
  if (list.backups.empty()) return text + "There are no backups yet. Run `skep backup create`.\n";
  text += backups_table(list, now, style) + "\n";
  if (!list.ranges.empty()) text += ranges_table(list) + "\n";
  text += plural(list.backups.size(), "backup") + " and " + format_bytes(list.binlog_size) +
          " of binlogs";
  if (list.read_time) text += ", last read back " + time_ago(*list.read_time, now);
  return text + ". The coordinator's state " +
         (list.state_time ? "was saved " + time_ago(*list.state_time, now) : "is not saved yet") +
         ".\n";
}

void backup_list_fields(Fields& f, const protocol::BackupList& list) {
  f("owner", list.owner_name);
  f("state_time", list.state_time);
  f("binlog_bytes", list.binlog_size);
  f("binlogs_read_at", list.read_time);
  f.nested("backups", list.backups, listed_backup_fields);
  f.nested("ranges", list.ranges, [](Fields& r, const protocol::ListedRange& range) {
    r("timeline", range.timeline);
    r("from", range.from);
    r("to", range.to);
    r("from_gtid", range.from_gtid);
    r("to_gtid", range.to_gtid);
  });
}

}  // namespace skep::coordinator
