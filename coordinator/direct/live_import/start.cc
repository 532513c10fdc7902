#include "coordinator/direct/live_import/start.h"

#include <utility>

#include "coordinator/direct/import/loader.h"
#include "coordinator/direct/live_import/copy.h"
#include "coordinator/direct/live_import/follow.h"

namespace skep::coordinator::live_import {
namespace {

struct Start {
  const Members& members;
  const StartRequest& request;
  const OnProgress& on_progress;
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
    ASSIGN_OR_RETURN(
        const auto member,
        writer().connect_as({kDescribeTables, "SELECT ON mysql.event", "BINLOG MONITOR ON *.*"}));
    ASSIGN_OR_RETURN(auto ours, read_settings(*member));
    ASSIGN_OR_RETURN(auto theirs, read_settings(session));
    cluster = std::move(ours);
    source = std::move(theirs);
    RETURN_IF_ERROR(refuse_if_any(check_access(source, cluster)));
    RETURN_IF_ERROR(read_contents(*member, cluster));
    return read_contents(session, source);
  }

  Result<void> check() {
    ASSIGN_OR_RETURN(const auto replicas, read_replicas(members));
    RETURN_IF_ERROR(read_both_sides());
    Obstacles obstacles = check_replication(source, cluster);
    for (const Replica& replica : replicas) {
      if (!replica.has_other_source) continue;
      obstacles.push_back({replica.node.value + " is already a replica of another server",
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

  Result<void> record_databases() {
    record.unrelated.clear();
    for (const auto& [name, collation] : source.databases) record.databases.insert(name);
    for (const auto& [name, collation] : cluster.databases) {
      if (!record.databases.contains(name)) record.unrelated.insert(name);
    }
    return write_record(writer(), record);
  }

  Result<void> copy() {
    ASSIGN_OR_RETURN(const auto ddl_marker, read_ddl_marker(session));
    ASSIGN_OR_RETURN(const auto definitions, convert_definitions());
    ASSIGN_OR_RETURN(const auto snapshot, start_snapshot(session, ddl_marker));
    auto done = request.on_checked(source, &definitions.scan.findings);
    if (request.dry_run) return done;
    if (done) done = record_databases();
    if (done) done = copy_snapshot(session, snapshot, definitions, writer(), on_progress);
    if (done) done = set_position(members, snapshot.position);
    if (!done) return done;
    ASSIGN_OR_RETURN(record.rights, read_rights(members));
    return {};
  }

  Result<std::optional<Replica>> run() {
    record.source = request.source;
    auto done = check();
    if (done) done = record.copied ? request.on_checked(source, nullptr) : copy();
    if (!done) return std::move(done).error();
    if (request.dry_run) return std::optional<Replica>();

    record.copied = true;
    RETURN_IF_ERROR(write_record(writer(), record));
    ASSIGN_OR_RETURN(const auto follower, start_following(members, record));
    ASSIGN_OR_RETURN(const auto position, read_binlog_position(session));
    ASSIGN_OR_RETURN(auto replica, catch_up(follower, record.source, position, on_progress));
    return std::optional(std::move(replica));
  }
};

}  // namespace

Result<std::optional<Replica>> start_import(const Members& members, const StartRequest& request,
                                            const OnProgress& on_progress) {
  on_progress("Checking " + request.source.address());
  ASSIGN_OR_RETURN(const auto session, members.front().connect_to(request.source));
  return Start{members, request, on_progress, *session}.run();
}

}  // namespace skep::coordinator::live_import
