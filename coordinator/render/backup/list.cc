#include "coordinator/render/backup/list.h"

#include <nlohmann/json.hpp>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

std::string timeline_label(const std::string& uuid) {
  return sanitize(truncated(uuid, 8));
}

std::string backups_table(const protocol::BackupList& list, Utc now, const Style& style) {
  std::vector<TableRow> rows{
      {"BACKUP", "TIME", "NODE", "MARIADB", "SIZE", "ADDED", "TIMELINE", "VERIFIED"}};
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
                    timeline_label(backup.timeline), verified});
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

Json listed_backup_json(const protocol::ListedBackup& backup) {
  Json verification;
  if (backup.verification) {
    verification = {{"time", format_rfc3339(backup.verification->time)},
                    {"passed", backup.verification->passed},
                    {"message", backup.verification->message}};
  }
  return {{"id", backup.id},
          {"time", format_rfc3339(backup.time)},
          {"node", backup.node.value},
          {"timeline", backup.timeline},
          {"gtid", backup.gtid},
          {"series", backup.series},
          {"size_bytes", backup.size.count},
          {"stored_bytes", backup.stored.count},
          {"verification", verification}};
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
  return text + plural(list.backups.size(), "backup") + " and " + format_bytes(list.binlog_size) +
         " of binlogs. The coordinator's state " +
         (list.state_time ? "was saved " + time_ago(*list.state_time, now) : "is not saved yet") +
         ".\n";
}

Json backup_list_json(const protocol::BackupList& list) {
  Json backups = Json::array();
  for (const protocol::ListedBackup& backup : list.backups)
    backups.push_back(listed_backup_json(backup));
  Json ranges = Json::array();
  for (const protocol::ListedRange& range : list.ranges) {
    ranges.push_back({{"timeline", range.timeline},
                      {"from", format_rfc3339(range.from)},
                      {"to", format_rfc3339(range.to)},
                      {"from_gtid", range.from_gtid},
                      {"to_gtid", range.to_gtid}});
  }
  return {{"owner", list.owner_name},
          {"state_time", list.state_time ? Json(format_rfc3339(*list.state_time)) : Json()},
          {"binlog_bytes", list.binlog_size.count},
          {"backups", backups},
          {"ranges", ranges}};
}

}  // namespace skep::coordinator
