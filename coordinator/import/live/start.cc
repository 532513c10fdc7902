#include "coordinator/import/live/start.h"

#include <utility>

#include "coordinator/import/live/copy.h"
#include "coordinator/import/live/inspection.h"
#include "coordinator/import/live/seed.h"
#include "coordinator/import/live/sequences.h"
#include "protocol/mariadb/open_accounts.h"

namespace skep::coordinator::live_import {
namespace {

struct Start {
  Destination destination;
  const StartRequest& request;
  BothSides sides;
  Record record = request.previous.value_or(Record{});
  Obstacles obstacles{};  // To following the source.

  const Member& writer() const { return destination.members.front(); }

  Result<void> choose_databases(const std::map<std::string, std::string>& copied) {
    record.unrelated.clear();
    for (const auto& [name, collation] : sides.source.databases) record.databases.insert(name);
    for (const auto& [name, collation] : copied) record.databases.insert(name);
    for (const auto& [name, collation] : sides.cluster.databases) {
      if (!record.databases.contains(name)) record.unrelated.insert(name);
    }
    // This must not fail only after the copy.
    ASSIGN_OR_RETURN(const auto session, writer().connect_to(request.source));
    ASSIGN_OR_RETURN(const auto sequences, list_sequences(*session));
    RETURN_IF_ERROR(make_import_spec(record, sides.source.is_encrypted(), sequences));
    return {};
  }

  Result<void> finish_copy(const SourcePosition& position, const Definitions& definitions) {
    RETURN_IF_ERROR(writer().execute(protocol::create_placeholders_sql(
        definitions.scan.findings.protected_accounts, definitions.target.accounts)));
    ASSIGN_OR_RETURN(record.rights, read_rights(destination.members));
    return prepare_following(destination.members, position, record);
  }

  Result<void> copy_rows(const OnProgress& on_progress) {
    RETURN_IF_ERROR(choose_databases({}));
    ASSIGN_OR_RETURN(const auto session, writer().connect_to(request.source));
    ASSIGN_OR_RETURN(const auto ddl_marker, read_ddl_marker(*session));
    const auto catalog = read_catalog(writer(), request.source, sides.source);
    // An obstacle may be the reason.
    if (!catalog) RETURN_IF_ERROR(refuse_if_any(request.source, obstacles));
    RETURN_IF_ERROR(catalog);
    ASSIGN_OR_RETURN(const auto definitions,
                     check_definitions(request.context, destination, request.source, *catalog,
                                       sides.source.is_mysql(), obstacles));
    // MySQL's snapshot holds its writes back, which a dry run must not do.
    if (request.dry_run) return request.on_checked(sides.source, &definitions.scan.findings);
    ASSIGN_OR_RETURN(const auto snapshot, start_snapshot(*session, sides.source, ddl_marker));
    RETURN_IF_ERROR(request.on_checked(sides.source, &definitions.scan.findings));
    RETURN_IF_ERROR(write_record(writer(), record));
    RETURN_IF_ERROR(copy_snapshot(*session, snapshot, definitions, writer(), on_progress));
    return finish_copy(snapshot.position, definitions);
  }

  Result<void> check_and_copy_rows(const OnProgress& on_progress) {
    // The tables of an interrupted copy are replaced, which also frees their space.
    for (const std::string& name : record.databases) sides.cluster.occupied.erase(name);
    append(obstacles, check_contents(sides.source, sides.cluster,
                                     request.previous ? FreeSpace{} : destination.free_space));
    // With an obstacle, this changes nothing. It goes on to list those of the definitions too.
    if (request.dry_run || !obstacles.empty()) return copy_rows(on_progress);
    return request.as_operation("Copy " + request.source.address(),
                                std::bind_front(&Start::copy_rows, this));
  }

  Result<void> complete_seed(const SavedSeed& seed) {
    const auto work = [&](const OnProgress& report) -> Result<void> {
      RETURN_IF_ERROR(report("Creating accounts and stored programs"));
      RETURN_IF_ERROR(choose_databases(seed.catalog.databases));
      ASSIGN_OR_RETURN(const auto position, SourcePosition::parse(seed.position));
      ASSIGN_OR_RETURN(
          const auto definitions,
          check_definitions(request.context, destination, request.source, seed.catalog, false));
      RETURN_IF_ERROR(write_record(writer(), record));
      RETURN_IF_ERROR(load_seed_definitions(writer(), definitions));
      RETURN_IF_ERROR(finish_copy(position, definitions));
      return forget_seed(request.context.state_dir);
    };
    return request.as_operation("Complete the copy of " + request.source.address(), work);
  }

  Result<void> check_and_copy_files(const OnProgress& on_progress) {
    append(obstacles, check_files(sides.source, sides.cluster));
    append(obstacles,
           check_contents(sides.source, sides.cluster, destination.free_space, CopyMethod::Files));
    RETURN_IF_ERROR(refuse_if_any(request.source, obstacles));
    RETURN_IF_ERROR(choose_databases({}));
    ASSIGN_OR_RETURN(const auto seed, switch_to_seed(destination, request, sides, on_progress));
    return request.dry_run ? Result<void>{} : complete_seed(seed);
  }

  Result<void> copy_unless_done(const OnProgress& on_progress) {
    record.source = request.source;
    ASSIGN_OR_RETURN(obstacles, check_can_follow(destination, sides, record));
    ASSIGN_OR_RETURN(const auto seed, read_saved_seed(request.context.state_dir));
    const bool has_seed = seed && seed->source == request.source.address() &&
                          seed->state_uuid == destination.state_uuid;
    if (!record.copied && !has_seed)
      return request.seed ? check_and_copy_files(on_progress) : check_and_copy_rows(on_progress);

    RETURN_IF_ERROR(refuse_if_any(request.source, obstacles));
    RETURN_IF_ERROR(request.on_checked(sides.source, nullptr));
    if (request.dry_run) return {};
    return record.copied ? forget_seed(request.context.state_dir) : complete_seed(*seed);
  }
};

}  // namespace

Result<std::optional<ImportView>> start_import(Destination destination, const StartRequest& request,
                                               const Agents& agents,
                                               const OnProgress& on_progress) {
  RETURN_IF_ERROR(on_progress("Checking " + request.source.address()));
  ASSIGN_OR_RETURN(auto sides, read_both_sides(destination, request.source));
  Start start{std::move(destination), request, std::move(sides)};
  RETURN_IF_ERROR(start.copy_unless_done(on_progress));
  if (request.dry_run) return std::optional<ImportView>();

  RETURN_IF_ERROR(start_following(start.destination.members, start.record, agents, on_progress));
  ASSIGN_OR_RETURN(const auto session, start.writer().connect_to(request.source));
  ASSIGN_OR_RETURN(const auto position, read_binlog_position(*session, start.sides.source));
  ASSIGN_OR_RETURN(auto view, catch_up(agents, position, on_progress));
  return std::optional(std::move(view));
}

}  // namespace skep::coordinator::live_import
