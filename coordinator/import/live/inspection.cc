#include "coordinator/import/live/inspection.h"

#include <utility>

#include "common/processes.h"
#include "common/strings.h"
#include "coordinator/import/live/follow.h"
#include "coordinator/import/loader.h"
#include "coordinator/import/rehearsal.h"

namespace skep::coordinator::live_import {
namespace {

/// A replica loads this part of the client library from the server's own directory.
Result<bool> has_sha2_login(const Member& member, const ServerFacts& cluster) {
  ASSIGN_OR_RETURN(
      auto argv,
      member.in_container({"test", "-e", cluster["plugin_dir"] + "/caching_sha2_password.so"}));
  ASSIGN_OR_RETURN(const auto result, run({.argv = std::move(argv), .inherit_environment = true}));
  return result.status == 0;
}

/// The line number refers to a dump that the operator never sees.
std::string without_line_number(const std::string& text) {
  return text.starts_with("line ") ? text.substr(text.find(": ") + 2) : text;
}

Result<Obstacles> rehearse(const ClusterContext& context, const Destination& destination,
                           const Definitions& definitions) {
  ASSIGN_OR_RETURN(auto rehearsal,
                   Rehearsal::start(context, destination.writer, definitions.target));
  for (const dump::Step& step : definitions.steps) RETURN_IF_ERROR(rehearsal.run(step));
  ASSIGN_OR_RETURN(const auto trial, rehearsal.finish(definitions.scan));
  Obstacles obstacles;
  for (const std::string& failure : trial.failures)
    obstacles.push_back(
        {without_line_number(failure), "Change or drop these objects on the source."});
  if (!obstacles.empty())
    obstacles.front().statements = {trial.suggestions.begin(), trial.suggestions.end()};
  return obstacles;
}

}  // namespace

Result<BothSides> read_both_sides(const Destination& destination, const Source& source) {
  const Member& writer = destination.members.front();
  ASSIGN_OR_RETURN(const auto theirs, writer.connect_to(source));
  ASSIGN_OR_RETURN(const auto ours, writer.connect_as({kDescribeTables, "BINLOG MONITOR ON *.*"}));
  BothSides sides;
  ASSIGN_OR_RETURN(sides.cluster, read_settings(*ours));
  ASSIGN_OR_RETURN(sides.source, read_settings(*theirs));
  RETURN_IF_ERROR(refuse_if_any(source, check_access(sides.source, sides.cluster)));
  RETURN_IF_ERROR(read_contents(*ours, sides.cluster));
  RETURN_IF_ERROR(read_contents(*theirs, sides.source));
  return sides;
}

Result<Obstacles> check_can_follow(const Destination& destination, const BothSides& sides,
                                   const Record& record) {
  Obstacles obstacles = check_replication(sides.source, sides.cluster);
  if (sides.source.is_mysql()) {
    ASSIGN_OR_RETURN(const bool has_login,
                     has_sha2_login(destination.members.front(), sides.cluster));
    append(obstacles, check_mysql(sides.source, sides.cluster, has_login));
  }
  for (const Member& member : destination.members) {
    const auto connections = read_connections(member);
    if (!connections && !record.copied) return not_serving(member, connections.error());
    if (!connections || !connections->to_others) continue;
    obstacles.push_back({member.name.value + " is already a replica of another server",
                         "Remove that connection with STOP SLAVE and RESET SLAVE ALL."});
  }
  return obstacles;
}

Result<Definitions> check_definitions(const ClusterContext& context, const Destination& destination,
                                      const Source& source, const Catalog& catalog, bool is_mysql,
                                      Obstacles obstacles) {
  ASSIGN_OR_RETURN(auto target, read_import_target(destination.members.front().in_container));
  target.declared_users = destination.declared_users;
  ASSIGN_OR_RETURN(auto definitions, convert_catalog(catalog, source.user, std::move(target)));
  for (const std::string& text : definitions.scan.findings.refusals)
    obstacles.push_back({without_line_number(text), "Change or drop these objects on the source."});
  if (is_mysql) {
    ASSIGN_OR_RETURN(auto failures, rehearse(context, destination, definitions));
    append(obstacles, std::move(failures));
  }
  RETURN_IF_ERROR(refuse_if_any(source, obstacles));
  return definitions;
}

}  // namespace skep::coordinator::live_import
