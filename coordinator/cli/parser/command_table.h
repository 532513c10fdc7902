// Declares every command and option of `skep`, with its help text.

#pragma once

#include <CLI/CLI.hpp>
#include <optional>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cli/parser/command_group.h"

namespace skep::coordinator {

/// Adds the global options and all commands to `app`. Parsing then stores the global options in
/// `invocation` and the chosen command in `selected`. Both must outlive `app`.
void define_commands(CLI::App& app, Invocation& invocation,
                     std::optional<CommandOptions>& selected);

/// The parts of define_commands(). Each is defined in the file named after it.
void add_deploy_commands(const CommandGroup& group);
void add_inspect_commands(const CommandGroup& group);
void add_connect_commands(const CommandGroup& group);
void add_maintain_commands(const CommandGroup& group);
void add_backup_commands(const CommandGroup& group);
void add_replica_commands(const CommandGroup& group);
void add_recover_commands(const CommandGroup& group);
void add_machine_commands(const CommandGroup& group);

}  // namespace skep::coordinator
