// skep-backup: does all work with the backup repository. See agent/backup/README.md.

#include <csignal>

#include "agent/backup/commands/commands.h"
#include "common/log.h"

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  skep::log::to_stderr();
  return skep::backup::run_command_line({argv + 1, argv + argc});
}
