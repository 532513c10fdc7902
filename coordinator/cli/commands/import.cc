// skep import: loads a dump in a form that Galera replicates. For servers, see live_import/.

#include <filesystem>

#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/live_import/command.h"
#include "coordinator/cli/commands/replica/site_state.h"
#include "coordinator/cli/commands/scheduler.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/import/dump_import.h"
#include "coordinator/import/report.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {
namespace {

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

struct DumpImport {
  const Invocation& invocation;
  const ImportOptions& options;
  const ClusterContext& context;
  const View& view;
  Machine writer;
  InContainer member = in_member_container(context, writer);

  Result<int> run() const {
    const std::string& cluster = context.config.cluster;
    ASSIGN_OR_RETURN(const auto target, read_dump_target(context, member, options.database));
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

  Result<dump::Scan> check(const dump::Target& target) const {
    const auto pass = [&](const ImportWork::Run& run_step) {
      return convert_dump(options.file, target, ImportDisplay("Scanning").callback(), run_step);
    };
    const auto on_untried = [](std::uint64_t count) {
      print_stderr("Could not try " + plural(count, "statement") +
                   ", for lack of the tables or routines that they need.\n");
    };
    return check_dump(context, view, writer, target, {options.file, pass}, on_untried);
  }

  bool confirmed(const dump::Findings& findings) const {
    if (findings.overwritten.empty() || invocation.yes) return true;
    return prompt_for_phrase("The dump replaces or changes " +
                                 plural(findings.overwritten.size(), "existing table") + ".",
                             "yes");
  }

  Result<void> load(const dump::Target& target, const dump::Scan& scan,
                    CommandOperation& operation) const {
    const auto pass = [&](const ImportWork::Run& run_step) {
      ImportDisplay display("Loading");
      const auto run_unless_aborted = [&](const dump::Step& step) -> Result<void> {
        RETURN_IF_ERROR(operation.report(display.last_line()));
        return run_step(step);
      };
      return convert_dump(options.file, target, display.callback(), run_unless_aborted);
    };
    const auto before_accounts = [&] {
      return operation.report("Creating accounts and stored programs");
    };
    ASSIGN_OR_RETURN(const auto skipped,
                     load_dump(member, target, scan, {options.file, pass}, before_accounts));
    for (const std::string& grant : skipped)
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

Result<void> check_site_allows_import(const ClusterContext& context, const View& view,
                                      const ImportOptions& options) {
  if (options.status || options.abort) return {};
  if (!options.is_live()) return require_writable_site(context, "import a dump");
  ASSIGN_OR_RETURN(const auto state, read_state_with_leadership(context, view));
  return require_unpaired(state, "import from a server", "A cluster follows only one source.");
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ImportOptions& options) {
  if (std::error_code ignored;
      !options.is_live() && !std::filesystem::exists(options.file, ignored))
    return with_fix({Code::Invalid, options.file + ": no such file"}, {"skep import --help"});
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  RETURN_IF_ERROR(check_site_allows_import(context, view, options));
  if (!options.is_live()) {
    ASSIGN_OR_RETURN(const auto machine, find_writer(context, view));
    return DumpImport{invocation, options, context, view, machine}.run();
  }
  ASSIGN_OR_RETURN(const auto destination, live_import::find_destination(context, view));
  return live_import::run_live_import(invocation, context, options, destination);
}

}  // namespace skep::coordinator
