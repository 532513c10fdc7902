#include "coordinator/cli/parser/help.h"

#include <cstddef>

#include "common/strings.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kHelpWidth = 80;
constexpr std::size_t kCommandColumn = 13;  // Where the summary of a command starts.
constexpr std::size_t kOptionColumn = 25;   // Where the description of an option starts.

constexpr const char* kRepairs =
    "  All members are down, and `skep up` will not start them       recover\n"
    "  The data is wrong or lost on every member                     restore\n"
    "  Docker, the swarm or Consul is broken, but the data is fine   rebuild\n"
    "  One table's rows differ between the members                   repair\n"
    "  One member's data differs from that of the others             resync\n"
    "  A machine is dead, or needs another size or system            replace\n";

std::string help_row(const std::string& name, const std::string& description, std::size_t column) {
  return pad("  " + name + "  ", column) +
         join(wrap(description, kHelpWidth - column), "\n" + std::string(column, ' ')) + "\n";
}

std::string help_section(const std::string& heading, const std::string& rows) {
  return rows.empty() ? "" : "\n" + heading + ":\n" + rows;
}

std::string help_option(const CLI::Option& option) {
  const std::string names = option.get_name(/*positional=*/true, /*all_options=*/true);
  return help_row(trim(join(split(names, ','), ", ") + " " + option.get_option_text()),
                  option.get_description(), kOptionColumn);
}

std::string help_commands(const CLI::App& parent) {
  std::string text;
  std::string heading;
  for (const CLI::App* command : parent.get_subcommands({})) {
    if (command->get_group().empty()) continue;
    if (command->get_group() != heading) {
      heading = command->get_group();
      text += "\n" + heading + ":\n";
    }
    text += help_row(command->get_name(), first_line(command->get_description()), kCommandColumn);
  }
  return text;
}

}  // namespace

std::string command_path(const CLI::App& command) {
  if (command.get_parent() == nullptr) return "";
  return trim(command_path(*command.get_parent()) + " " + command.get_name());
}

std::string format_help(const CLI::App& command) {
  const std::string name = trim("skep " + command_path(command));
  const std::string commands = help_commands(command);
  std::string usage = name;
  if (!commands.empty())
    usage += command.get_require_subcommand_min() > 0 ? " COMMAND" : " [COMMAND]";
  std::string arguments;
  std::string options;
  const bool is_root = command.get_parent() == nullptr;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group().empty()) continue;
    if (option->get_positional()) {
      usage += " " + CLI::Formatter().make_option_usage(option);
      arguments += help_option(*option);
    } else if (is_root || option != command.get_help_ptr()) {
      options += help_option(*option);
    }
  }

  std::string text;
  for (const std::string& paragraph : split_lines(command.get_description())) {
    text += join(wrap(paragraph, kHelpWidth), "\n") + (text.empty() ? ".\n\n" : "\n\n");
  }
  text += "Usage: " + usage + " [OPTIONS]\n" + commands +
          help_section("Which command repairs what", is_root ? kRepairs : "") +
          help_section("Arguments", arguments) +
          help_section(is_root ? "Global options" : "Options", options) +
          help_section("Examples", command.get_footer());
  if (commands.empty()) return text + "\nRun `skep --help` for the global options.\n";
  return text + "\nRun `" + name + " COMMAND --help` for details, or see `man skep`.\n";
}

}  // namespace skep::coordinator
