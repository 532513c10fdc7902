#include "agent/backup/restic/reports.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/backup/restic/errors.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr std::size_t kShortIdDigits = 8;

bool is_short_id(std::string_view text) {
  return text.size() == kShortIdDigits && text.find_first_not_of("0123456789abcdef") == text.npos;
}

}  // namespace

bool UnreadableSnapshots::add(std::string_view line) {
  has_failed_request_ = has_failed_request_ || line.starts_with("Load(<snapshot/");
  if (has_failed_request_ || !line.starts_with("Ignoring \"")) return false;
  const std::string id = text_between(line, "\"", "\"");
  if (!is_snapshot_id(id)) return false;
  ids_.emplace_back(id);
  return true;
}

Error unreadable_snapshots_error(const std::vector<SnapshotId>& unreadable) {
  return repository_error(Reason::RepositoryCorrupted,
                          {"cannot decode " + plural(unreadable.size(), "file") +
                           " such as snapshots/" + unreadable.front().value});
}

std::optional<CheckSummary> parse_check_summary(std::string_view output) {
  const auto json = parse_json(output);
  if (!json || json_string(*json, "message_type") != "summary") return std::nullopt;
  CheckSummary summary{json_int(*json, "num_errors"), json_strings(*json, "broken_packs")};
  std::erase_if(summary.damaged_packs, [](const std::string& id) { return !is_snapshot_id(id); });
  return summary;
}

void IncompleteSnapshots::add(std::string_view line) {
  const auto words = split_fields(line);
  if (words.size() < 3) return;
  count_ = line.starts_with("would modify ") ? parse_integer<std::size_t>(words[2]).value_or(0) : 0;
  if (words[0] == "snapshot" && is_short_id(words[1])) current_ = words[1];
  const bool is_incomplete =
      line == "would save new snapshot" || line == "would delete empty snapshot";
  if (is_incomplete && !current_.empty()) suspects_.insert(current_);
}

std::vector<std::string> describe_lost(const Catalog& catalog,
                                       const std::vector<SnapshotId>& lost) {
  std::set<SnapshotId> others(lost.begin(), lost.end());
  const auto take = [&](const Snapshot& snapshot) {
    return others.erase(SnapshotId(snapshot.id.value.substr(0, kShortIdDigits))) > 0;
  };
  std::vector<std::string> lines;
  for (const BackupRecord& backup : catalog.backups) {
    if (take(backup.stream))
      lines.push_back("backup " + backup.id() + " of " + format_rfc3339(backup.time));
  }
  std::size_t segments = 0;
  Utc from = Utc::max();
  Utc to{};
  for (const SegmentRecord& segment : catalog.segments) {
    if (!take(segment.snapshot)) continue;
    ++segments;
    from = std::min(from, segment.first_time);
    to = std::max(to, segment.last_time);
  }
  if (segments > 0) {
    lines.push_back(plural(segments, "binlog segment") + " between " + format_rfc3339(from) +
                    " and " + format_rfc3339(to));
  }
  if (!others.empty())
    lines.push_back(plural(others.size(), "snapshot") + " without rows or binlogs");
  return lines;
}

}  // namespace skep::backup
