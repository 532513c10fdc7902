#include "agent/runtime/config.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/files.h"

namespace skep::agent {
namespace {

struct Entry {
  std::string_view key;
  std::string& value;
};

std::array<Entry, 4> entries(Config& config) {
  return {Entry{"node", config.node.value}, Entry{"cluster", config.cluster.value},
          Entry{"endpoint", config.endpoint}, Entry{"coordinator_key", config.coordinator_key}};
}

// Stores one `key=value` line in `config`. Returns an error message, or "" on success.
std::string parse_line(Config& config, std::string_view line) {
  const auto equals = line.find('=');
  const std::string_view key = line.substr(0, equals);
  for (auto& entry : entries(config)) {
    if (entry.key != key) continue;
    if (equals == std::string_view::npos) return std::string(key) + ": no value";
    entry.value = line.substr(equals + 1);
    return "";
  }
  return std::string(key) + ": unknown key";
}

}  // namespace

std::string format_config(const Config& config) {
  Config copy = config;
  std::string text = "# Written by `skep-agent enroll`. The agent reads this file at startup.\n";
  for (const auto& entry : entries(copy)) {
    text += std::string(entry.key) + "=" + entry.value + "\n";
  }
  return text;
}

Result<Config> parse_config(std::string_view text) {
  Config config;
  std::string errors;
  const auto add_error = [&errors](const std::string& message) {
    errors += (errors.empty() ? "" : "; ") + message;
  };
  int number = 0;
  while (!text.empty()) {
    ++number;
    const auto end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.front() == '#') continue;
    const std::string error = parse_line(config, line);
    if (!error.empty()) add_error("agent.conf:" + std::to_string(number) + ": " + error);
  }
  for (const auto& entry : entries(config)) {
    if (entry.value.empty()) add_error("agent.conf: " + std::string(entry.key) + ": missing");
  }
  if (!errors.empty()) return Error{Code::Invalid, errors};
  return config;
}

Result<std::optional<std::string>> read_state_file(const Paths& paths) {
  for (const char* path : protocol::kFormat1Paths) {
    // A directory of that name would belong to a coordinator on the same host.
    std::error_code ignored;
    if (std::filesystem::is_regular_file(paths.root + path, ignored)) {
      return protocol::unsupported_state(1).within(path);
    }
  }
  return read_file(paths.state());
}

}  // namespace skep::agent
