// skep import: loads a dump in a form that Galera replicates. For servers, see live_import/.

#include "coordinator/render/changes/import.h"

#include <filesystem>

#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/live_import/command.h"
#include "coordinator/cli/commands/scheduler.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/context/applied_config.h"
#include "coordinator/context/cluster_reader.h"
#include "coordinator/context/remote.h"
#include "coordinator/direct/import/loader.h"
#include "coordinator/direct/import/rehearsal.h"
#include "coordinator/dump/dump_file.h"
#include "coordinator/model/view/json_output.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator {
namespace {

using ImportProgress = std::function<void(const dump::ReadProgress&)>;

/// Shows one pass over the file: a bar on a terminal, and otherwise an occasional line.
class ImportDisplay {
 public:
  explicit ImportDisplay(std::string activity) : activity_(std::move(activity)) {
    if (!redraws_) print_stderr(activity_ + "\n");
  }
  ImportDisplay(const ImportDisplay&) = delete;
  ImportDisplay& operator=(const ImportDisplay&) = delete;
  ~ImportDisplay() { canvas_.clear(); }

  const std::string& last_line() const { return line_; }

  ImportProgress callback() {
    return [this](const dump::ReadProgress& position) { show(position); };
  }

 private:
  static constexpr Duration kRedrawInterval{200};
  static constexpr Duration kLineInterval{10'000};

  void show(const dump::ReadProgress& position) {
    const Tick now = SystemClock().now().tick;
    if (now - shown_ < (redraws_ ? kRedrawInterval : kLineInterval)) return;
    shown_ = now;
    line_ = import_progress_text(activity_, position.done, position.total, now - started_);
    redraws_ ? canvas_.draw({line_}) : print_stderr(line_ + "\n");
  }

  std::string activity_;
  std::string line_ = activity_;
  bool redraws_ = stderr_is_terminal();
  Tick started_ = SystemClock().now().tick;
  Tick shown_ = started_;
  Canvas canvas_;
};

/// Returns why the dump cannot be loaded. Its size is a low estimate of the space that it needs.
std::vector<std::string> import_obstacles(const dump::Findings& findings, const View& view) {
  std::vector<std::string> obstacles = findings.refusals;
  for (const NodeView& node : view.nodes) {
    if (node.arbitrator || !node.health || !node.health->volumes.contains("mysql")) continue;
    const protocol::Volume& volume = node.health->volumes.at("mysql");
    // Tables that are dropped first free an unknown amount.
    const std::uint64_t used = findings.overwritten.empty() ? volume.used.count : 0;
    if (used + findings.size.count > volume.size.count)
      obstacles.push_back(node.name.value + " lacks space for " + format_bytes(findings.size));
  }
  return obstacles;
}

/// Makes one pass over the file, and calls `run` for each step. Fails like dump::read_dump().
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

struct DumpImport {
  const Invocation& invocation;
  const ImportOptions& options;
  const ClusterContext& context;
  const View& view;
  Machine writer;
  InContainer member = in_member_container(context, writer);

  Result<int> run() const {
    const std::string& cluster = context.config.cluster;
    ASSIGN_OR_RETURN(auto target, with_fix(read_import_target(member), {"skep status"}));
    target.database = options.database;
    for (const auto& user : context.config.accounts.spec.users)
      target.declared_users.insert(user.name);

    // The scheduler is off for a moment after the writer has moved.
    if (protocol::wants_event_scheduler(applied_config(context).galera.settings))
      target.runs_events = true;

    ASSIGN_OR_RETURN(const auto scan, check(target));
    const dump::Findings& findings = scan.findings;
    if (!invocation.json)
      print(import_findings_text(options.file, findings, result_style(invocation)));
    if (options.dry_run) return report(findings);
    if (!confirmed(findings)) return not_confirmed(cluster, "--yes");

    const std::string title = "Import " + std::filesystem::path(options.file).filename().string();
    const Tick started = SystemClock().now().tick;
    RETURN_IF_ERROR(run_as_operation(
        invocation, context, {.title = title},
        [&](CommandOperation& operation) { return load(target, scan, operation); }));
    print_stderr(import_rate_text(findings.size, SystemClock().now().tick - started));
    if (!findings.disabled_events.empty()) print_held_events(context);
    return report(findings);
  }

