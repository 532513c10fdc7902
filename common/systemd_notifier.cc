#include "common/systemd_notifier.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cstddef>

namespace skep {

SystemdNotifier::SystemdNotifier(const std::string& socket) : socket_(socket) {
  if (socket_.empty()) return;
  descriptor_ = Descriptor(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

void SystemdNotifier::ready(std::string_view message) {
  std::string status(message);
  std::replace(status.begin(), status.end(), '\n', ' ');
  send((ready_sent_ ? "STATUS=" : "READY=1\nSTATUS=") + status);
  ready_sent_ = true;
}

void SystemdNotifier::ping_watchdog() {
  send("WATCHDOG=1");
}

void SystemdNotifier::stopping() {
  send("STOPPING=1");
}

void SystemdNotifier::send(const std::string& text) {
  if (!descriptor_.is_open()) return;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::size_t size = std::min(socket_.size(), sizeof address.sun_path - 1);
  std::copy_n(socket_.data(), size, address.sun_path);
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';  // An abstract socket address.
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + size);
  // Errors are ignored: the watchdog ping and the status are sent repeatedly.
  [[maybe_unused]] const ssize_t sent =
      ::sendto(descriptor_.get(), text.data(), text.size(), MSG_NOSIGNAL,
               reinterpret_cast<const sockaddr*>(&address), length);
}

}  // namespace skep
