#include "agent/runtime/watchers/engine_json.h"

#include <ctime>

#include "agent/clients/json.h"

namespace skep::agent {

std::optional<Event> parse_docker_event(std::string_view line) {
  const JsonDocument document(line);
  const JsonView json = document.root();
  if (json["Type"].text() == "node") {
    const bool state_changed = json["Actor"]["Attributes"]["state.new"].is_text();
    return state_changed ? std::optional<Event>(SwarmEvent{}) : std::nullopt;
  }
  ContainerEvent event{json["Actor"]["Attributes"]["name"].text(), json["Action"].text()};
  const bool container = json["Type"].text() == "container";
  if (!container || event.container.empty() || event.action.empty()) return std::nullopt;
  return event;
}

std::optional<std::string> parse_start_time(std::string_view inspect) {
  const std::string text = JsonDocument(inspect).root()["State"]["StartedAt"].text();
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  constexpr int kMinYear = 2000 - 1900;  // Docker reports year 1 if it never started.
  if (rest == nullptr || parts.tm_year < kMinYear) return std::nullopt;
  std::string seconds = std::to_string(::timegm(&parts));
  if (*rest != '.') return seconds;
  seconds += '.';
  for (++rest; *rest >= '0' && *rest <= '9'; ++rest) seconds += *rest;
  return seconds;
}

}  // namespace skep::agent
