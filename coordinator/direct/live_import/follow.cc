#include "coordinator/direct/live_import/follow.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/direct/live_import/sequences.h"
#include "coordinator/direct/live_import/server_facts.h"

namespace skep::coordinator::live_import {
namespace {

std::string set_position_sql(const GtidPosition& position) {
  return "SET GLOBAL gtid_slave_pos = " + quote_string(position.text()) + ";\n";
}

Result<Replica> read_replica(const Member& member) {
  ASSIGN_OR_RETURN(const auto rows, member.query(kReplicaQuery));
  return parse_replica(member.name, rows);
}

}  // namespace

Error not_serving(const Member& member, const Error& cause) {
  const std::string node = configured_name(member.name).value;
  return refusal(Reason::ImportNeedsAllMembers, node + " is not serving",
                 {"Every member takes part in starting, resuming or ending an import.",
                  {cause.message},
                  {"Repair or replace it, and repeat the command.", "skep why " + node}});
}

Result<std::vector<Replica>> read_replicas(const Members& members) {
  std::vector<Replica> replicas;
  for (const Member& member : members) {
    auto replica = read_replica(member);
    if (!replica) return not_serving(member, replica.error());
    replicas.push_back(std::move(*replica));
  }
  return replicas;
}

Replica find_follower(const Members& members) {
  for (const Member& member : members) {
    if (auto replica = read_replica(member); replica && replica->configured) return *replica;
  }
  return {};
}

Result<void> set_position(const Members& members, const GtidPosition& position) {
  for (const Member& member : members) {
    RETURN_IF_ERROR(member.execute(set_position_sql(position)));
  }
  return {};
}

Result<void> stop_following(const Members& members) {
  ASSIGN_OR_RETURN(const auto replicas, read_replicas(members));
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!replicas[i].configured) continue;
    RETURN_IF_ERROR(members[i].execute(std::string(kStopReplica) + kRemoveReplica, kLongTimeout));
  }
  return {};
}

Result<Member> start_following(const Members& members, const Record& record) {
  ASSIGN_OR_RETURN(const auto replicas, read_replicas(members));
  const auto found = std::ranges::find_if(replicas, &Replica::configured);
  const Member& follower =
      members[found == replicas.end() ? 0 : static_cast<std::size_t>(found - replicas.begin())];

  ASSIGN_OR_RETURN(const auto session, follower.connect_to(record.source));
  ASSIGN_OR_RETURN(const auto facts, read_settings(*session));
  ASSIGN_OR_RETURN(const auto sequences, list_sequences(*session));
  if (found != replicas.end()) {
    RETURN_IF_ERROR(follower.execute(kStopReplica, kLongTimeout));
  }
  ASSIGN_OR_RETURN(const auto replica, read_replica(follower));
  const Secret start =
      start_replica_sql(record, sequences, facts.is_encrypted(), replica.skip_counter);
  RETURN_IF_ERROR(follower.execute(set_position_sql(replica.applied) + start.reveal()));
  return follower;
}

Result<GtidPosition> read_binlog_position(SqlSession& source) {
  ASSIGN_OR_RETURN(const auto gtids, source.query_value("SELECT @@gtid_binlog_pos"));
  return GtidPosition::parse(gtids);
}

Result<Replica> catch_up(const Member& follower, const Source& source, const GtidPosition& target,
                         const OnProgress& on_progress) {
  ASSIGN_OR_RETURN(const auto session, follower.connect());
  // There is no time limit, because the operator watches the progress.
  while (true) {
    ASSIGN_OR_RETURN(const auto rows,
                     session->query(std::string("DO SLEEP(0.25); ") + kReplicaQuery));
    ASSIGN_OR_RETURN(auto replica, parse_replica(follower.name, rows));
    RETURN_IF_ERROR(check_following(replica, source));
    if (!replica.lag_seconds) continue;  // It is still connecting.
    const std::uint64_t left = replica.applied.distance_to(target);
    if (left == 0) return replica;
    on_progress(fmt::format("Catching up: lag {} s, {} to go", *replica.lag_seconds,
                            plural(left, "transaction")));
  }
}

}  // namespace skep::coordinator::live_import
