// A comparison of the members' rows: how far it has come, and what it has found.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/strings.h"
#include "common/time.h"
#include "coordinator/model/ledger/data_report.h"
#include "protocol/spec/task.h"

namespace skep::coordinator {

/// One table on all members, in the order of DataCheck::members.
using Readings = std::vector<protocol::TableChecksum>;

/// A table that the next snapshot has to read again.
struct UndecidedTable {
  protocol::TableName name{};
  std::uint32_t attempts = 0;
  Readings previous{};  // Of the last attempt that all members completed, if any.
  bool operator==(const UndecidedTable&) const = default;
};

/// Counts texts, and keeps only the first few.
struct Excerpt {
  std::uint64_t count = 0;
  std::vector<std::string> first{};
  bool operator==(const Excerpt&) const = default;
};

/// Returns "a, b, c, d, e and 2 more".
inline std::string to_string(const Excerpt& names) {
  const std::uint64_t more = names.count - names.first.size();
  return join(names.first, ", ") + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

struct DataCheck {
  std::string token{};  // Of the command that asked for it. Empty if the service did.
  std::string state_uuid{};
  std::vector<NodeId> members{};
  bool finished = false;
  Utc changed_at{};  // When the last page was given out or ended.

  std::optional<protocol::TaskSpec> task{};  // The page that the members are reading.
  std::uint32_t failed_pages = 0;            // In a row.
  protocol::TableName last_listed{};
  std::uint64_t tables_listed = 0;
  bool listed_all = false;
  std::vector<UndecidedTable> undecided{};

  std::int64_t seqno = -1;  // Of the first snapshot.
  std::uint64_t equal_tables = 0;
  std::uint64_t equal_rows = 0;
  Excerpt problems{};   // For display: each member or table that was left out, or that differs.
  Excerpt differing{};  // Names of tables.
  Excerpt dropped{};
  DataGroups groups{};  // Empty until a table differs.
  bool operator==(const DataCheck&) const = default;
};

void fields(protocol::Is<UndecidedTable> auto& m, auto&& f) {
  f("name", m.name);
  f("attempts", m.attempts);
  f("previous", m.previous);
}

void fields(protocol::Is<Excerpt> auto& m, auto&& f) {
  f("count", m.count);
  f("first", m.first);
}

void fields(protocol::Is<DataCheck> auto& m, auto&& f) {
  f("token", m.token);
  f("state_uuid", m.state_uuid);
  f("members", m.members);
  f("finished", m.finished);
  f("changed_at_ms", m.changed_at);
  f("task", m.task);
  f("failed_pages", m.failed_pages);
  f("last_listed", m.last_listed);
  f("tables_listed", m.tables_listed);
  f("listed_all", m.listed_all);
  f("undecided", m.undecided);
  f("seqno", m.seqno);
  f("equal_tables", m.equal_tables);
  f("equal_rows", m.equal_rows);
  f("problems", m.problems);
  f("differing", m.differing);
  f("dropped", m.dropped);
  f("groups", m.groups);
}

}  // namespace skep::coordinator
