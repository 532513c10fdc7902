// Conventions shared by the JSON output of commands and by alerts (see packaging/schema).

#pragma once

#include <string_view>

#include "common/json.h"
#include "common/time.h"

namespace skep::coordinator {

/// Returns an object with the keys that every document has: the schema version, the command, the
/// cluster name and the time.
Json json_envelope(std::string_view command, std::string_view cluster, Utc at);

/// Returns `members`, which must be an object, with those keys added.
Json json_envelope(std::string_view command, std::string_view cluster, Utc at, Json members);

/// Converts to seconds, the unit of every key that ends in "_s".
double to_seconds(Duration duration);

}  // namespace skep::coordinator
