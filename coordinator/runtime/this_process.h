// The signals and the standard error of `skep`, which commands and the service share.

#pragma once

#include <string_view>

namespace skep::coordinator {

void print_stderr(std::string_view text);

/// Makes the first SIGINT or SIGTERM only set interrupted(). Repeating the signal ends the process.
void catch_interrupts();
bool interrupted();
/// Lets the command run a last request after an interrupt.
void clear_interrupt();
/// Undoes catch_interrupts(), for work that has no progress to save.
void restore_interrupts();

}  // namespace skep::coordinator
