#include "coordinator/cli/commands/verify_data/comparison.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator::verify_data {
namespace {

/// A condition's message names this many tables.
constexpr std::size_t kMaxNamedTables = 5;

/// Returns whether nothing that a snapshot does not cover has changed between the two readings.
bool is_stable(const Reading& a, const Reading& b) {
  if (!a.table || !b.table) return !a.table && !b.table;
  return a.table->altered_at == b.table->altered_at && a.table->columns == b.table->columns &&
         (a.table->engine == "InnoDB" || has_same_content(a, b));
}

/// Groups the members by one table.
DataGroups group_members(const Readings& readings) {
  DataGroups groups;
  for (const Reading& reading : readings) {
    const auto agrees = [&](const Reading& other) { return has_same_content(reading, other); };
    const bool majority = 2 * std::ranges::count_if(readings, agrees) > std::ssize(readings);
    const auto first = std::ranges::find_if(readings, agrees) - readings.begin();
    groups[reading.node] = majority ? 0 : static_cast<std::uint64_t>(first) + 1;
  }
  return groups;
}

std::string describe_difference(const Readings& readings) {
  std::vector<std::string> odd;
  for (const NodeId& node : odd_members(group_members(readings)))
    odd.push_back(configured_name(node).value);
  std::vector<std::string> counts;
  std::string note;
  for (const Reading& reading : readings) {
    const auto& table = reading.table;
    counts.push_back(configured_name(reading.node).value + ": " +
                     (table ? plural(reading.rows, "row") : "no such table"));
    if (!table) continue;
    if (table->engine != "InnoDB") note = "; its engine is " + table->engine;
    if (readings[0].table && table->columns != readings[0].table->columns)
      note = "; the columns differ";
  }
  return fmt::format("differs {} ({}){}",
                     odd.size() == readings.size() ? "with no majority" : "on " + join(odd, ", "),
                     join(counts, ", "), note);
}

}  // namespace

bool has_same_content(const Reading& a, const Reading& b) {
  if (!a.table || !b.table) return !a.table && !b.table;
  return a.table->columns == b.table->columns && a.rows == b.rows && a.checksum == b.checksum;
}

TableVerdict compare(const Readings& current, const Readings& previous) {
  if (odd_members(group_members(current)).empty()) return TableVerdict::Equal;
  const bool confirmed = std::ranges::equal(current, previous, is_stable) &&
                         group_members(current) == group_members(previous);
  return confirmed ? TableVerdict::Different : TableVerdict::Inconclusive;
}

DataReport make_report(const Comparison& comparison) {
  using Profile = std::vector<std::uint64_t>;  // A member's group for each table that differs.
  std::map<NodeId, Profile> profiles;
  std::vector<std::string> names;
  std::size_t count = 0;
  for (const auto& [name, result] : comparison.tables) {
    if (result.verdict != TableVerdict::Different) continue;
    if (++count <= kMaxNamedTables) names.push_back(sanitize(to_string(name)));
    for (const auto& [node, group] : group_members(result.readings))
      profiles[node].push_back(group);
  }
  DataReport report{.tables = join(names, ", ")};
  if (count > names.size()) report.tables += fmt::format(" and {} more", count - names.size());
  std::map<Profile, std::uint64_t> numbers{{Profile(count, 0), 0}};
  for (const auto& [node, profile] : profiles)
    report.groups[node] = numbers.try_emplace(profile, numbers.size()).first->second;
  return report;
}

std::vector<VerifyCheck> describe(const Comparison& comparison) {
  std::vector<VerifyCheck> checks;
  std::size_t equal = 0;
  std::uint64_t rows = 0;
  for (const auto& [name, result] : comparison.tables) {
    if (result.verdict == TableVerdict::Equal) {
      ++equal;
      rows += result.readings.front().rows;
    } else if (result.verdict == TableVerdict::Different) {
      checks.push_back({"Data", to_string(name) + " " + describe_difference(result.readings)});
    } else {
      checks.push_back({"Data", to_string(name) + " is inconclusive, so try again later: " +
                                    (result.error.empty() ? "it keeps changing" : result.error)});
    }
  }
  checks.push_back({"Data",
                    fmt::format("equal checksums for {} with {} (snapshot at seqno {})",
                                plural(equal, "table"), plural(rows, "row"), comparison.seqno),
                    true});
  return checks;
}

}  // namespace skep::coordinator::verify_data
