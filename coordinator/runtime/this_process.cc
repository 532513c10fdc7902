#include "coordinator/runtime/this_process.h"

#include <unistd.h>

#include <csignal>

#include "common/files.h"

namespace skep::coordinator {
namespace {

volatile std::sig_atomic_t interrupts = 0;

void on_interrupt(int signal) {
  interrupts = 1;
  std::signal(signal, SIG_DFL);
}

}  // namespace

void print_stderr(std::string_view text) {
  (void)write_all(STDERR_FILENO, text);
}

void catch_interrupts() {
  std::signal(SIGINT, on_interrupt);
  std::signal(SIGTERM, on_interrupt);
  std::signal(SIGPIPE, SIG_IGN);
}

void restore_interrupts() {
  for (const int number : {SIGINT, SIGTERM}) std::signal(number, SIG_DFL);
}

void clear_interrupt() {
  interrupts = 0;
}

bool interrupted() {
  return interrupts != 0;
}

}  // namespace skep::coordinator
