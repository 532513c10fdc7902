#include "coordinator/import/live/snapshots.h"

#include <algorithm>
#include <future>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"
#include "protocol/mariadb/replica_hold.h"

namespace skep::coordinator::live_import {
namespace {

namespace replica_hold = protocol::replica_hold;
using protocol::FilePosition;

constexpr const char* kStartSnapshot =
    "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SAVEPOINT aligned;\n";
/// Together with MySQL's wait for its lock, this fits into replica_hold::kMaxTime.
constexpr Duration kMaxHeldCatchUp{5'000};
constexpr int kMaxAlignmentAttempts = 8;

/// Returns a session on the source, and then one with `grants` on each member.
Result<std::vector<Session>> connect_to_all(const Members& members, const Source& source,
                                            const Grants& grants) {
  auto on_source = std::async(std::launch::async, &Member::connect_to, &members.front(), source);
  auto on_members =
      in_parallel(members, [&](const Member& each) { return each.connect_as(grants); });
  std::vector<Session> sessions(1);
  ASSIGN_OR_RETURN(sessions.front(), on_source.get());
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!on_members[i]) return std::move(on_members[i]).error().within(members[i].name.value);
    sessions.push_back(std::move(*on_members[i]));
  }
  return sessions;
}

/// Opens the sessions, but starts no snapshot. The readers open no view.
Result<Snapshots> connect_readers(const Members& members, const Source& source) {
  ASSIGN_OR_RETURN(auto sessions, connect_to_all(members, source, {"SELECT ON *.*"}));
  Snapshots snapshots;
  for (std::size_t i = 0; i < sessions.size(); ++i)
    snapshots.push_back({i == 0 ? NodeId("source") : members[i - 1].name, std::move(sessions[i])});
  return snapshots;
}

Result<void> start_member_snapshots(const Snapshots& snapshots) {
  for (std::size_t i = 1; i < snapshots.size(); ++i)
    RETURN_IF_ERROR(snapshots[i].reader->send(kStartSnapshot));
  for (std::size_t i = 1; i < snapshots.size(); ++i) {
    auto started = snapshots[i].reader->receive(kLongTimeout);
    if (!started) return std::move(started).error().within(snapshots[i].server.value);
  }
  return {};
}

/// On a member, the session that lists the tables opens views, so it can read no rows.
Result<void> list_tables(const Members& members, const Source& source, const ServerFacts& facts,
                         Snapshots& snapshots) {
  ASSIGN_OR_RETURN(const auto listers, connect_to_all(members, source, {kDescribeTables}));
  for (std::size_t i = 0; i < snapshots.size(); ++i) {
    Snapshot& snapshot = snapshots[i];
    auto rows = listers[i]->query(protocol::list_tables_sql(), kLongTimeout);
    if (!rows) return std::move(rows).error().within(snapshot.server.value);
    snapshot.tables = protocol::parse_tables(*rows);
    if (!facts.is_mysql()) continue;
    for (auto& [name, table] : snapshot.tables) protocol::make_portable(table);
    RETURN_IF_ERROR(snapshot.reader->send("SET character_set_connection = binary;\n"));
  }
  return {};
}

Result<void> check_held_at(SqlSession& holder, const FilePosition& position) {
  using namespace replica_hold::column;
  ASSIGN_OR_RETURN(const auto rows, holder.query("SHOW ALL SLAVES STATUS"));
  for (const SqlRow& row : rows) {
    if (row.size() > kAppliedOffset && row[0] == replica_hold::kConnection &&
        row[kAppliedFile] + ":" + row[kAppliedOffset] == position.text())
      return {};
  }
  return Error{Code::TimedOut, "the follower did not get to the source's position, " +
                                   position.text() + ", within " +
                                   format_duration(kMaxHeldCatchUp)};
}

/// If this fails or the command dies, the watchdog's statement lets the follower continue.
Result<void> start_at_common_position(const Member& follower, const ServerFacts& facts,
                                      const Snapshots& snapshots) {
  ASSIGN_OR_RETURN(const auto holder, follower.connect());
  ASSIGN_OR_RETURN(const auto watchdog, follower.connect());
  RETURN_IF_ERROR(holder->send(as_one_statement(replica_hold::begin())));
  RETURN_IF_ERROR(holder->receive());
  RETURN_IF_ERROR(
      watchdog->send(as_one_statement(replica_hold::resume_after(replica_hold::kMaxTime))));
  RETURN_IF_ERROR(holder->query(replica_hold::pause()));

  ASSIGN_OR_RETURN(const auto position, start_source_snapshot(*snapshots.front().reader, facts));
  RETURN_IF_ERROR(
      holder->send(as_one_statement(replica_hold::apply_until(position, kMaxHeldCatchUp))));
  RETURN_IF_ERROR(check_held_at(*holder, position));
  RETURN_IF_ERROR(start_member_snapshots(snapshots));
  // If it is still there, the members' snapshots have the same transactions as the source's.
  RETURN_IF_ERROR(check_held_at(*holder, position));
  RETURN_IF_ERROR(holder->query(replica_hold::release()));
  RETURN_IF_ERROR(watchdog->receive());
  return {};
}

}  // namespace

Result<Snapshots> open_final_snapshots(const Members& members, const Source& source,
                                       const ServerFacts& facts) {
  ASSIGN_OR_RETURN(auto snapshots, connect_readers(members, source));
  RETURN_IF_ERROR(snapshots.front().reader->query(kStartSnapshot, kLongTimeout));
  RETURN_IF_ERROR(start_member_snapshots(snapshots));
  RETURN_IF_ERROR(list_tables(members, source, facts, snapshots));
  return snapshots;
}

Result<Snapshots> open_aligned_snapshots(const Members& members, const Source& source,
                                         const ServerFacts& facts, const Agents& agents,
                                         const OnProgress& on_progress) {
  std::string failure;
  for (int attempt = 0; attempt < kMaxAlignmentAttempts; ++attempt) {
    ASSIGN_OR_RETURN(auto snapshots, connect_readers(members, source));
    ASSIGN_OR_RETURN(const auto end, read_binlog_position(*snapshots.front().reader, facts));
    ASSIGN_OR_RETURN(const auto view, catch_up(agents, end, on_progress));
    const auto follower = std::ranges::find(members, view.status.follower, &Member::name);
    const auto started = follower == members.end()
                             ? Error{Code::NotFound, "the follower is not one of the members"}
                             : start_at_common_position(*follower, facts, snapshots);
    if (started) {
      RETURN_IF_ERROR(list_tables(members, source, facts, snapshots));
      return snapshots;
    }
    failure = started.error().message;
  }
  return refusal(Reason::ImportSourceBusy, "the source and the cluster had no common position",
                 {"That needs a lag of a few seconds at most.",
                  {std::move(failure)},
                  {"Repeat the command when the source is less busy."}});
}

}  // namespace skep::coordinator::live_import
