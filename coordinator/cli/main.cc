// skep: the operator's command line, always a client of a coordinator, which it hosts itself where
// none runs.

#include <unistd.h>

#include <csignal>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/cli/command_line.h"
#include "coordinator/cli/render/errors.h"

namespace {

/// A CHECK that failed has said where.  Only what a signal's handler may do.
void on_abort(int) {
  constexpr std::string_view kMessage =
      "skep: this is its own mistake. What was begun is in the ledger: run the command again.\n"
      "next: report the lines above, with what `skep diagnose > FILE` writes\n";
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, kMessage.data(), kMessage.size());
  ::_exit(static_cast<int>(skep::coordinator::Exit::InternalError));
}

}  // namespace

int main(int count, char** arguments) {
  std::signal(SIGABRT, on_abort);
  return skep::coordinator::run_command_line(
      skep::coordinator::parse_command_line({arguments + 1, arguments + count}));
}
