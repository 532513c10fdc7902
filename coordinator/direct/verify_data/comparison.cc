#include "coordinator/direct/verify_data/comparison.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator::verify_data {
namespace {

/// A message names this many tables.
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

/// Returns "a, b, c, d, e and 2 more".
std::string name_some_tables(std::vector<std::string> names) {
  if (names.size() <= kMaxNamedTables) return join(names, ", ");
  const std::size_t more = names.size() - kMaxNamedTables;
  names.resize(kMaxNamedTables);
  return fmt::format("{} and {} more", join(names, ", "), more);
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
  if (std::ranges::none_of(current,
                           [](const Reading& reading) { return reading.table.has_value(); }))
    return TableVerdict::Dropped;
  if (odd_members(group_members(current)).empty()) return TableVerdict::Equal;
  const bool confirmed = std::ranges::equal(current, previous, is_stable) &&
                         group_members(current) == group_members(previous);
  return confirmed ? TableVerdict::Different : TableVerdict::Inconclusive;
}

DataReport make_report(const Comparison& comparison) {
  using Profile = std::vector<std::uint64_t>;  // A member's group for each table that differs.
  std::map<NodeId, Profile> profiles;
  std::vector<std::string> names;
  for (const auto& [name, result] : comparison.tables) {
    if (result.verdict != TableVerdict::Different) continue;
    names.push_back(sanitize(to_string(name)));
    for (const auto& [node, group] : group_members(result.readings))
      profiles[node].push_back(group);
  }
  DataReport report{.tables = name_some_tables(names)};
  std::map<Profile, std::uint64_t> numbers{{Profile(names.size(), 0), 0}};
  for (const auto& [node, profile] : profiles)
    report.groups[node] = numbers.try_emplace(profile, numbers.size()).first->second;
  return report;
}

std::vector<VerifyCheck> describe(const Comparison& comparison) {
  std::vector<VerifyCheck> checks;
  std::vector<std::string> dropped;
  std::size_t equal = 0;
  std::uint64_t rows = 0;
  for (const auto& [name, result] : comparison.tables) {
    if (result.verdict == TableVerdict::Equal) {
      ++equal;
      rows += result.readings.front().rows;
    } else if (result.verdict == TableVerdict::Different) {
      checks.push_back({"Data", to_string(name) + " " + describe_difference(result.readings)});
    } else if (result.verdict == TableVerdict::Dropped) {
      dropped.push_back(to_string(name));
    } else if (result.verdict == TableVerdict::ReplacedByView) {
      checks.push_back({"Data", to_string(name) + " was not compared: it was replaced by a view"});
    } else {
      checks.push_back({"Data", to_string(name) + " is inconclusive, so try again later: " +
                                    (result.error.empty() ? "it keeps changing" : result.error)});
    }
  }
  if (!dropped.empty()) {
    checks.push_back({.area = "Data",
                      .message = "dropped or renamed meanwhile: " + name_some_tables(dropped),
                      .passed = true,
                      .skipped = true});
  }
  checks.push_back({"Data",
                    fmt::format("equal checksums for {} with {} (snapshot at seqno {})",
                                plural(equal, "table"), plural(rows, "row"), comparison.seqno),
                    true});
  return checks;
}

}  // namespace skep::coordinator::verify_data