  /// Scans the dump, and tries its definitions on a scratch server. Changes nothing.
  Result<dump::Scan> check(const dump::Target& target) const {
    ASSIGN_OR_RETURN(auto rehearsal, Rehearsal::start(context, writer, target));
    auto scan = convert_dump(options.file, target, ImportDisplay("Scanning").callback(),
                             [&](const dump::Step& step) { return rehearsal.run(step); });
    if (!scan) return std::move(scan).error().within(options.file);
    ASSIGN_OR_RETURN(const auto trial, rehearsal.finish(*scan));
    std::vector<std::string> obstacles = import_obstacles(scan->findings, view);
    obstacles.insert(obstacles.end(), trial.failures.begin(), trial.failures.end());
    if (trial.untried > 0) {
      print_stderr("Could not try " + plural(trial.untried, "statement") +
                   ", for lack of the tables or routines that they need.\n");
    }
    if (obstacles.empty()) return scan;
    return Error{Code::Refused,
                 "cannot import " + options.file + "; nothing was changed",
                 Reason::DumpNotImportable,
                 {.evidence = std::move(obstacles),
                  .fix = {trial.suggestions.begin(), trial.suggestions.end()}}};
  }

  bool confirmed(const dump::Findings& findings) const {
    if (findings.overwritten.empty() || invocation.yes) return true;
    return prompt_for_phrase("The dump replaces or changes " +
                                 plural(findings.overwritten.size(), "existing table") + ".",
                             "yes");
  }

  Result<void> load(const dump::Target& target, const dump::Scan& scan,
                    CommandOperation& operation) const {
    const auto steps = [&](const ImportWork::Run& run_step) -> Result<void> {
      ImportDisplay display("Loading");
      const auto run_unless_aborted = [&](const dump::Step& step) -> Result<void> {
        RETURN_IF_ERROR(operation.report(display.last_line()));
        return run_step(step);
      };
      ASSIGN_OR_RETURN(const auto again,
                       convert_dump(options.file, target, display.callback(), run_unless_aborted));
      if (again.findings.size == scan.findings.size) return {};
      return Error{Code::Unavailable, "the file has changed since it was scanned"};
    };
    const auto before_accounts = [&] {
      return operation.report("Creating accounts and stored programs");
    };
    auto skipped = load_import(member, target, scan, {steps, before_accounts});
    if (!skipped) {
      Error error = std::move(skipped).error().within(options.file);
      error.explanation.cause =
          "The import stopped. Earlier statements remain applied, but the dump's views and stored "
          "programs may not work.";
      return with_fix(std::move(error), {"Correct the problem, and import again."});
    }
    for (const std::string& grant : *skipped)
      print_stderr("Skipped, because the object does not exist: " + sanitize(grant) + "\n");
    return {};
  }

  int report(const dump::Findings& findings) const {
    if (invocation.json) {
      print_json(command_json(invocation, context.config.cluster, import_fields, findings,
                              options.dry_run));
      return 0;
    }
    if (options.dry_run)
      return print_or_fail(
          "The scan found no obstacle, and the definitions work. Nothing was changed.\n");
    return print_or_fail("Imported " + plural(findings.tables.size(), "table") + " and " +
                         plural(findings.accounts.size(), "account") + ".\n");
  }
};

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ImportOptions& options) {
  if (std::error_code ignored;
      !options.is_live() && !std::filesystem::exists(options.file, ignored))
    return with_fix({Code::Invalid, options.file + ": no such file"}, {"skep import --help"});
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  ASSIGN_OR_RETURN(const auto machine, find_writer(context, view));
  if (!options.is_live()) return DumpImport{invocation, options, context, view, machine}.run();
  ASSIGN_OR_RETURN(const auto destination,
                   live_import::find_destination(context, view, machine.node));
  return live_import::run_live_import(invocation, context, options, destination);
}

}  // namespace skep::coordinator
