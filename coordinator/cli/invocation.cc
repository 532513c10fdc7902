#include "coordinator/cli/invocation.h"

#include <cstdlib>

namespace skep::coordinator {

std::string retry_command(const Invocation& invocation) {
  std::string line = std::getenv("SUDO_USER") != nullptr ? "sudo skep " : "skep ";
  if (!invocation.config.empty()) line += "-c " + invocation.config + " ";
  line += invocation.command;
  for (const std::string& argument : invocation.retry_arguments) line += " " + argument;
  return line;
}

}  // namespace skep::coordinator
