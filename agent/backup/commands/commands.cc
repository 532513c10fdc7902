#include "agent/backup/commands/commands.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "agent/backup/archive/unreplicated.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/jobs/receive.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/schedule/problems.h"
#include "agent/backup/service/service.h"
#include "common/json_codec.h"
#include "common/strings.h"
#include "protocol/encoding/fields.h"

namespace skep::backup {
namespace {

/// Enough for the settings and a sealed state.
constexpr Bytes kMaxCommandInput = mib(17);

struct Subcommand {
  std::string_view name;
  std::string_view argument;
  bool reads_input;
  Result<void> (*run)(const Invocation&);
  std::string_view help;
};

Result<void> serve_command(const Invocation& invocation) {
  return serve(invocation.settings_path, invocation.settings);
}

/// The argument may be a list, of which only the cluster's own GTID counts.
Result<void> unreplicated_command(const Invocation& invocation) {
  const std::uint32_t domain = invocation.settings.domain();
  const auto replicated = sequence_in(invocation.argument, domain);
  if (!replicated)
    return Error{Code::Invalid, fmt::format("expected a GTID that starts with {}", domain)};
  const auto print = [](std::string_view bytes) { return write_fully(STDOUT_FILENO, bytes); };
  const std::string directory = invocation.settings.paths.volume + "/data";
  ASSIGN_OR_RETURN(const auto count, export_unreplicated(directory, domain, *replicated, print));
  return write_fully(STDERR_FILENO, dump_json({{"transactions", count}}) + "\n");
}

Result<void> receive_command(const Invocation& invocation) {
  ASSIGN_OR_RETURN(const auto json, parse_json(invocation.argument));
  ASSIGN_OR_RETURN(const auto request, decode_json<protocol::ReceiveRequest>(json));
  return receive_stream(request, STDIN_FILENO, [](const protocol::ReceiveStatus& status) {
    return print_json(encode_json(status));
  });
}

constexpr auto kSubcommands = std::to_array<Subcommand>({
    {"serve", "", false, serve_command, "Run the backup service"},
    {"submit", "", true, submit_command, "Queue the job on stdin, unless its ID is known"},
    {"follow", "ID", false, follow_command, "Print a job's status until it has finished"},
    {"cancel", "ID", false, cancel_command, "Cancel a job"},
    {"run", "", true, run_job_command, "Run the job on stdin in this process"},
    {"list", "", false, list_command, "List the backups and the restorable ranges"},
    {"resolve", "", true, resolve_command, "Check the restore target on stdin"},
    {"events", "", true, events_command, "Search the archived binlogs with the query on stdin"},
    {"put-state", "", true, put_state_command, "Queue the sealed state on stdin for upload"},
    {"get-state", "KEY_ID", false, get_state_command, "Print the newest sealed state"},
    {"unreplicated", "GTID", false, unreplicated_command, "Print what follows GTID, as a binlog"},
    {"receive", "JSON", false, receive_command, "Make a copy from another server's backup stream"},
});

int print_usage() {
  std::string text = "Usage: skep-backup [--config FILE] COMMAND\n\n";
  for (const Subcommand& command : kSubcommands)
    text += fmt::format("  {:12} {:6}  {}\n", command.name, command.argument, command.help);
  text += "\nInput and output are JSON. If FILE is -, the settings are the first line of stdin.\n";
  std::fputs(text.c_str(), stderr);
  return 2;
}

Result<void> run_subcommand(const Subcommand& command, Invocation invocation) {
  // An import also works without backups, and a node then has no settings for them.
  if (command.run == receive_command) return command.run(invocation);
  const bool piped = invocation.settings_path == "-";
  if (piped || command.reads_input) {
    RETURN_IF_ERROR(collect_into(invocation.input, kMaxCommandInput)(STDIN_FILENO));
  }
  ASSIGN_OR_RETURN(auto settings,
                   piped ? protocol::decode_backup_settings(first_line(invocation.input))
                         : load_settings(invocation.settings_path));
  if (piped) invocation.input.erase(0, invocation.input.find('\n'));
  invocation.settings = std::move(settings);
  return command.run(invocation);
}

}  // namespace

Result<void> print_json(const Json& value) {
  return write_fully(STDOUT_FILENO, dump_json(value) + "\n");
}

int run_command_line(std::vector<std::string> arguments) {
  Invocation invocation{.settings_path = protocol::kBackupSettingsPath};
  if (arguments.size() > 2 && arguments[0] == "--config") {
    invocation.settings_path = arguments[1];
    arguments.erase(arguments.begin(), arguments.begin() + 2);
  }
  const auto* const command = std::ranges::find_if(kSubcommands, [&](const Subcommand& each) {
    return arguments.size() == (each.argument.empty() ? 1U : 2U) && arguments[0] == each.name;
  });
  if (command == kSubcommands.end()) return print_usage();
  if (arguments.size() == 2) invocation.argument = arguments[1];
  const auto done = run_subcommand(*command, std::move(invocation));
  if (done) return 0;
  // A binlog is piped into another program, which would swallow the error.
  const int stream = command->run == unreplicated_command ? STDERR_FILENO : STDOUT_FILENO;
  const Json error = encode_json(reportable_error(done.error()));
  (void)write_fully(stream, dump_json({{"error", error}}) + "\n");
  return 1;
}

}  // namespace skep::backup
