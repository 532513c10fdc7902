#include "coordinator/providers/local/terminal.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "common/descriptor.h"

namespace skep::coordinator::local {
namespace {

constexpr char kDetachKey = 0x1d;  // Ctrl-], as in telnet.

/// Keeps the terminal in raw mode for its lifetime.
class RawTerminal {
 public:
  RawTerminal() {
    ::tcgetattr(STDIN_FILENO, &saved_);
    termios raw = saved_;
    ::cfmakeraw(&raw);
    ::tcsetattr(STDIN_FILENO, TCSANOW, &raw);
  }
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;
  ~RawTerminal() { ::tcsetattr(STDIN_FILENO, TCSANOW, &saved_); }

 private:
  termios saved_{};
};

/// Copies available input. Returns false at end of file, on an error or on the detach key.
bool forward_bytes(int from, int to, bool from_keyboard) {
  std::array<char, 4096> buffer;
  const ssize_t bytes_read = ::read(from, buffer.data(), buffer.size());
  if (bytes_read <= 0) return false;
  const char* end = buffer.data() + bytes_read;
  if (from_keyboard && std::find<const char*>(buffer.data(), end, kDetachKey) != end) return false;
  return ::write(to, buffer.data(), static_cast<std::size_t>(bytes_read)) == bytes_read;
}

}  // namespace

Result<void> attach_terminal(const std::string& socket_path) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof name.sun_path) {
    return Error{Code::Invalid, socket_path + ": the socket path is too long"};
  }
  std::memcpy(name.sun_path, socket_path.c_str(), socket_path.size());
  const Descriptor machine(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::connect(machine.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) {
    return Error{Code::Unavailable, socket_path + ": " + std::strerror(errno)};
  }
  std::fputs("Press Ctrl-] to leave the console.\n", stderr);
  const RawTerminal raw;
  std::array<pollfd, 2> fds{pollfd{STDIN_FILENO, POLLIN, 0}, pollfd{machine.get(), POLLIN, 0}};
  for (;;) {
    if (::poll(fds.data(), fds.size(), -1) < 0 && errno != EINTR) return {};
    if (fds[0].revents != 0 && !forward_bytes(STDIN_FILENO, machine.get(), true)) return {};
    if (fds[1].revents != 0 && !forward_bytes(machine.get(), STDOUT_FILENO, false)) return {};
  }
}

}  // namespace skep::coordinator::local
