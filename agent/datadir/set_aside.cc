#include "agent/datadir/set_aside.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/database.h"
#include "common/strings.h"
#include "protocol/report/set_aside.h"

namespace skep::agent::datadir {
namespace {

constexpr std::size_t kMaxReported = 16;
/// Two identifiers and a dot.
constexpr std::size_t kMaxLabel = 129;

bool is_safe_label(std::string_view text) {
  return text.size() <= kMaxLabel && std::ranges::all_of(text, protocol::is_set_aside_character);
}

std::string label_between(std::string_view line, std::string_view before, char after) {
  const std::size_t at = line.find(before);
  if (at == std::string_view::npos) return {};
  line.remove_prefix(at + before.size());
  line = line.substr(0, line.find(after));
  return is_safe_label(line) ? std::string(line) : std::string();
}

std::string failed_table(const std::vector<std::string>& log) {
  std::string table;
  for (const std::string& line : log) {
    if (auto name = label_between(line, " event on table ", ';'); !name.empty()) table = name;
    // A vote quotes the error without the schema. It is all that the write's origin sees.
    const std::string name = label_between(line, "Can't find record in '", '\'');
    if (!name.empty() && !table.ends_with("." + name)) table = name;
  }
  return table;
}

/// Also avoids the number of an acknowledgement whose directory was removed by hand.
std::string next_numbered_path(const protocol::NodeSpec& spec,
                               const std::vector<std::string>& volume, std::string_view prefix) {
  std::uint64_t highest = 0;
  for (const std::string& name : volume) {
    if (!name.starts_with(prefix)) continue;
    const auto number = parse_leading_integer<std::uint32_t>(name.substr(prefix.size()));
    highest = std::max<std::uint64_t>(highest, number.value_or(0));
  }
  return spec.disk.mysql_path + "/" + std::string(prefix) + std::to_string(highest + 1);
}

}  // namespace

std::vector<protocol::SetAsideData> find_set_aside(const protocol::NodeSpec& spec,
                                                   const std::vector<std::string>& volume) {
  std::vector<protocol::SetAsideData> found;
  for (const std::string& name : volume) {
    if (!protocol::is_set_aside_name(name)) continue;
    const bool is_new = protocol::is_unrequested_copy(name) &&
                        !contains(volume, name + std::string(protocol::kAcknowledgedSuffix));
    found.push_back({.path = spec.disk.mysql_path + "/" + name,
                     .table = label_between(name, "-", '/'),
                     .needs_acknowledgement = is_new});
  }
  std::ranges::stable_partition(found, &protocol::SetAsideData::needs_acknowledgement);
  found.resize(std::min(found.size(), kMaxReported));
  return found;
}

std::string set_aside_path(const protocol::NodeSpec& spec, const std::vector<std::string>& volume,
                           const std::vector<std::string>& log) {
  const std::string table = failed_table(log);
  return next_numbered_path(spec, volume, protocol::kInconsistentPrefix) +
         (table.empty() ? "" : "-" + table);
}

std::string interrupted_path(const protocol::NodeSpec& spec,
                             const std::vector<std::string>& volume) {
  return next_numbered_path(spec, volume, protocol::kInterruptedPrefix);
}

std::string resynced_path(const protocol::NodeSpec& spec, const std::vector<std::string>& volume) {
  return next_numbered_path(spec, volume, protocol::kResyncedPrefix);
}

std::string before_restore_path(const protocol::NodeSpec& spec,
                                const std::vector<std::string>& volume) {
  if (!spec.restore.discards)
    return next_numbered_path(spec, volume, protocol::kBeforeRestorePrefix);
  return spec.disk.mysql_path + "/" + std::string(protocol::kReplacedPrefix) +
         std::to_string(spec.restore.epoch);
}

RunTool rename_directory(const std::string& from, const std::string& to) {
  return {.argv = {"mv", "--no-target-directory", from, to}};
}

RunTool delete_tree(const std::string& path) {
  constexpr Duration kTimeout = std::chrono::minutes(30);
  return {.argv = {"rm", "-rf", "--one-file-system", path},
          .timeout = kTimeout,
          .idle_timeout = kTimeout};
}

}  // namespace skep::agent::datadir
