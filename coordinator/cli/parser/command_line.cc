#include "coordinator/cli/parser/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iterator>
#include <utility>

#include "common/strings.h"
#include "coordinator/cli/parser/command_table.h"
#include "coordinator/cli/parser/help.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/config/spelling.h"
#include "coordinator/render/credentials.h"

namespace skep::coordinator {
namespace {

const CLI::App& innermost_command(const CLI::App& app) {
  const CLI::App* command = &app;
  while (!command->get_subcommands().empty()) command = command->get_subcommands().front();
  return *command;
}

/// Returns a message with a suggestion if parsing stopped at an unknown command name.
std::optional<std::string> unknown_command_error(const CLI::App& app) {
  const CLI::App& parent = innermost_command(app);
  std::vector<std::string> names;
  for (const CLI::App* command : parent.get_subcommands({})) {
    if (!command->get_group().empty()) names.push_back(command->get_name());
  }
  const auto unparsed = app.remaining(/*recurse=*/true);
  if (parent.get_require_subcommand_min() == 0 || unparsed.empty() ||
      unparsed.front().starts_with('-'))
    return std::nullopt;
  const std::string& given = unparsed.front();
  // An abbreviation is more likely than a typo.
  const auto completed = std::ranges::find_if(
      names, [&](const std::string& name) { return given.size() > 1 && name.starts_with(given); });
  const auto suggestion =
      completed != names.end() ? *completed : config::closest_match(given, names);
  const auto quote = [&](const std::string& name) {
    return "`" + trim(command_path(parent) + " " + name) + "`";
  };
  return "Unknown command " + quote(given) + "." +
         (suggestion ? " Did you mean " + quote(*suggestion) + "?" : "");
}

/// Finds `-o json` in a command line that failed to parse, so that the error is JSON too.
bool asks_for_json(const std::vector<std::string>& arguments) {
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i] == "-ojson" || arguments[i] == "-o=json") return true;
    if (arguments[i] == "-o" && i + 1 < arguments.size() && arguments[i + 1] == "json") return true;
  }
  return false;
}

void remove_duplicates(std::vector<std::string>& names) {
  for (const std::string& name : std::exchange(names, {})) {
    if (!contains(names, name)) names.push_back(name);
  }
}

/// Applies the rules that CLI11 cannot express. `trailing` holds the arguments after "--".
Result<void> finish_options(CommandOptions& options, std::vector<std::string> trailing) {
  if (auto* ssh = std::get_if<SshOptions>(&options)) {
    ssh->command = std::move(trailing);
  } else if (!trailing.empty()) {
    return Error{Code::Invalid, "Only `skep ssh` accepts arguments after --."};
  }
  const auto* replace = std::get_if<ReplaceOptions>(&options);
  if (replace != nullptr && replace->nodes.all != replace->nodes.names.empty())
    return Error{Code::Invalid, "`skep replace` requires either node names or --all."};
  const auto* load = std::get_if<ImportOptions>(&options);
  if (load != nullptr && load->file.empty() && !load->is_live())
    return Error{Code::Invalid, "FILE or --from URL is required"};
  if (load != nullptr) {
    const bool loads = !load->file.empty() || !load->from.empty() || load->dry_run;
    if (loads + load->status + load->compare + load->cutover + load->abort > 1)
      return Error{Code::Invalid,
                   "Give only one of FILE, --from, status, compare, cutover and abort."};
  }
  const auto* sql = std::get_if<SqlOptions>(&options);
  if (sql != nullptr && sql->statement && is_blank(*sql->statement)) {
    return Error{Code::Invalid,
                 "-e requires a statement. Omit -e to open a prompt or read standard input."};
  }
  // `cancel` skips its safety checks if it counts as many nodes as the cluster has.
  if (auto* cancel = std::get_if<CancelOptions>(&options)) remove_duplicates(cancel->nodes);
  if (auto* pause = std::get_if<PauseOptions>(&options)) remove_duplicates(pause->nodes.names);
  if (auto* resume = std::get_if<ResumeOptions>(&options)) remove_duplicates(resume->nodes.names);
  return {};
}

/// Turns the options of a resumable command back into arguments, leaving out confirmations.
struct RetryArguments {
  std::vector<std::string> arguments;

