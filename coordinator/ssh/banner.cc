#include "coordinator/ssh/banner.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string_view>

#include "common/descriptor.h"

namespace skep::coordinator::install {
namespace {

constexpr std::string_view kBannerPrefix = "SSH-";  // RFC 4253, 4.2

bool poll_socket(int socket, short events, Duration timeout) {
  pollfd entry{socket, events, 0};
  return ::poll(&entry, 1, static_cast<int>(timeout.count())) > 0;
}

std::optional<sockaddr_in> ipv4_endpoint(const std::string& address, std::uint16_t port) {
  sockaddr_in name{};
  name.sin_family = AF_INET;
  name.sin_port = htons(port);
  if (::inet_pton(AF_INET, address.c_str(), &name.sin_addr) != 1) return std::nullopt;
  return name;
}

Result<Descriptor> open_connection(const sockaddr_in& name, Duration timeout) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const int connected =
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name);
  if (connected != 0 && errno != EINPROGRESS) return Error{Code::Unavailable, std::strerror(errno)};
  if (!poll_socket(socket.get(), POLLOUT, timeout))
    return Error{Code::Unavailable, "connection timed out"};
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0) return Error{Code::Unavailable, std::strerror(error)};
  return socket;
}

/// Returns an error message, or "" if the banner arrived.
std::string try_read_banner(const sockaddr_in& name, Duration timeout) {
  const auto socket = open_connection(name, timeout);
  if (!socket) return socket.error().message;
  // A forwarded port accepts connections before the machine behind it is up.
  if (!poll_socket(socket->get(), POLLIN, timeout)) return "connected, but received no SSH banner";
  std::array<char, 4> buffer;
  const ssize_t bytes_read = ::read(socket->get(), buffer.data(), buffer.size());
  const bool has_banner = bytes_read == 4 && std::string_view(buffer.data(), 4) == kBannerPrefix;
  return has_banner ? "" : "connected, but received no SSH banner";
}

}  // namespace

Result<void> check_port_is_open(const std::string& address, std::uint16_t port, Duration timeout) {
  const auto name = ipv4_endpoint(address, port);
  if (!name) return Error{Code::Invalid, address + " is not an IPv4 address"};
  auto socket = open_connection(*name, timeout);
  if (!socket) return std::move(socket).error().within(address + ":" + std::to_string(port));
  return {};
}

Result<void> wait_for_banner(const std::string& address, std::uint16_t port, Duration timeout,
                             Duration first_attempt_timeout) {
  const auto name = ipv4_endpoint(address, port);
  if (!name) return {};
  const SystemClock clock;
  const Tick start = clock.now().tick;
  std::string last_error;
  Duration attempt_timeout = first_attempt_timeout;
  do {
    last_error = try_read_banner(*name, attempt_timeout);
    if (last_error.empty()) return {};
    // Start with short attempts: a connection opened before the machine's network is up just hangs.
    if (clock.now().tick - start >= 2 * attempt_timeout) attempt_timeout *= 2;
    ::poll(nullptr, 0, static_cast<int>(kBannerRetryInterval.count()));
  } while (clock.now().tick - start < timeout);
  return Error{Code::Unavailable, address + ":" + std::to_string(port) + ": " + last_error};
}

}  // namespace skep::coordinator::install
