#include "coordinator/import/live/cutover.h"

#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/live/sequences.h"
#include "coordinator/import/live/server_facts.h"
#include "coordinator/remote/scheduler.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator::live_import {
namespace {

/// Notices a busy source before the operator has waited for the checksums.
constexpr const char* kWatchForWrites = "DO SLEEP(2);\n";

Result<void> check_unchanged(SqlSession& source, const GtidPosition& expected) {
  ASSIGN_OR_RETURN(const auto position, read_binlog_position(source));
  if (position == expected) return {};
  return refusal(Reason::ImportSourceBusy,
                 "the source is still being written, so the cluster keeps following it",
                 {"Writes after the cutover would be lost.",
                  {"its position moved from " + expected.text() + " to " + position.text()},
                  {"Stop the applications, and run this on the source:",
                   "SET GLOBAL read_only = ON, GLOBAL event_scheduler = OFF;",
                   "Accounts with ALL PRIVILEGES on *.* can still write, so disconnect them. Then:",
                   "skep import cutover"}});
}

/// Replication has turned all events off. Those that the source has disabled must stay so.
Result<void> copy_disabled_events(SqlSession& source, const Member& member) {
  ASSIGN_OR_RETURN(const auto rows,
                   source.query(std::string("SELECT ") + protocol::kEventKey +
                                " FROM mysql.event AS e WHERE status = 'DISABLED'"));
  std::vector<std::string> keys;
  for (const SqlRow& row : rows) keys.push_back(join(row, ""));
  return release_events(member.in_container, keys, false);
}

}  // namespace

Result<FinalState> verify_final_state(const Members& members, Record& record, const Agents& agents,
                                      const OnProgress& on_progress) {
  for (const Member& member : members) {
    if (const auto serving = read_connections(member); !serving)
      return not_serving(member, serving.error());
  }
  // Resuming would take the operator's word that the position is right.
  ASSIGN_OR_RETURN(const auto view, agents.observe());
  if (view && view->status.state == protocol::ImportState::PositionUnknown) return *view->problem;
  RETURN_IF_ERROR(
      on_progress("Checking that " + record.source.address() + " is no longer written"));
  ASSIGN_OR_RETURN(const auto session, members.front().connect_to(record.source));
  SqlSession& source = *session;
  ASSIGN_OR_RETURN(const auto position, read_binlog_position(source));
  RETURN_IF_ERROR(source.send(kWatchForWrites));
  RETURN_IF_ERROR(start_following(members, record, agents));
  RETURN_IF_ERROR(check_unchanged(source, position));
  RETURN_IF_ERROR(catch_up(agents, position, on_progress));

  RETURN_IF_ERROR(copy_sequences(source, members.front()));
  RETURN_IF_ERROR(copy_disabled_events(source, members.front()));
  const auto compared = compare_with_source(members, record, on_progress);
  // A firewall may have dropped the idle connection during a long comparison.
  ASSIGN_OR_RETURN(const auto fresh, members.front().connect_to(record.source));
  ASSIGN_OR_RETURN(const auto facts, read_settings(*fresh));
  // This comes first, because a late write also explains a difference.
  RETURN_IF_ERROR(check_unchanged(*fresh, position));
  if (!compared) return compared.error();
  ASSIGN_OR_RETURN(const auto rights, record.rights.empty() ? Rights() : read_rights(members));
  return FinalState{position, *compared, facts["read_only"] != "OFF",
                    accounts_with_new_rights(record.rights, rights)};
}

}  // namespace skep::coordinator::live_import
