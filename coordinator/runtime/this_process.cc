#include "coordinator/runtime/this_process.h"

#include <ifaddrs.h>
#include <netinet/in.h>
#include <unistd.h>

#include <csignal>

#include "common/files.h"
#include "common/ipv4.h"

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

std::vector<std::string> own_addresses() {
  std::vector<std::string> addresses;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return addresses;
  for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
    if (entry->ifa_addr == nullptr || entry->ifa_addr->sa_family != AF_INET) continue;
    const in_addr address = reinterpret_cast<const sockaddr_in*>(entry->ifa_addr)->sin_addr;
    addresses.push_back(format_ipv4(ntohl(address.s_addr)));
  }
  ::freeifaddrs(first);
  return addresses;
}

bool is_this_computer_a_node() {
  return ::access("/etc/skep/agent.conf", F_OK) == 0;
}

}  // namespace skep::coordinator
