// The entry point of `skep`.

#include <unistd.h>

#include <csignal>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/cli/parser/command_line.h"
#include "coordinator/providers/registry.h"
#include "coordinator/render/errors.h"

namespace {

/// Runs after a failed CHECK has printed its location. Must be async-signal-safe.
void on_abort(int) {
  constexpr std::string_view kMessage =
      "skep: internal error. Progress is saved, so it is safe to run the command again.\n"
      "Please report the lines above, with the output of `skep diagnose`.\n";
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, kMessage.data(), kMessage.size());
  ::_exit(static_cast<int>(skep::coordinator::Exit::InternalError));
}

}  // namespace

int main(int count, char** arguments) {
  std::signal(SIGABRT, on_abort);
  const std::vector<std::string> words(arguments + 1, arguments + count);
  for (const auto* provider : skep::coordinator::provider_types()) {
    if (const auto status = provider->run_daemon(words)) return *status;
  }
  return skep::coordinator::run_command_line(skep::coordinator::parse_command_line(words));
}
