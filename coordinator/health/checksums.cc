#include "coordinator/health/checksums.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/machine_name.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

using protocol::TableChecksum;
using protocol::TableKind;
using protocol::TableName;

constexpr std::uint32_t kMaxTableAttempts = 3;
/// A message names this many tables.
constexpr std::size_t kMaxNamedTables = 5;
/// Limits the size of the ledger's record, and of the view.
constexpr std::size_t kMaxDataProblems = 500;

void add_to(Excerpt& excerpt, std::string text, std::size_t limit) {
  if (excerpt.count++ < limit) excerpt.first.push_back(std::move(text));
}

/// Returns whether nothing that a snapshot does not cover has changed between the two readings.
bool is_stable(const TableChecksum& a, const TableChecksum& b) {
  return a.kind == b.kind && a.altered_at == b.altered_at && a.columns == b.columns &&
         (a.engine == "InnoDB" || has_same_content(a, b));
}

/// Returns a number for each reading. Those of the majority have 0, and equal ones the same number.
std::vector<std::uint64_t> group_readings(const Readings& readings) {
  std::vector<std::uint64_t> groups;
  for (const TableChecksum& reading : readings) {
    const auto agrees = [&](const TableChecksum& other) {
      return has_same_content(reading, other);
    };
    const bool majority = 2 * std::ranges::count_if(readings, agrees) > std::ssize(readings);
    const auto first = std::ranges::find_if(readings, agrees) - readings.begin();
    groups.push_back(majority ? 0 : static_cast<std::uint64_t>(first) + 1);
  }
  return groups;
}

std::string describe_difference(const std::vector<NodeId>& members, const Readings& readings) {
  const std::vector<std::uint64_t> groups = group_readings(readings);
  std::vector<std::string> odd;
  std::vector<std::string> counts;
  std::string note;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const TableChecksum& reading = readings[i];
    const std::string node = configured_name(members[i]).value;
    const bool exists = reading.kind == TableKind::Table;
    if (groups[i] != 0) odd.push_back(node);
    counts.push_back(node + ": " + (exists ? plural(reading.rows, "row") : "no such table"));
    if (!exists) continue;
    if (reading.engine != "InnoDB") note = "; its engine is " + reading.engine;
    if (readings[0].kind == TableKind::Table && reading.columns != readings[0].columns)
      note = "; the columns differ";
  }
  return fmt::format("differs {} ({}){}",
                     odd.size() == readings.size() ? "with no majority" : "on " + join(odd, ", "),
                     join(counts, ", "), note);
}

/// Members stay in one group as long as they agree about every table.
void split_groups(const Readings& readings, DataCheck& check) {
  const std::vector<std::uint64_t> by_table = group_readings(readings);
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> numbers{{{0, 0}, 0}};
  for (std::size_t i = 0; i < check.members.size(); ++i) {
    std::uint64_t& group = check.groups[check.members[i]];
    group = numbers.try_emplace({group, by_table[i]}, numbers.size()).first->second;
  }
}

void add_readings(UndecidedTable table, Readings readings, DataCheck& check) {
  // The name is an application's, and reaches alerts and logs.
  std::string name = to_string(table.name);
  std::ranges::replace_if(
      name, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  switch (judge_table(readings, table.previous)) {
    case TableVerdict::Equal:
      ++check.equal_tables;
      check.equal_rows += readings.front().rows;
      return;
    case TableVerdict::Different:
      add_to(check.differing, name, kMaxNamedTables);
      split_groups(readings, check);
      return add_problem(name + " " + describe_difference(check.members, readings), check);
    case TableVerdict::Dropped:
      return add_to(check.dropped, name, kMaxNamedTables);
    case TableVerdict::ReplacedByView:
      return add_problem(name + " was not compared: it was replaced by a view", check);
    case TableVerdict::Inconclusive:
      break;
  }
  std::string cause = "it keeps changing";
  const auto failed = std::ranges::find(readings, TableKind::Unreadable, &TableChecksum::kind);
  if (failed == readings.end()) {
    table.previous = std::move(readings);
  } else {
    const auto member = static_cast<std::size_t>(failed - readings.begin());
    cause = check.members[member].value + ": " + failed->error;
  }
  if (++table.attempts < kMaxTableAttempts) return check.undecided.push_back(std::move(table));
  add_problem(name + " is inconclusive, so try again later: " + cause, check);
}

/// Returns the last table that all members have reached, or nullopt if they have read all.
std::optional<TableName> common_end(const std::vector<protocol::ChecksumResult>& page) {
  std::optional<TableName> end;
  for (const protocol::ChecksumResult& result : page) {
    if (result.more && (!end || result.tables.back().name < *end)) end = result.tables.back().name;
  }
  return end;
}

}  // namespace

TableVerdict judge_table(const Readings& current, const Readings& previous) {
  const auto count = [&](TableKind kind) {
    return std::ranges::count(current, kind, &TableChecksum::kind);
  };
  if (count(TableKind::Unreadable) > 0) return TableVerdict::Inconclusive;
  if (count(TableKind::Table) == 0)
    return count(TableKind::View) > 0 ? TableVerdict::ReplacedByView : TableVerdict::Dropped;
  const std::vector<std::uint64_t> groups = group_readings(current);
  if (std::ranges::max(groups) == 0) return TableVerdict::Equal;
  const bool confirmed =
      std::ranges::equal(current, previous, is_stable) && groups == group_readings(previous);
  return confirmed ? TableVerdict::Different : TableVerdict::Inconclusive;
}

void add_page(const std::vector<protocol::ChecksumResult>& page, DataCheck& check) {
  const std::optional<TableName> end = common_end(page);
  std::map<TableName, Readings> tables;
  for (std::size_t i = 0; i < page.size(); ++i) {
    for (const TableChecksum& reading : page[i].tables) {
      if (end && reading.name > *end) continue;
      tables.try_emplace(reading.name, page.size()).first->second[i] = reading;
    }
  }
  if (check.seqno < 0) check.seqno = page.front().seqno;
  if (check.task->checksums->tables.empty()) {
    for (const auto& [name, readings] : tables) check.undecided.push_back({name});
    check.tables_listed += tables.size();
    check.listed_all = !end;
    if (end) check.last_listed = *end;
  }
  for (UndecidedTable& table : std::exchange(check.undecided, {})) {
    if (const auto read = tables.find(table.name); read != tables.end()) {
      add_readings(std::move(table), std::move(read->second), check);
    } else {
      check.undecided.push_back(std::move(table));
    }
  }
}

void add_problem(std::string message, DataCheck& check) {
  add_to(check.problems, std::move(message), kMaxDataProblems);
}

}  // namespace skep::coordinator
