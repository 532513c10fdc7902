// Building blocks for declaring commands, and the options that several commands share.

#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/cli/commands/commands.h"

namespace skep::coordinator {

struct CommandHelp {
  std::string name;
  std::string summary;                // One line without a final period, for the list of commands.
  std::string details;                // An optional paragraph.
  std::vector<std::string> examples;  // Command lines without the leading "skep".
};

/// Returns one indented line for each example, starting with "skep".
std::string format_examples(const std::vector<std::string>& examples);

/// A command's parser, and the struct to bind its options to. The parser owns the struct.
template <typename Options>
struct BoundCommand {
  CLI::App& app;
  Options& options;
};

/// The commands that the help lists under one heading. An empty heading hides them.
struct CommandGroup {
  CLI::App& parent;
  std::string heading;
  std::optional<CommandOptions>& selected;

  template <typename Options>
  BoundCommand<Options> add(const CommandHelp& help) const {
    auto options = std::make_shared<Options>();
    CLI::App& app = add_parser(help);
    app.callback([options, &result = selected] { result.emplace(*options); });
    return {app, *options};
  }

  /// For the spellings of 1.0, which keep working. current_spelling() lists them.
  CommandGroup hidden() const { return {parent, "", selected}; }

  /// Adds a command that only holds subcommands, such as `skep local`.
  CommandGroup add_parent(const std::string& name, const std::string& summary) const {
    return {*add_parser({.name = name, .summary = summary}).require_subcommand(1), "Commands",
            selected};
  }

  CLI::App& add_parser(const CommandHelp& help) const {
    return *parent.add_subcommand(help.name, help.summary + "\n" + help.details)
                ->group(heading)
                ->footer(format_examples(help.examples));
  }
};

/// Adds an option whose value may be empty. CLI11's own binding would turn "" into nullopt.
CLI::Option* add_optional(CLI::App& app, const std::string& name, std::optional<std::string>& value,
                          const std::string& help);

/// Adds a required NODE argument.
void add_node(CLI::App& app, std::string& node);

/// Adds any number of NODE arguments, and --all.
void add_selection(CLI::App& app, NodeSelection& nodes);

/// These add --order, --confirm and --lose-after.
void add_order(CLI::App& app, bool& order);
void add_confirm(CLI::App& app, Confirmation& confirm);
void add_lose_after(CLI::App& app, std::optional<std::int64_t>& seqno);

}  // namespace skep::coordinator
