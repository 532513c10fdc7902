#include "agent/reconcilers/host/users/facts.h"

#include <algorithm>
#include <utility>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::users {
namespace {

enum ProbeIndex : std::size_t { UserFileAt, UserLookupAt, GroupFileAt, GroupLookupAt };

constexpr Duration kLookupTimeout = 10s;
constexpr Bytes kMaxFileSize = mib(16);

RunTool look_up(const char* database) {
  RunTool tool{.argv = {"getent", database}, .timeout = kLookupTimeout};
  for (const ServiceUser& user : kServiceUsers)
    tool.argv.insert(tool.argv.end(), {std::string(user.name), std::to_string(user.id)});
  return tool;
}

/// The lookup also covers LDAP, but only the file shows a second entry with the same ID.
Result<Entries> read_entries(const EffectResult& file, const EffectResult& lookup) {
  ASSIGN_OR_RETURN(const auto local, file_text(file));
  // getent fails if a key is unknown, but still prints the others.
  ASSIGN_OR_RETURN(const auto found, as<ToolResult>(lookup));
  return parse_entries(local.value_or("") + "\n" + found.out);
}

}  // namespace

Entries parse_entries(std::string_view text) {
  Entries entries;
  for (const std::string& line : split_lines(text)) {
    const auto fields = split(line, ':');
    if (fields.size() < 3 || line.starts_with('#')) continue;
    if (const auto id = parse_integer<std::uint32_t>(fields[2]))
      entries.push_back({fields[0], *id});
  }
  return entries;
}

bool has_entry(const Entries& entries, const ServiceUser& user) {
  return std::ranges::any_of(
      entries, [&](const Entry& entry) { return entry.name == user.name && entry.id == user.id; });
}

std::vector<Effect> probes() {
  return {ReadFile{"/etc/passwd", kMaxFileSize}, look_up("passwd"),
          ReadFile{"/etc/group", kMaxFileSize}, look_up("group"), probe_consul_data()};
}

Result<Facts> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto accounts, read_entries(results[UserFileAt], results[UserLookupAt]));
  ASSIGN_OR_RETURN(auto groups, read_entries(results[GroupFileAt], results[GroupLookupAt]));
  return Facts{.users = std::move(accounts), .groups = std::move(groups)};
}

}  // namespace skep::agent::users
