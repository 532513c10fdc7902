// The start program's environment, messages and ways to end. It never continues after an error, so
// errors exit immediately.

#pragma once

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "agent/datadir/start_exit.h"

namespace skep::agent::db_start {

inline std::string environment_or(std::string_view name, const char* fallback) {
  const char* value = std::getenv(std::string(name).c_str());
  return value != nullptr ? value : fallback;
}

inline void print_message(const std::string& message) {
  std::fputs(("skep-db-start: " + message + "\n").c_str(), stderr);
}

[[noreturn]] inline void exit_with(datadir::StartExit exit, const std::string& message) {
  print_message((exit == datadir::StartExit::SystemError ? "failed: " : "refused: ") + message);
  std::_Exit(exit_code(exit));
}

/// Exits with the text of errno unless a system call on `subject` has `succeeded`.
inline void require(bool succeeded, const std::string& subject) {
  if (!succeeded) exit_with(datadir::StartExit::SystemError, subject + ": " + std::strerror(errno));
}

/// Replaces this process. argv[0] is looked up in PATH.
[[noreturn]] inline void exec_program(std::vector<std::string> argv) {
  std::vector<char*> pointers;
  pointers.reserve(argv.size() + 1);
  for (std::string& argument : argv) pointers.push_back(argument.data());
  pointers.push_back(nullptr);
  ::execvp(pointers[0], pointers.data());
  exit_with(datadir::StartExit::SystemError, argv[0] + ": " + std::strerror(errno));
}

}  // namespace skep::agent::db_start
