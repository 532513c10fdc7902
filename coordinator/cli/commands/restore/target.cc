#include "coordinator/cli/commands/restore/target.h"

#include <fmt/format.h>

#include "common/explanation.h"
#include "common/json_codec.h"
#include "common/reasons/backup.h"
#include "coordinator/cli/time_argument.h"
#include "coordinator/render/text.h"
#include "protocol/mariadb/gtid.h"

namespace skep::coordinator::restoring {

Result<protocol::RestoreTarget> parse_target(const RestoreOptions& options, Utc now) {
  if (options.backup == "latest") {
    return Error{Code::Invalid,
                 "`latest` is not the ID of a backup",
                 Reason::BackupNotFound,
                 {.fix = {"skep restore  # without an ID, restores the latest archived point",
                          "skep backup list  # shows the IDs"}}};
  }
  protocol::RestoreTarget target{.backup = options.backup, .to_gtid = options.to_gtid};
  if (!options.to_gtid.empty() && !protocol::parse_gtid(options.to_gtid))
    return Error{Code::Invalid, "--to-gtid: expected one GTID, such as 700-7000-5120"};
  if (options.to_time.empty()) return target;
  auto time = parse_time_argument(options.to_time, now);
  if (!time) return std::move(time).error().within("--to-time");
  target.to_time = *time;
  return target;
}

Result<protocol::ResolvedTarget> resolve_target(const BackupClient& client,
                                                const protocol::RestoreTarget& target,
                                                const std::string& cluster,
                                                const std::string& from_cluster) {
  const bool replays = target.backup.empty() || target.to_time || !target.to_gtid.empty();
  if (replays && from_cluster.empty()) client.flush();
  ASSIGN_OR_RETURN(const auto output, client.query({.arguments = {"resolve"},
                                                    .input = dump_json(encode_json(target))}));
  auto point = decode_json<protocol::ResolvedTarget>(output);
  const std::string& expected = from_cluster.empty() ? cluster : from_cluster;
  if (!point || point->owner_name == expected) return point;
  const std::string owner = sanitize(point->owner_name);
  return refusal(
      Reason::RepositoryOfOtherCluster,
      "the repository belongs to cluster " + owner + ", not " + expected + ". Nothing was changed",
      {.fix = {"Correct backup.repository in skep.yaml.",
               "Or, to copy that cluster's data into this one, add --from-cluster " + owner,
               "skep backup prune --dry-run  # if that owner is forged, shows how to remove it"}});
}

std::string target_text(const protocol::ResolvedTarget& point, std::optional<Duration> copy_time) {
  std::vector<TableRow> rows{
      {"", "Data as of",
       format_rfc3339(point.time) + (point.gtid.empty() ? "" : ", GTID " + sanitize(point.gtid))},
      {"", "Backup",
       sanitize(fmt::format("{} of {}, MariaDB {}, {}", point.target.backup,
                            format_rfc3339(point.backup_time), point.series,
                            format_bytes(point.data_size)))}};
  if (point.binlog_size.count > 0)
    rows.push_back({"", "Binlogs", "up to " + format_bytes(point.binlog_size)});
  if (point.has_failed_before)
    rows.push_back({"", "Warning", "An earlier attempt has failed before it got this far."});
  if (point.is_cut_short) {
    rows.push_back(
        {"", "Warning", "The archive goes on after a gap or damage. See `skep backup list`."});
  }
  if (point.restore_time) {
    rows.push_back({"", "Duration",
                    estimate_text(*point.restore_time) + " as in the last verification" +
                        (point.binlog_size.count > 0 ? ", plus the binlogs" : "")});
  }
  if (copy_time)
    rows.push_back({"", "Afterwards", estimate_text(*copy_time) + " for each further member"});
  return table_text(rows);
}

std::string other_timeline_warning(const protocol::RestoreTarget& requested,
                                   const protocol::ResolvedTarget& point,
                                   const std::string& state_uuid) {
  const bool wants_latest = requested == protocol::RestoreTarget{};
  if (!wants_latest || state_uuid.empty() || point.timeline == state_uuid) return "";
  return "Warning: this point is on another timeline than the present data, such as from before a\n"
         "restore. It has none of the changes since then. See `skep backup list`.\n";
}

}  // namespace skep::coordinator::restoring
