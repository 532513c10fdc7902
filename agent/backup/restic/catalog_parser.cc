#include "agent/backup/restic/catalog_parser.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <utility>

#include "agent/backup/restic/errors.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// A larger snapshot is not one of Skep's.
constexpr Bytes kMaxSnapshotJsonSize = mib(16);
constexpr std::size_t kMaxHostNameBytes = 253;

/// No restore could get past such an owner, because --from-cluster would not take its name.
bool is_impossible_owner(const Record& record) {
  const auto* owner = std::get_if<OwnerRecord>(&record);
  if (owner == nullptr) return false;
  const std::string& name = owner->cluster_name;
  return name.empty() || name.starts_with('-') ||
         !std::ranges::all_of(name, [](char c) { return is_letter_digit_or("-_.", c); });
}

/// Moves the records of one kind out of `records`.
template <typename Kind>
std::vector<Kind> take_records(std::vector<Record>& records) {
  std::vector<Kind> taken;
  for (Record& record : records) {
    if (Kind* held = std::get_if<Kind>(&record)) taken.push_back(std::move(*held));
  }
  return taken;
}

/// Moves the snapshots out of `records` that were made from another one of them.
std::vector<Snapshot> take_rewritten(std::vector<Record>& records) {
  std::set<SnapshotId> present;
  for (const Record& record : records) present.insert(snapshot_of(record).id);
  std::vector<Snapshot> rewritten;
  std::erase_if(records, [&](const Record& record) {
    const bool has_original = present.contains(snapshot_of(record).original);
    if (has_original) rewritten.push_back(snapshot_of(record));
    return has_original;
  });
  return rewritten;
}

/// `restic copy` and `restic tag` change the IDs that backup records refer to, so a stream also
/// answers to the ID of its original. Each pair of a record and a stream is a backup.
void join_streams(const std::vector<BackupRecord>& records,
                  const std::vector<StreamRecord>& streams, Catalog& catalog) {
  std::multimap<SnapshotId, const Snapshot*> by_reference;
  for (const StreamRecord& stream : streams) {
    by_reference.emplace(stream.snapshot.id, &stream.snapshot);
    by_reference.emplace(stream.snapshot.original, &stream.snapshot);
  }
  std::set<SnapshotId> joined;
  for (const BackupRecord& record : records) {
    const auto [first, end] = by_reference.equal_range(record.stream.id);
    if (first == end) catalog.incomplete.push_back(record.snapshot);
    for (auto stream = first; stream != end; ++stream) {
      catalog.backups.emplace_back(record).stream = *stream->second;
      joined.insert(stream->second->id);
    }
  }
  for (const StreamRecord& stream : streams) {
    if (!joined.contains(stream.snapshot.id)) catalog.incomplete.push_back(stream.snapshot);
  }
}

void make_ids_unique(std::vector<BackupRecord>& backups) {
  std::map<std::string, std::size_t> uses;
  for (const BackupRecord& backup : backups) ++uses[backup.stream.short_id()];
  for (BackupRecord& backup : backups) {
    backup.id_suffix = uses[backup.stream.short_id()] > 1 ? unique_id_suffix(backup) : "";
  }
}

void set_aside_hidden_segments(Catalog& catalog) {
  std::erase_if(catalog.segments, [&](const SegmentRecord& segment) {
    const bool is_hidden =
        std::ranges::any_of(catalog.gaps, [&](const GapRecord& gap) { return gap.hides(segment); });
    if (is_hidden) catalog.behind_gaps.push_back(segment);
    return is_hidden;
  });
}

}  // namespace

Catalog make_catalog(std::vector<Record> records) {
  // Ties must resolve in the same way on every node.
  std::ranges::sort(records, {}, [](const Record& record) {
    return std::tie(snapshot_of(record).time, snapshot_of(record).id);
  });
  std::vector<TaggedSnapshot> snapshots;
  snapshots.reserve(records.size());
  for (const Record& record : records) snapshots.push_back({snapshot_of(record), kind_tag(record)});
  auto rewritten = take_rewritten(records);
  Catalog catalog{.segments = take_records<SegmentRecord>(records),
                  .verifications = take_records<VerificationRecord>(records),
                  .owners = take_records<OwnerRecord>(records),
                  .states = take_records<StateRecord>(records),
                  .gaps = take_records<GapRecord>(records),
                  .replays = take_records<ReplayRecord>(records),
                  .readings = take_records<ReadingRecord>(records)};
  catalog.rewritten = std::move(rewritten);
  catalog.snapshots = std::move(snapshots);
  set_aside_hidden_segments(catalog);
  join_streams(take_records<BackupRecord>(records), take_records<StreamRecord>(records), catalog);
  make_ids_unique(catalog.backups);

  std::ranges::stable_sort(catalog.backups, {}, &BackupRecord::rank);
  std::ranges::stable_sort(catalog.verifications, {}, &VerificationRecord::rank);
  std::ranges::stable_sort(catalog.owners, {}, &OwnerRecord::number);
  std::ranges::stable_sort(catalog.readings, {}, &ReadingRecord::number);
  std::ranges::stable_sort(catalog.states, {}, &StateRecord::time);
  std::ranges::stable_sort(catalog.segments, {}, [](const SegmentRecord& segment) {
    return std::tie(segment.timeline, segment.first, segment.last);
  });
  return catalog;
}

Result<void> CatalogParser::add(std::string_view bytes) {
  for (const char c : bytes) {
    if (depth_ == 0 && c != '{') continue;
    if (object_.size() < kMaxSnapshotJsonSize.count) object_ += c;
    if (in_string_) {
      in_string_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == '{' || c == '}') {
      depth_ += c == '{' ? 1 : -1;
    }
    if (depth_ > 0) continue;
    const std::string text = std::exchange(object_, {});
    if (text.size() == kMaxSnapshotJsonSize.count) continue;
    RETURN_IF_ERROR(add_snapshot(text));
  }
  return {};
}

Result<void> CatalogParser::add_snapshot(std::string_view text) {
  const auto json = parse_json(text);
  if (!json || !is_snapshot_id(json_string(*json, "id"))) {
    return repository_error(Reason::RepositoryCorrupted, {"the list of snapshots is malformed"});
  }
  // restic 0.18.0 lists such a snapshot, but crashes on it in `check`, `prune` and `repair`.
  if (json_string(*json, "tree").empty()) {
    unreadable_.emplace_back(json_string(*json, "id"));
    return {};
  }
  const auto tags = json_strings(*json, "tags");
  auto record = decode_tags(tags);
  // `restic repair snapshots` cuts the damaged parts out of a file, and adds this tag.
  if (!record || contains(tags, "repaired") || is_impossible_owner(*record)) return {};
  std::string host = truncated(json_string(*json, "hostname"), kMaxHostNameBytes);
  std::erase_if(host, [](char c) { return c <= ' ' || c > '~'; });
  Snapshot& snapshot = snapshot_of(*record);
  snapshot.id = SnapshotId(json_string(*json, "id"));
  snapshot.node = NodeId(host);
  snapshot.size = {static_cast<std::uint64_t>(json_int(*json, "summary.total_bytes_processed"))};
  snapshot.stored = {static_cast<std::uint64_t>(json_int(*json, "summary.data_added_packed"))};
  snapshot.original = SnapshotId(json_string(*json, "original"));
  records_.push_back(std::move(*record));
  return {};
}

Catalog CatalogParser::finish() && {
  Catalog catalog = make_catalog(std::move(records_));
  catalog.unreadable = std::move(unreadable_);
  return catalog;
}

}  // namespace skep::backup
