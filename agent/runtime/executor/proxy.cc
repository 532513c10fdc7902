#include "agent/runtime/executor/proxy.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <string>

#include "common/descriptor.h"
#include "common/strings.h"

namespace skep::agent::executor {
namespace {

/// A list of sessions has about 300 bytes for each.
constexpr Bytes kMaxProxyResponse = mib(16);

Error proxy_error() {
  return {Code::Unavailable, std::string("HAProxy's admin socket: ") + std::strerror(errno)};
}

}  // namespace

Result<ProxyResponse> call_proxy(std::string_view path, const CallProxy& call) {
  const Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.is_open()) return proxy_error();
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return proxy_error();
  // HAProxy runs the commands of one line, and then closes the connection.
  const std::string line = join(call.commands, ";") + "\n";
  if (::send(socket.get(), line.data(), line.size(), MSG_NOSIGNAL) != std::ssize(line))
    return proxy_error();

  ProxyResponse response;
  std::array<char, 4096> buffer{};
  while (response.text.size() < kMaxProxyResponse.count) {
    pollfd fd{socket.get(), POLLIN, 0};
    if (::poll(&fd, 1, static_cast<int>(call.timeout.count())) == 0)
      return Error{Code::TimedOut, "HAProxy did not respond in " + format_duration(call.timeout)};
    const ssize_t size = ::read(socket.get(), buffer.data(), buffer.size());
    if (size == 0) return response;
    if (size < 0) return proxy_error();
    response.text.append(buffer.data(), static_cast<std::size_t>(size));
  }
  return Error{Code::Corrupt, "HAProxy's response is too long"};
}

}  // namespace skep::agent::executor
