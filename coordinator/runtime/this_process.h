// The signals, the standard error and the addresses of `skep`, which commands and the service
// share.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace skep::coordinator {

void print_stderr(std::string_view text);

/// Makes the first SIGINT or SIGTERM only set interrupted(). Repeating the signal ends the process.
void catch_interrupts();
bool interrupted();
/// Lets the command run a last request after an interrupt.
void clear_interrupt();
/// Undoes catch_interrupts(), for work that has no progress to save.
void restore_interrupts();

/// Returns the IPv4 addresses of this machine's interfaces.
std::vector<std::string> own_addresses();

/// Returns whether an agent of any cluster is installed on this machine.
bool is_this_computer_a_node();

}  // namespace skep::coordinator
