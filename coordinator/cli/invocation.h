// The parts of a command line that are not specific to one command.

#pragma once

#include <optional>
#include <string>
#include <vector>

namespace skep::coordinator {

/// The name of the running command and the global options.
struct Invocation {
  std::string command;    // For example "up" or "local list". See stable_name().
  std::string config;     // -c. If empty, skep.yaml is searched from the current directory upwards.
  bool json = false;      // -o json
  bool yes = false;       // --yes
  bool no_color = false;  // --no-color
  bool verbose = false;   // --verbose
  std::vector<std::string> retry_arguments;  // The arguments that retry_command() repeats.
};

/// Some commands of 1.0 have moved into groups. However one is spelled, its JSON has the old name,
/// and messages suggest the new one. These convert "machine cancel" to "cancel", and back.
std::string stable_name(const std::string& spelling);
std::string current_spelling(const std::string& name);

/// Returns a command line that resumes the invocation after a failure or an interrupt. It omits
/// confirmations such as --yes and --order, which the operator has to give again.
std::string retry_command(const Invocation& invocation);

/// The value of --confirm, which answers a confirmation prompt. If unset, the command prompts.
using Confirmation = std::optional<std::string>;

/// The arguments `NODE... | --all`.
struct NodeSelection {
  std::vector<std::string> names;
  bool all = false;
};

}  // namespace skep::coordinator
