#include "coordinator/import/dump_import.h"

#include <utility>

#include "common/reasons/commands.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/import/rehearsal.h"
#include "coordinator/model/errors.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator {
namespace {

/// Returns why the dump cannot be loaded. Its size is a low estimate of the space that it needs.
std::vector<std::string> import_obstacles(const dump::Findings& findings, const View& view) {
  std::vector<std::string> obstacles = findings.refusals;
  for (const NodeView& node : view.nodes) {
    if (node.arbitrator || !node.health || !node.health->volumes.contains("mysql")) continue;
    const protocol::Volume& volume = node.health->volumes.at("mysql");
    // Tables that are dropped first free an unknown amount.
    const Bytes space = findings.overwritten.empty() ? volume.available() : volume.size;
    if (findings.size > space)
      obstacles.push_back(node.name.value + " lacks space for " + format_bytes(findings.size));
  }
  return obstacles;
}

}  // namespace

Result<dump::Target> read_dump_target(const ClusterContext& context, const InContainer& member,
                                      const std::string& database) {
  ASSIGN_OR_RETURN(auto target, with_fix(read_import_target(member), {"skep status"}));
  target.database = database;
  for (const auto& user : context.config.accounts.spec.users)
    target.declared_users.insert(user.name);

  // The scheduler is off for a moment after the writer has moved.
  if (protocol::wants_event_scheduler(applied_config(context).galera.settings))
    target.runs_events = true;
  return target;
}

Result<dump::Scan> convert_dump(const std::string& path, const dump::Target& target,
                                const ImportProgress& progress, const ImportWork::Run& run) {
  dump::Converter converter(target);
  RETURN_IF_ERROR(
      dump::read_dump(path, target.server, [&](dump::Statement statement, const auto& position) {
        progress(position);
        const auto step = converter.convert(std::move(statement));
        return step && run ? run(*step) : Result<void>{};
      }));
  return std::move(converter).finish();
}

Result<dump::Scan> check_dump(const ClusterContext& context, const View& view,
                              const Machine& machine, const dump::Target& target,
                              const DumpInput& input,
                              const std::function<void(std::uint64_t)>& on_untried) {
  ASSIGN_OR_RETURN(auto rehearsal, Rehearsal::start(context, machine, target));
  auto scan = input.pass([&](const dump::Step& step) { return rehearsal.run(step); });
  if (!scan) return std::move(scan).error().within(input.file);
  ASSIGN_OR_RETURN(const auto trial, rehearsal.finish(*scan));
  std::vector<std::string> obstacles = import_obstacles(scan->findings, view);
  obstacles.insert(obstacles.end(), trial.failures.begin(), trial.failures.end());
  if (trial.untried > 0) on_untried(trial.untried);
  if (obstacles.empty()) return scan;
  return Error{Code::Refused,
               "cannot import " + input.file + "; nothing was changed",
               Reason::DumpNotImportable,
               {.evidence = std::move(obstacles),
                .fix = {trial.suggestions.begin(), trial.suggestions.end()}}};
}

Result<std::vector<std::string>> load_dump(const InContainer& member, const dump::Target& target,
                                           const dump::Scan& scan, const DumpInput& input,
                                           const std::function<Result<void>()>& before_accounts) {
  const auto steps = [&](const ImportWork::Run& run_step) -> Result<void> {
    ASSIGN_OR_RETURN(const auto again, input.pass(run_step));
    if (again.findings.size == scan.findings.size) return {};
    return Error{Code::Unavailable, "the file has changed since it was scanned"};
  };
  auto skipped = load_import(member, target, scan, {steps, before_accounts});
  if (!skipped) {
    Error error = std::move(skipped).error().within(input.file);
    error.explanation.cause =
        "The import stopped. Earlier statements remain applied, but the dump's views and stored "
        "programs may not work.";
    return with_fix(std::move(error), {"Correct the problem, and import again."});
  }
  return skipped;
}

}  // namespace skep::coordinator
