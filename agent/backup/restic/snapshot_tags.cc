#include "agent/backup/restic/snapshot_tags.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "agent/backup/catalog/record_fields.h"
#include "common/json_codec.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr std::size_t kMaxTagTextBytes = 1'000;

struct RecordKind {
  std::string_view tag;
  std::string_view file;
};

/// In the order of the alternatives of Record.
constexpr std::array<RecordKind, std::variant_size_v<Record>> kRecordKinds{{
    {"skep-stream", "backup.mbstream"},
    {"skep-backup", "record"},
    {"skep-binlog", "segment.binlog"},
    {"skep-verification", "record"},
    {"skep-owner", "record"},
    {"skep-state", "state.sealed"},
    {"skep-gap", "record"},
    {"skep-replay", "record"},
    {"skep-reading", "record"},
}};

std::string escape_tag(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    escaped += c == ',' || c == '%' ? fmt::format("%{:02X}", int{c}) : std::string(1, c);
  }
  return escaped;
}

std::string unescape_tag(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    plain += text.starts_with("%2C") ? ',' : text.front();
    text.remove_prefix(text.starts_with("%2C") || text.starts_with("%25") ? 3 : 1);
  }
  return plain;
}

Json printable_tag_value(const Json& value) {
  if (!value.is_string()) return value;
  std::string text = json_string(value).substr(0, kMaxTagTextBytes);
  std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return text;
}

bool is_plausible_time(Utc time) {
  return time >= Utc{} && time < Utc{} + std::chrono::years(1'000);
}

bool is_valid_record(const BackupRecord& backup) {
  return is_snapshot_id(backup.stream.id.value) && protocol::is_uuid(backup.position.uuid) &&
         is_plausible_time(backup.time) && is_plausible_time(backup.min_rank);
}
bool is_valid_record(const SegmentRecord& segment) {
  // Skep 1.0 wrote segments that start at 0 when the GTIDs wrapped around.
  const bool has_valid_range = segment.first > 0 && segment.first <= segment.last;
  const bool has_plausible_times = is_plausible_time(segment.first_time) &&
                                   is_plausible_time(segment.last_time) &&
                                   is_plausible_time(segment.chain);
  return protocol::is_uuid(segment.timeline) && has_valid_range && has_plausible_times;
}
bool is_valid_record(const StateRecord& state) {
  return is_plausible_time(state.time);
}
bool is_valid_record(const ReplayRecord& replay) {
  return is_plausible_time(replay.reached_time);
}
bool is_valid_record(const ReadingRecord& reading) {
  return is_plausible_time(reading.pass) && is_plausible_time(reading.finished_pass) &&
         is_plausible_time(reading.damage_time) && std::ranges::is_sorted(reading.damaged) &&
         std::ranges::all_of(reading.damaged, is_snapshot_id, &SnapshotId::value);
}
bool is_valid_record(const auto& /*other*/) {
  return true;
}

template <std::size_t Index = 0>
std::optional<Record> decode_record(const std::vector<std::string>& tags, const Json& values) {
  if constexpr (Index == kRecordKinds.size()) {
    return std::nullopt;
  } else {
    if (!contains(tags, kRecordKinds[Index].tag)) return decode_record<Index + 1>(tags, values);
    const auto record = decode_json<std::variant_alternative_t<Index, Record>>(values);
    if (!record || !is_valid_record(*record) || !is_plausible_time(record->snapshot.time)) {
      return std::nullopt;
    }
    return *record;
  }
}

}  // namespace

const Snapshot& snapshot_of(const Record& record) {
  return std::visit([](const auto& held) -> const Snapshot& { return held.snapshot; }, record);
}

Snapshot& snapshot_of(Record& record) {
  return std::visit([](auto& held) -> Snapshot& { return held.snapshot; }, record);
}

std::string_view kind_tag(const Record& record) {
  return kRecordKinds.at(record.index()).tag;
}

std::string content_name(const Record& record) {
  return std::string(kRecordKinds.at(record.index()).file);
}

std::vector<std::string> encode_tags(const Record& record) {
  std::vector<std::string> tags{std::string(kind_tag(record))};
  const Json values = std::visit([](const auto& held) { return encode_json(held); }, record);
  for (const auto& [key, value] : values.items()) {
    tags.push_back(key + "=" + escape_tag(dump_json(printable_tag_value(value))));
  }
  return tags;
}

std::optional<Record> decode_tags(const std::vector<std::string>& tags) {
  Json values = Json::object();
  for (const std::string& tag : tags) {
    const std::size_t equals = tag.find('=');
    if (equals == std::string::npos) continue;
    const auto value = parse_json(unescape_tag(tag.substr(equals + 1)));
    values[tag.substr(0, equals)] = value ? printable_tag_value(*value) : Json();
  }
  return decode_record(tags, values);
}

bool is_snapshot_id(std::string_view text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace skep::backup
