// Declares every command and option of `skep`, with its help text.

#pragma once

#include <CLI/CLI.hpp>
#include <optional>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// Adds the global options and all commands to `app`. Parsing then stores the global options in
/// `invocation` and the chosen command in `selected`. Both must outlive `app`.
void define_commands(CLI::App& app, Invocation& invocation,
                     std::optional<CommandOptions>& selected);

}  // namespace skep::coordinator
