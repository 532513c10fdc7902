// The parts of a command line that are not specific to one command.

#pragma once

#include <optional>
#include <string>
#include <vector>

namespace skep::coordinator {

/// The name of the running command and the global options.
struct Invocation {
  std::string command;    // For example "up" or "local list". Used only in output.
  std::string config;     // -c. If empty, skep.yaml is searched from the current directory upwards.
  bool json = false;      // -o json
  bool yes = false;       // --yes
  bool no_color = false;  // --no-color
  bool verbose = false;   // --verbose
  std::vector<std::string> retry_arguments;  // The arguments that retry_command() repeats.
};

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
