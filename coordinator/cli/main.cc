// skep: the operator's command line, always a client of a coordinator, which it hosts itself where
// none runs.

#include <unistd.h>

#include <csignal>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/cli/commands/call.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/cli/render/trouble.h"

namespace {

/// A CHECK that failed has said where.  Only what a signal's handler may do.
void on_our_mistake(int) {
  constexpr std::string_view kWords =
      "skep: this is its own mistake. What was begun is in the ledger: run the command again.\n"
      "next: report the lines above, with what `skep diagnose > FILE` writes\n";
  [[maybe_unused]] const ssize_t told = ::write(STDERR_FILENO, kWords.data(), kWords.size());
  ::_exit(static_cast<int>(skep::coordinator::Exit::OurMistake));
}

}  // namespace

int main(int count, char** arguments) {
  std::signal(SIGABRT, on_our_mistake);
  using skep::coordinator::ParsedCall;
  const ParsedCall parsed = skep::coordinator::parse_call({arguments + 1, arguments + count});
  if (parsed.run) return skep::coordinator::carry_out(parsed.call);
  if (!parsed.mistake) {
    skep::coordinator::print(parsed.words);
    return 0;
  }
  return skep::coordinator::fail(parsed.call, "", skep::coordinator::Exit::Usage, parsed.words,
                                 {"skep --help"});
}
