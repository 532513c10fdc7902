#include "agent/backup/archive/events.h"
#include "agent/backup/archive/read_back.h"
#include "agent/backup/archive/resolve.h"
#include "agent/backup/catalog/listing.h"
#include "agent/backup/commands/commands.h"
#include "agent/backup/commands/watchdog.h"
#include "agent/backup/repository/restic_repository.h"
#include "agent/backup/repository/state_spool.h"
#include "agent/backup/service/job_spool.h"
#include "agent/backup/service/json_file.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

Result<void> with_repository(const Invocation& invocation,
                             const std::function<Result<void>(Repository&)>& use) {
  Watchdog watchdog({.on_stall = std::bind_front(exit_as_stalled, "reading the repository")});
  ASSIGN_OR_RETURN(const auto repository,
                   open_repository(invocation.settings, {}, ResticCache::Shared,
                                   [&] { watchdog.note_progress(); }));
  return use(*repository);
}

Result<void> with_catalog(const Invocation& invocation,
                          const std::function<Result<void>(Repository&, const Catalog&)>& use) {
  return with_repository(invocation, [&](Repository& repository) {
    const auto catalog = repository.catalog();
    return catalog ? use(repository, *catalog) : catalog.error();
  });
}

/// Has the service confirm and record the damage that a command may have met on the way to
/// `target`. A command only reads, and may be running on the operator's computer.
Error report_damage(const protocol::BackupSettings& settings, const protocol::RestoreTarget& target,
                    Error error) {
  if (!may_be_damage(error) || settings.paths.spool.empty()) return error;
  const auto now = SystemClock().now().utc.time_since_epoch().count();
  (void)JobSpool(settings.paths)
      .submit({.id = "damage-" + std::to_string(now),
               .kind = protocol::BackupJobKind::Read,
               .target = target,
               .after_damage = true});
  return error;
}

}  // namespace

Result<void> list_command(const Invocation& invocation) {
  return with_catalog(invocation, [](Repository& /*repository*/, const Catalog& catalog) {
    return print_json(encode_json(list_backups(catalog)));
  });
}

Result<void> resolve_command(const Invocation& invocation) {
  ASSIGN_OR_RETURN(const auto target, decode_json_text<protocol::RestoreTarget>(invocation.input));
  return with_catalog(invocation, [&](Repository& repository, const Catalog& catalog) {
    const auto plan = resolve_target(repository, catalog, target);
    return plan ? print_json(encode_json(describe_plan(catalog, *plan)))
                : report_damage(invocation.settings, target, plan.error());
  });
}

Result<void> events_command(const Invocation& invocation) {
  ASSIGN_OR_RETURN(const auto query, decode_json_text<protocol::EventQuery>(invocation.input));
  return with_catalog(invocation, [&](Repository& repository, const Catalog& catalog) {
    const auto events = find_events(repository, catalog, query);
    return events ? print_json(encode_json(*events))
                  : report_damage(invocation.settings, {}, events.error());
  });
}

Result<void> put_state_command(const Invocation& invocation) {
  ASSIGN_OR_RETURN(const auto state, decode_json_text<protocol::SealedState>(invocation.input));
  const auto spooled = spool_state(invocation.settings.paths.spool, state);
  return spooled ? print_json(Json::object()) : spooled;
}

Result<void> get_state_command(const Invocation& invocation) {
  const std::string& argument = invocation.argument;
  const auto skip = parse_integer<std::uint64_t>(text_between(argument, ":", "\n")).value_or(0);
  return with_repository(invocation, [&](Repository& repository) {
    const auto state = fetch_state(repository, argument.substr(0, argument.find(':')), skip);
    return state ? print_json(encode_json(*state)) : state.error();
  });
}

}  // namespace skep::backup
