#include "coordinator/import/live/start.h"

#include <utility>

#include "coordinator/import/live/copy.h"
#include "coordinator/import/live/sequences.h"
#include "coordinator/import/loader.h"

namespace skep::coordinator::live_import {
namespace {

struct Start {
  const Members& members;
  const StartRequest& request;
  SqlSession& session;  // On the source.
  Record record = request.previous.value_or(Record{});
  ServerFacts source{};
  ServerFacts cluster{};

  const Member& writer() const { return members.front(); }

  Result<void> refuse_if_any(const Obstacles& obstacles) const {
    if (obstacles.empty()) return {};
    return incompatible(request.source.address(), obstacles);
  }

  Result<void> read_both_sides() {
    ASSIGN_OR_RETURN(const auto member,
                     writer().connect_as({kDescribeTables, "BINLOG MONITOR ON *.*"}));
    ASSIGN_OR_RETURN(auto ours, read_settings(*member));
    ASSIGN_OR_RETURN(auto theirs, read_settings(session));
    cluster = std::move(ours);
    source = std::move(theirs);
    RETURN_IF_ERROR(refuse_if_any(check_access(source, cluster)));
    RETURN_IF_ERROR(read_contents(*member, cluster));
    return read_contents(session, source);
  }

  Result<void> check() {
    RETURN_IF_ERROR(read_both_sides());
    Obstacles obstacles = check_replication(source, cluster);
    for (const Member& member : members) {
      const auto connections = read_connections(member);
      if (!connections && !record.copied) return not_serving(member, connections.error());
      if (!connections || !connections->to_others) continue;
      obstacles.push_back({member.name.value + " is already a replica of another server",
                           "Remove that connection with STOP SLAVE and RESET SLAVE ALL."});
    }
    if (record.copied) return refuse_if_any(obstacles);
    // The tables of an interrupted copy are replaced, which also frees their space.
    for (const std::string& name : record.databases) cluster.occupied.erase(name);
    for (Obstacle& obstacle :
         check_contents(source, cluster, request.previous ? FreeSpace{} : request.free_space))
      obstacles.push_back(std::move(obstacle));
    return refuse_if_any(obstacles);
  }

  Result<Definitions> convert_definitions() const {
    ASSIGN_OR_RETURN(auto target, read_import_target(writer().in_container));
    target.declared_users = request.declared_users;
    ASSIGN_OR_RETURN(auto definitions,
                     read_definitions(writer(), request.source, source, std::move(target)));
    Obstacles obstacles;
    for (const std::string& text : definitions.scan.findings.refusals) {
      // The line number refers to a dump that the operator never sees.
      obstacles.push_back({text.starts_with("line ") ? text.substr(text.find(": ") + 2) : text,
                           "Change or drop these objects on the source."});
    }
    RETURN_IF_ERROR(refuse_if_any(obstacles));
    return definitions;
  }

  Result<void> choose_databases() {
    record.unrelated.clear();
    for (const auto& [name, collation] : source.databases) record.databases.insert(name);
    for (const auto& [name, collation] : cluster.databases) {
      if (!record.databases.contains(name)) record.unrelated.insert(name);
    }
    // This must not fail only after the copy.
    ASSIGN_OR_RETURN(const auto sequences, list_sequences(session));
    RETURN_IF_ERROR(make_import_spec(record, source.is_encrypted(), sequences));
    return {};
  }

  Result<void> copy(const OnProgress& on_progress) {
    RETURN_IF_ERROR(choose_databases());
    ASSIGN_OR_RETURN(const auto ddl_marker, read_ddl_marker(session));
    ASSIGN_OR_RETURN(const auto definitions, convert_definitions());
    ASSIGN_OR_RETURN(const auto snapshot, start_snapshot(session, ddl_marker));
    RETURN_IF_ERROR(request.on_checked(source, &definitions.scan.findings));
    if (request.dry_run) return {};
    RETURN_IF_ERROR(write_record(writer(), record));
    RETURN_IF_ERROR(copy_snapshot(session, snapshot, definitions, writer(), on_progress));
    ASSIGN_OR_RETURN(record.rights, read_rights(members));
    return prepare_following(members, snapshot.position, record);
  }

  Result<void> copy_unless_done(const OnProgress& on_progress) {
    if (record.copied) return request.on_checked(source, nullptr);
    if (request.dry_run) return copy(on_progress);
    return request.as_operation("Copy " + request.source.address(),
                                [this](const OnProgress& report) { return copy(report); });
  }
};

}  // namespace

Result<std::optional<ImportView>> start_import(const Members& members, const StartRequest& request,
                                               const Agents& agents,
                                               const OnProgress& on_progress) {
  RETURN_IF_ERROR(on_progress("Checking " + request.source.address()));
  ASSIGN_OR_RETURN(const auto session, members.front().connect_to(request.source));
  Start start{members, request, *session};
  start.record.source = request.source;
  RETURN_IF_ERROR(start.check());
  RETURN_IF_ERROR(start.copy_unless_done(on_progress));
  if (request.dry_run) return std::optional<ImportView>();

  RETURN_IF_ERROR(start_following(members, start.record, agents));
  ASSIGN_OR_RETURN(const auto position, read_binlog_position(*session));
  ASSIGN_OR_RETURN(auto view, catch_up(agents, position, on_progress));
  return std::optional(std::move(view));
}

}  // namespace skep::coordinator::live_import
