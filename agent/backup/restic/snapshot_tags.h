// Stores records as the tags of restic snapshots, so that one listing yields the whole catalog.
//
// A snapshot has a tag for its kind, such as `skep-backup`, and a tag KEY=VALUE for each field.
// VALUE is JSON with "," and "%" percent-encoded, because restic splits tags at commas.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/catalog/catalog.h"

namespace skep::backup {

const Snapshot& snapshot_of(const Record& record);
Snapshot& snapshot_of(Record& record);

/// Returns the tag for the record's kind, such as "skep-backup".
std::string_view kind_tag(const Record& record);

/// Returns the name of the only file in the record's snapshot, such as "backup.mbstream".
std::string content_name(const Record& record);

/// Of the record's Snapshot, only the time is encoded. Of a backup's stream, only the ID is.
std::vector<std::string> encode_tags(const Record& record);

/// Returns nullopt unless `tags` describe a valid record. Its texts are then printable ASCII.
std::optional<Record> decode_tags(const std::vector<std::string>& tags);

bool is_snapshot_id(std::string_view text);

}  // namespace skep::backup
