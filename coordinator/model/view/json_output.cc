#include "coordinator/model/view/json_output.h"

#include <nlohmann/json.hpp>

#include "common/check.h"

namespace skep::coordinator {

Json json_envelope(std::string_view command, std::string_view cluster, Utc at) {
  return json_envelope(command, cluster, at, Json::object());
}

Json json_envelope(std::string_view command, std::string_view cluster, Utc at, Json members) {
  // Raise this when a released key is removed or changes its meaning.
  constexpr int kSchemaVersion = 1;
  CHECK(members.is_object(), "a JSON document must be an object");
  members["skep"] = kSchemaVersion;
  members["command"] = command;
  members["cluster"] = cluster;
  members["at"] = format_rfc3339(at);
  return members;
}

double to_seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

}  // namespace skep::coordinator
