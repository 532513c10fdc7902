#include "agent/runtime/executor/dial.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "common/descriptor.h"

namespace skep::agent::executor {
namespace {

struct Address {
  sockaddr_storage storage{};
  socklen_t size = 0;
};

Result<Address> parse_address(const Dial& dial) {
  Address out;
  auto* ipv4 = reinterpret_cast<sockaddr_in*>(&out.storage);
  if (::inet_pton(AF_INET, dial.address.c_str(), &ipv4->sin_addr) == 1) {
    ipv4->sin_family = AF_INET;
    ipv4->sin_port = htons(dial.port);
    out.size = sizeof *ipv4;
    return out;
  }
  auto* ipv6 = reinterpret_cast<sockaddr_in6*>(&out.storage);
  if (::inet_pton(AF_INET6, dial.address.c_str(), &ipv6->sin6_addr) == 1) {
    ipv6->sin6_family = AF_INET6;
    ipv6->sin6_port = htons(dial.port);
    out.size = sizeof *ipv6;
    return out;
  }
  return Error{Code::Invalid, "\"" + dial.address + "\" is not an IP address"};
}

DialResult connect_result(int error) {
  if (error == 0) return {DialOutcome::Connected, "connected"};
  if (error == ECONNREFUSED) return {DialOutcome::Refused, "refused"};
  return {DialOutcome::NoResponse, std::strerror(error)};
}

}  // namespace

Result<DialResult> dial(const Dial& dial) {
  ASSIGN_OR_RETURN(auto address, parse_address(dial));
  const Descriptor socket(
      ::socket(address.storage.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.is_open()) return Error{Code::Unavailable, std::strerror(errno)};
  const auto* to = reinterpret_cast<const sockaddr*>(&address.storage);
  if (::connect(socket.get(), to, address.size) == 0) return connect_result(0);
  if (errno != EINPROGRESS) return connect_result(errno);

  pollfd fd{socket.get(), POLLOUT, 0};
  const int ready = ::poll(&fd, 1, static_cast<int>(dial.timeout.count()));
  if (ready == 0)
    return DialResult{DialOutcome::NoResponse, "timed out after " + format_duration(dial.timeout)};
  if (ready < 0) return Error{Code::Unavailable, std::strerror(errno)};
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  return connect_result(error);
}

}  // namespace skep::agent::executor
