#include "coordinator/cli/invocation.h"

#include <cstdlib>

namespace skep::coordinator {

std::string current_spelling(const std::string& name) {
  if (name == "cancel" || name == "settle" || name == "orphans") return "machine " + name;
  return name == "adopt" ? "state adopt" : name;
}

std::string stable_name(const std::string& spelling) {
  if (spelling.starts_with("import ")) return "import";
  const std::string last_word = spelling.substr(spelling.rfind(' ') + 1);
  return current_spelling(last_word) == spelling ? last_word : spelling;
}

std::string retry_command(const Invocation& invocation) {
  std::string line = std::getenv("SUDO_USER") != nullptr ? "sudo skep " : "skep ";
  if (!invocation.config.empty()) line += "-c " + invocation.config + " ";
  line += current_spelling(invocation.command);
  for (const std::string& argument : invocation.retry_arguments) line += " " + argument;
  return line;
}

}  // namespace skep::coordinator
