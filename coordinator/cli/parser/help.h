// Formats --help. CLI11's own formatter neither wraps text nor has short summaries.

#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace skep::coordinator {

/// Returns the name of `command` after those of its parents, without "skep": "local list".
std::string command_path(const CLI::App& command);

/// Returns the help for the program or one command, wrapped at 80 columns.
///
/// The first line of a command's description is its summary, and each further line is a paragraph.
/// Its footer holds the examples. Commands and options with an empty group are not listed.
std::string format_help(const CLI::App& command);

}  // namespace skep::coordinator