  void operator()(const UpOptions& options) {
    if (options.until != protocol::Stage::Serving) {
      add({"--until", std::string(protocol::to_string(options.until))});
    }
    add_seqno(options.lose_after);
  }
  void operator()(const DownOptions& options) {
    if (options.purge) add({"--purge"});
    if (options.wipe_data) add({"--wipe-data"});
  }
  void operator()(const UninstallOptions& options) {
    if (!options.host.empty()) add({options.host});
    if (!options.key.empty()) add({"--key", options.key});
    for (const std::string& node : options.missing) add({"--missing", node});
    if (options.wipe_data) add({"--wipe-data"});
  }
  void operator()(const RecoverOptions& options) {
    add_seqno(options.lose_after);
    for (const std::string& node : options.missing) add({"--missing", node});
    for (const std::string& node : options.assume_off) add({"--assume-off", node});
  }
  void operator()(const ReplaceOptions& options) {
    add_nodes(options.nodes);
    for (const std::string& address : options.addresses) add({"--with", address});
    add_seqno(options.lose_after);
  }
  void operator()(const CancelOptions& options) {
    add(options.nodes);
    if (options.surplus) add({"--surplus"});
  }
  void operator()(const DiscardOptions& options) { add({options.machine}); }
  void operator()(const ReplicaAddOptions& options) {
    add({options.name});
    if (options.promotable) add({"--promotable"});
    if (!options.subnet.empty()) add({"--subnet", options.subnet});
    if (!options.file.empty()) add({"--file", shell_word(options.file)});
  }
  void operator()(const ReplicaRemoveOptions& options) { add({options.name}); }
  void operator()(const ReplicaStopOptions& options) { add({"--before", options.before}); }
  void operator()(const ReplicaExportOptions& options) { add({shell_word(options.file)}); }
  void operator()(const RestoreOptions& options) {
    if (!options.backup.empty()) add({shell_word(options.backup)});
    if (!options.to_time.empty()) add({"--to-time", shell_word(options.to_time)});
    if (!options.to_gtid.empty()) add({"--to-gtid", options.to_gtid});
    if (!options.database.empty())
      add({"--database", shell_word(options.database), "--as", shell_word(options.as_name)});
    if (!options.from_cluster.empty()) add({"--from-cluster", options.from_cluster});
    if (!options.recovery_key.empty()) add({"--recovery-key", shell_word(options.recovery_key)});
  }
  void operator()(const DiskEncryptOptions& options) { add(options.nodes); }
  void operator()(const ResyncOptions& options) {
    add({options.node});
    if (!options.donor.empty()) add({"--from", options.donor});
  }
  void operator()(const RepairOptions& options) {
    add({shell_word(options.table), "--from", options.source});
    if (options.trigger) add({"--trigger"});
    if (options.view) add({"--view"});
  }
  void operator()(const SetAsideDeleteOptions& options) { add({options.node, options.name}); }
  void operator()(const PauseOptions& options) { add_nodes(options.nodes); }
  void operator()(const ResumeOptions& options) { add_nodes(options.nodes); }
  void operator()(const StateImportOptions& options) { add({options.file}); }
  void operator()(const StateRestoreOptions& options) {
    add({"--recovery-key", options.recovery_key});
  }
  void operator()(const auto& /*other*/) {}

  void add(const std::vector<std::string>& more) {
    arguments.insert(arguments.end(), more.begin(), more.end());
  }
  void add_seqno(std::optional<std::int64_t> lose_after) {
    if (lose_after) add({"--lose-after", std::to_string(*lose_after)});
  }
  void add_nodes(const NodeSelection& nodes) {
    add(nodes.names);
    if (nodes.all) add({"--all"});
  }
};

}  // namespace

CommandLine parse_command_line(std::vector<std::string> arguments) {
  // Arguments after "--" belong to another program. CLI11 would interpret some, such as "[a,b]".
  std::vector<std::string> trailing;
  if (const auto dashes = std::ranges::find(arguments, "--"); dashes != arguments.end()) {
    trailing.assign(std::next(dashes), arguments.end());
    arguments.erase(dashes, arguments.end());
  }
  if (!arguments.empty() && arguments.front() == "help") {
    arguments.erase(arguments.begin());
    arguments.emplace_back("--help");
  }

  CommandLine line;
  std::optional<CommandOptions> selected;
  CLI::App app;
  define_commands(app, line.invocation, selected);
  try {
    app.parse(std::vector(arguments.rbegin(), arguments.rend()));  // CLI11 reads from the back.
  } catch (const CLI::CallForHelp&) {
    return {.output = format_help(innermost_command(app))};
  } catch (const CLI::CallForVersion& version) {
    return {.output = std::string(version.what()) + "\n"};
  } catch (const CLI::ParseError& error) {
    line.invocation.json = asks_for_json(arguments);
    line.error = unknown_command_error(app).value_or(error.what());
    selected.reset();
  }
  line.invocation.command = stable_name(command_path(innermost_command(app)));
  if (!selected) return line;
  if (auto finished = finish_options(*selected, std::move(trailing)); !finished) {
    line.error = finished.error().message;
    return line;
  }
  line.invocation.retry_arguments = retry_arguments(*selected);
  line.options = std::move(selected);
  return line;
}

int run_command_line(const CommandLine& line) {
  if (line.options) return run_command(line.invocation, *line.options);
  if (line.error.empty()) return print_or_fail(line.output);
  return report_error(
      line.invocation, "",
      with_fix({Code::Invalid, line.error},
               {trim("skep " + current_spelling(line.invocation.command)) + " --help"}));
}

std::vector<std::string> retry_arguments(const CommandOptions& options) {
  RetryArguments retry;
  std::visit(retry, options);
  return std::move(retry.arguments);
}

}  // namespace skep::coordinator
