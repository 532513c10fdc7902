#include "agent/backup/plan/catalog_parser.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "agent/backup/plan/restic_errors.h"
#include "agent/backup/plan/snapshot_tags.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Bytes kMaxSnapshotJsonSize = mib(16);

/// Moves the records of one kind out of `records`.
template <typename Kind>
std::vector<Kind> take_records(std::vector<Record>& records) {
  std::vector<Kind> taken;
  for (Record& record : records) {
    if (Kind* held = std::get_if<Kind>(&record)) taken.push_back(std::move(*held));
  }
  return taken;
}

}  // namespace

Catalog make_catalog(std::vector<Record> records) {
  // Ties must resolve in the same way on every node.
  std::ranges::sort(records, {}, [](const Record& record) {
    return std::tie(snapshot_of(record).time, snapshot_of(record).id);
  });
  Catalog catalog{.segments = take_records<SegmentRecord>(records),
                  .verifications = take_records<VerificationRecord>(records),
                  .owners = take_records<OwnerRecord>(records),
                  .states = take_records<StateRecord>(records),
                  .gaps = take_records<GapRecord>(records),
                  .replays = take_records<ReplayRecord>(records),
                  .readings = take_records<ReadingRecord>(records)};
  for (const GapRecord& gap : catalog.gaps) {
    std::erase_if(catalog.segments, [&](const SegmentRecord& segment) {
      const bool is_behind = segment.timeline == gap.timeline && segment.chain == gap.chain &&
                             segment.last >= gap.sequence;
      if (is_behind) catalog.incomplete.push_back(segment.snapshot);
      return is_behind;
    });
  }
  std::map<SnapshotId, Snapshot> streams;
  for (const StreamRecord& stream : take_records<StreamRecord>(records)) {
    streams[stream.snapshot.id] = stream.snapshot;
  }
  for (BackupRecord& backup : take_records<BackupRecord>(records)) {
    if (const auto stream = streams.extract(backup.stream.id)) {
      backup.stream = stream.mapped();
      catalog.backups.push_back(std::move(backup));
    } else {
      catalog.incomplete.push_back(backup.snapshot);
    }
  }
  for (const auto& [id, stream] : streams) catalog.incomplete.push_back(stream);

  std::ranges::stable_sort(catalog.backups, {}, &BackupRecord::time);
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
    object_ += c;
    if (in_string_) {
      in_string_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == '{' || c == '}') {
      depth_ += c == '{' ? 1 : -1;
    }
    if (depth_ > 0 && object_.size() < kMaxSnapshotJsonSize.count) continue;
    RETURN_IF_ERROR(add_snapshot(std::exchange(object_, {})));
  }
  return {};
}

Result<void> CatalogParser::add_snapshot(std::string_view text) {
  const auto json = parse_json(text);
  if (!json || !is_snapshot_id(json_string(*json, "id"))) {
    return repository_error(Reason::RepositoryCorrupted, {"the list of snapshots is malformed"});
  }
  const auto tags = json_strings(*json, "tags");
  auto record = decode_tags(tags);
  // `restic repair snapshots` cuts the damaged parts out of a file, and adds this tag.
  if (!record || contains(tags, "repaired")) return {};
  std::string host = json_string(*json, "hostname");
  std::erase_if(host, [](char c) { return c <= ' ' || c > '~'; });
  Snapshot& snapshot = snapshot_of(*record);
  snapshot.id = SnapshotId(json_string(*json, "id"));
  snapshot.node = NodeId(host);
  snapshot.size = {static_cast<std::uint64_t>(json_int(*json, "summary.total_bytes_processed"))};
  snapshot.stored = {static_cast<std::uint64_t>(json_int(*json, "summary.data_added_packed"))};
  renamed_[SnapshotId(json_string(*json, "original"))] = snapshot.id;
  records_.push_back(std::move(*record));
  return {};
}

Catalog CatalogParser::finish() && {
  for (Record& record : records_) {
    auto* backup = std::get_if<BackupRecord>(&record);
    if (backup != nullptr && renamed_.contains(backup->stream.id)) {
      backup->stream.id = renamed_[backup->stream.id];
    }
  }
  return make_catalog(std::move(records_));
}

}  // namespace skep::backup
