#include "coordinator/cli/commands/live_import/command.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "coordinator/cli/commands/live_import/login.h"
#include "coordinator/cli/commands/live_import/report.h"
#include "coordinator/cli/progress_line.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/direct/live_import/follow.h"
#include "coordinator/direct/live_import/start.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator::live_import {
namespace {

/// Excludes other import commands for as long as the session lives.
Result<Session> lock_import(const Members& members) {
  const Member& member = *std::ranges::min_element(members, {}, &Member::name);
  auto session = member.connect();
  if (!session) return not_serving(member, session.error());
  const auto holder = (*session)->query_value(
      "SELECT IF(GET_LOCK('skep.import', 3), '', IS_USED_LOCK('skep.import'))");
  if (!holder) return not_serving(member, holder.error());
  if (holder->empty()) return session;
  return refusal(Reason::ImportInProgress, "another `skep import` is running",
                 {.fix = {"Wait for it. If its computer is gone, run:",
                          "skep sql " + member.name.value + " -e \"KILL " + *holder + "\""}});
}

/// Classifies an error of SQL or SSH, which has no reason yet.
Error import_failure(Error error) {
  if (error.reason != Reason::None) return error;
  return {Code::Unavailable,
          std::move(error.message),
          Reason::ImportFailed,
          {.fix = {"Correct the problem and repeat the command, or run `skep import abort`."}}};
}

struct LiveImport {
  const Invocation& invocation;
  const ImportOptions& options;
  const Destination& destination;
  std::optional<Record> record;
  Source source{};  // For --from and --cutover.
  ProgressLine progress{progress_style(invocation)};

  Result<void> check_record() const {
    if (options.abort) return {};
    if (record && record->restored) {
      return refusal(Reason::ImportStopped, "the import cannot continue after a restore",
                     {.fix = {"skep import abort"}});
    }
    if (options.cutover && (!record || !record->copied)) {
      return refusal(Reason::ImportNotStarted, "no server has been copied completely",
                     {.fix = {"skep import --from " + (record ? record->source.url() : "URL")}});
    }
    return {};
  }

  Result<void> find_source() {
    if (options.status || options.abort) return {};
    ASSIGN_OR_RETURN(auto named, options.cutover ? record->source : parse_source_url(options.from));
    if (record && record->source.address() != named.address()) {
      return refusal(Reason::ImportInProgress,
                     "the cluster is already importing " + record->source.address(),
                     {.fix = {"skep import cutover", "skep import abort"}});
    }
    if (record) named.ca = record->source.ca;
    ASSIGN_OR_RETURN(source, complete_login(std::move(named), options, destination.state_dir));
    return {};
  }

  Result<Report> start() {
    Report checked;
    const auto on_checked = [&](const ServerFacts& facts, const dump::Findings* findings) {
      checked = source_report(source, facts, findings, result_style(invocation));
      progress.clear();
      if (!invocation.json) print(checked.text);
      return options.dry_run ? Result<void>{} : save_password(source, destination.state_dir);
    };
    const StartRequest request{.source = source,
                               .previous = record,
                               .declared_users = destination.declared_users,
                               .free_space = destination.free_space,
                               .dry_run = options.dry_run,
                               .on_checked = on_checked};
    ASSIGN_OR_RETURN(const auto replica,
                     start_import(destination.members, request, progress.callback()));
    Report report = replica ? following_report(source, *replica) : dry_run_report();
    report.fields.update(checked.fields);
    return report;
  }

  Result<Report> status() const {
    if (!record) return no_import_report();
    if (!record->copied) return copying_report(record->source);
    const Replica follower = find_follower(destination.members);
    RETURN_IF_ERROR(check_following(follower, record->source));
    return following_report(record->source, follower);
  }

  Result<Report> cutover() {
    record->source = source;
    ASSIGN_OR_RETURN(const auto state,
                     verify_final_state(destination.members, *record, progress.callback()));
    return detach(cutover_report(source, state));
  }

  /// The record goes last, so that an interrupted command can be repeated.
  Result<Report> detach(Report report) const {
    auto done = stop_following(destination.members);
    if (done) done = forget_password(destination.state_dir);
    if (done) done = remove_record(destination.members.front());
    if (!done) return std::move(done).error();
    return report;
  }

  Result<Report> perform() {
    if (options.status) return status();
    if (options.abort) return detach(record ? abort_report(*record) : no_import_report());
    return options.cutover ? cutover() : start();
  }

  Result<Report> run() {
    RETURN_IF_ERROR(check_record());
    RETURN_IF_ERROR(find_source());
    auto report = perform();
    progress.clear();
    return report ? report : import_failure(report.error());
  }
};

}  // namespace

Result<int> run_live_import(const Invocation& invocation, const ImportOptions& options,
                            const Destination& destination) {
  const std::string& cluster = destination.cluster;
  ASSIGN_OR_RETURN(const auto lock, options.status ? Session() : lock_import(destination.members));
  auto record = read_record(destination.members.front());
  if (!record && record.error().code == Code::Corrupt && options.abort)
    record = std::optional<Record>();
  if (!record) return import_failure(record.error());
  ASSIGN_OR_RETURN(const auto report, LiveImport{invocation, options, destination, *record}.run());
  if (!invocation.json) return print_or_fail(report.text);
  Json document = json_envelope("import", cluster, SystemClock().now().utc);
  document.update(report.fields);
  print_json(document);
  return 0;
}

}  // namespace skep::coordinator::live_import
