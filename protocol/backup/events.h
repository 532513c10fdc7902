// The input and output of `skep-backup events`, which searches the archived binlogs.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "protocol/backup/target.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

struct EventQuery {
  std::string match{};         // Part of a statement or table name. Case and backticks are ignored.
  std::optional<Utc> since{};  // Both are inclusive.
  std::optional<Utc> until{};
  std::uint32_t limit = 50;  // Only the newest matches are returned, and never more than 1,000.
  bool operator==(const EventQuery&) const = default;
};

/// A transaction that matches. Its texts are shortened and safe to print.
struct ArchivedEvent {
  Utc time{};
  std::string timeline;
  std::string gtid;
  std::string statement;                // Without passwords. Empty if only the rows were logged.
  std::string database;                 // The default database of a DDL statement.
  std::vector<std::string> tables;      // DATABASE.TABLE of the rows that the transaction changed.
  std::optional<RestoreTarget> before;  // Backup and GTID of the point just before, if restorable.
  bool operator==(const ArchivedEvent&) const = default;
};

struct ArchivedEvents {
  std::vector<ArchivedEvent> events;  // Oldest first.
  bool more = false;                  // The search stopped at the limit.
  std::optional<Utc> archived_until;  // The time of the last archived transaction.
  bool has_damage = false;            // Segments that are known to be damaged were not searched.
  bool operator==(const ArchivedEvents&) const = default;
};

template <Is<EventQuery> M, typename F>
void fields(M& m, F&& f) {
  f("match", m.match);
  f("since", m.since);
  f("until", m.until);
  f("limit", m.limit);
}

template <Is<ArchivedEvent> M, typename F>
void fields(M& m, F&& f) {
  f("time", m.time);
  f("timeline", m.timeline);
  f("gtid", m.gtid);
  f("statement", m.statement);
  f("database", m.database);
  f("tables", m.tables);
  f("before", m.before);
}

template <Is<ArchivedEvents> M, typename F>
void fields(M& m, F&& f) {
  f("events", m.events);
  f("more", m.more);
  f("archived_until", m.archived_until);
  f("has_damage", m.has_damage);
}

}  // namespace skep::protocol
