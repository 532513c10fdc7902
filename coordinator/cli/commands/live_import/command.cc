#include "coordinator/cli/commands/live_import/command.h"

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <thread>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/live_import/login.h"
#include "coordinator/cli/commands/live_import/report.h"
#include "coordinator/cli/commands/scheduler.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/progress_line.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/import/live/saved_password.h"
#include "coordinator/import/live/saved_seed.h"
#include "coordinator/import/live/start.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/pki/import_login.h"

namespace skep::coordinator::live_import {
namespace {

constexpr Duration kAgentConnectTimeout{10'000};
constexpr Duration kWriterTimeout{60'000};
constexpr Duration kWriterCheckInterval{1'000};

/// Classifies an error of SQL or SSH, which has no reason yet.
Error import_failure(Error error) {
  if (error.reason != Reason::None) return error;
  return {Code::Unavailable,
          std::move(error.message),
          Reason::ImportFailed,
          {.fix = {"Correct the problem and repeat the command, or run `skep import abort`."}}};
}

Result<void> submit_import(const Invocation& invocation, const ClusterContext& context,
                           const protocol::ImportSpec& spec, const std::string& url) {
  if (!spec.has_ended()) RETURN_IF_ERROR(store_import_login(context.state_dir, spec));
  const auto changed = run_change(
      invocation, context,
      RecordRequest{.timeout = kAgentConnectTimeout, .live_import = ImportChange{spec.id, url}});
  restore_interrupts();
  RETURN_IF_ERROR(changed);
  if (changed->view.error) return *changed->view.error;
  return forget_other_passwords(context.state_dir, spec.id);
}

Result<std::optional<ImportView>> observe_import(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto view, read_complete_view(context));
  return sanitize_view(std::move(view)).live_import;
}

/// After a restore, the agents need a moment to choose the writer.
Result<Destination> await_destination(const ClusterContext& context) {
  const Tick started = SystemClock().now().tick;
  while (true) {
    ASSIGN_OR_RETURN(const auto view, read_view(context));
    auto destination = find_destination(context, view);
    if (destination || SystemClock().now().tick - started > kWriterTimeout) return destination;
    std::this_thread::sleep_for(kWriterCheckInterval);
  }
}

Result<Descriptor> open_seed(const std::string& path) {
  if (path == "-" && ::isatty(STDIN_FILENO) != 0)
    return Error{Code::Invalid,
                 "--seed - reads the stream from a pipe, but the input is a terminal"};
  Descriptor stream(path == "-" ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                                : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!stream.is_open()) return Error{Code::Invalid, path + ": cannot open the file"};
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
    return with_fix({Code::Invalid, path + " is a directory, but --seed needs a stream"},
                    {"mariadb-backup --backup --stream=xbstream > FILE"});
  }
  return stream;
}

struct LiveImport {
  const Invocation& invocation;
  const ClusterContext& context;
  const ImportOptions& options;
  const Destination& destination;
  std::optional<Record> record;
  Source source{};  // Unless the command is `status` or `abort`.
  ProgressLine progress{progress_style(invocation)};
  Agents agents{[this](const protocol::ImportSpec& spec, const std::string& url) {
                  return submit_import(invocation, context, spec, url);
                },
                [this] { return observe_import(context); }};

  Result<void> show(const std::string& line) {
    progress.callback()(line);
    return {};
  }

  Result<void> as_operation(const std::string& title,
                            const std::function<Result<void>(const OnProgress&)>& work) {
    return run_as_operation(invocation, context, {.title = title},
                            [&](CommandOperation& operation) {
                              const auto done = work([&](const std::string& line) -> Result<void> {
                                RETURN_IF_ERROR(operation.report(line));
                                return show(line);
                              });
                              return done ? done : import_failure(done.error());
                            });
  }

  Result<void> find_source() {
    if (options.status || options.abort) return {};
    ASSIGN_OR_RETURN(auto named,
                     options.from.empty() ? record->source : parse_source_url(options.from));
    if (record && record->source.address() != named.address()) {
      return refusal(Reason::ImportInProgress,
                     "the cluster is already importing " + record->source.address(),
                     {.fix = {"skep import cutover", "skep import abort"}});
    }
    if (record) named.ca = record->source.ca;
    ASSIGN_OR_RETURN(source, complete_login(std::move(named), options, context.state_dir));
    return {};
  }

  Result<Destination> restore(const RestoreParams& params) {
    progress.clear();
    const auto changed = follow_operation(invocation, context, {.operation = params});
    restore_interrupts();
    RETURN_IF_ERROR(changed);
    if (exit_status(changed->view, true) == 0) return await_destination(context);
    Error error = changed->view.error.value_or(
        refusal(Reason::ImportStopped, "the switch to the seed was interrupted"));
    error.explanation.fix.emplace_back(
        "If `skep operation` shows it as unfinished, resume it. Then:");
    error.explanation.fix.push_back("skep import --from " + source.url());
    return error;
  }

  Result<Report> start() {
    ASSIGN_OR_RETURN(const auto seed,
                     options.seed.empty() ? Descriptor() : open_seed(options.seed));
    Report checked;
    const auto on_checked = [&](const ServerFacts& facts, const dump::Findings* findings) {
      checked = source_report(source, facts, findings, result_style(invocation));
      progress.clear();
      if (!invocation.json) print(checked.text);
      return options.dry_run ? Result<void>{} : save_password(source, context.state_dir);
    };
    const StartRequest request{.context = context,
                               .source = source,
                               .previous = record,
                               .seed = seed.is_open() ? std::optional(seed.get()) : std::nullopt,
                               .dry_run = options.dry_run,
                               .on_checked = on_checked,
                               .as_operation = std::bind_front(&LiveImport::as_operation, this),
                               .restore = std::bind_front(&LiveImport::restore, this)};
    ASSIGN_OR_RETURN(const auto view, start_import(destination, request, agents,
                                                   std::bind_front(&LiveImport::show, this)));
    Report report = view ? following_report(source, view->status, std::nullopt) : dry_run_report();
    report.source = checked.source;
    report.inspection = checked.inspection;
    report.definitions = checked.definitions;
    return report;
  }

  Result<Report> status() const {
    ASSIGN_OR_RETURN(const auto view, agents.observe());
    if (view && view->problem) return *view->problem;
    ASSIGN_OR_RETURN(const auto seed, read_saved_seed(context.state_dir));
    if (!record && seed && seed->state_uuid == destination.state_uuid) {
      return refusal(
          Reason::ImportStopped,
          "the cluster has the tables of " + seed->source + ", but does not follow it yet",
          {.fix = {"skep import --from mariadb://USER@" + seed->source}});
    }
    if (!record) return no_import_report();
    if (!record->copied) return copying_report(record->source);
    if (view) return following_report(record->source, view->status, record->comparison);
    return Error{Code::Unavailable,
                 "the agents are not following " + record->source.address(),
                 Reason::ImportStopped,
                 {.cause = "Skep 1.0 began this import, its command was interrupted, or the ledger "
                           "was rebuilt. The command below continues where it is.",
                  .fix = {"skep import --from " + record->source.url()}}};
  }

  Result<Report> compare() {
    record->source = source;
    RETURN_IF_ERROR(as_operation("Compare with " + source.address(), [&](const OnProgress& report) {
      return compare_in_use(destination.members, *record, agents, report);
    }));
    return comparison_report(source, record->comparison.value());
  }

  Result<Report> cutover() {
    record->source = source;
    FinalState state;
    const auto work = [&](const OnProgress& report) -> Result<void> {
      // If this finds a difference, the next cutover must not rely on the earlier comparison.
      if (options.compare_all && std::exchange(record->comparison, std::nullopt))
        RETURN_IF_ERROR(write_record(destination.members.front(), *record));
      ASSIGN_OR_RETURN(state, verify_final_state(destination.members, *record, agents, report));
      RETURN_IF_ERROR(report("Detaching"));
      return detach_source(destination.members, agents);
    };
    RETURN_IF_ERROR(as_operation("Cut over from " + source.address(), work));
    return cutover_report(source, state);
  }

  Result<Report> perform() {
    if (options.status) return status();
    if (options.compare) return compare();
    if (!options.abort) return options.cutover ? cutover() : start();
    progress.callback()("Removing any connection to a source");
    RETURN_IF_ERROR(detach_source(destination.members, agents));
    RETURN_IF_ERROR(forget_seed(context.state_dir));
    return record ? abort_report(*record) : no_import_report();
  }

  Result<Report> run() {
    if (!options.abort)
      RETURN_IF_ERROR(check_can_continue(record, options.compare || options.cutover));
    RETURN_IF_ERROR(find_source());
    auto report = perform();
    progress.clear();
    return report ? report : import_failure(report.error());
  }
};

}  // namespace

Result<int> run_live_import(const Invocation& invocation, const ClusterContext& context,
                            const ImportOptions& options, const Destination& destination) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto lock, options.status ? Session() : lock_import(destination.members));
  auto record = read_record(destination.members.front());
  if (!record && record.error().code == Code::Corrupt && options.abort)
    record = std::optional<Record>();
  if (!record) return import_failure(record.error());
  ASSIGN_OR_RETURN(const auto report,
                   LiveImport{invocation, context, options, destination, *record}.run());
  if (options.cutover) print_held_events(context);
  if (!invocation.json) return print_or_fail(report.text);
  print_json(command_json(invocation, cluster, report_fields, report));
  return 0;
}

}  // namespace skep::coordinator::live_import
