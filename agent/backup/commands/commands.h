// The commands of skep-backup. agent/backup/README.md lists their input and output.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Returns the exit status: 0, 1 after printing {"error": ...}, or 2 after printing the usage.
int run_command_line(std::vector<std::string> arguments);

struct Invocation {
  std::string settings_path;
  protocol::BackupSettings settings{};
  std::string argument{};
  std::string input{};  // Standard input, without the settings.
};

/// Prints one line. Fails if nobody reads the output any more.
Result<void> print_json(const Json& value);

// job_commands.cc

Result<void> submit_command(const Invocation& invocation);
Result<void> follow_command(const Invocation& invocation);
Result<void> cancel_command(const Invocation& invocation);
Result<void> run_job_command(const Invocation& invocation);

// repository_commands.cc

Result<void> list_command(const Invocation& invocation);
Result<void> resolve_command(const Invocation& invocation);
Result<void> events_command(const Invocation& invocation);
Result<void> put_state_command(const Invocation& invocation);
Result<void> get_state_command(const Invocation& invocation);

}  // namespace skep::backup
