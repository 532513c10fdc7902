// A raw TCP client, for tests of the HTTP servers.

#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <string>

#include "common/descriptor.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::coordinator {

/// Connects to the port of `at` ("ADDRESS:PORT") on 127.0.0.1, and sends `bytes`.
inline Descriptor send_to_loopback(const std::string& at, const std::string& bytes) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in name{};
  name.sin_family = AF_INET;
  name.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  name.sin_port = htons(static_cast<std::uint16_t>(std::stoi(at.substr(at.rfind(':') + 1))));
  const timeval timeout{.tv_sec = 20, .tv_usec = 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) {
    return {};
  }
  [[maybe_unused]] const ssize_t sent =
      ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  return socket;
}

/// Reads until the connection closes, until `marker` has arrived if one is given, or for 20 s.
inline std::string receive_until(const Descriptor& socket, const std::string& marker = "") {
  const Tick deadline = SystemClock().now().tick + Duration(20'000);
  std::string text;
  std::array<char, 4096> buffer;
  while ((marker.empty() || !contains(text, marker)) && SystemClock().now().tick < deadline) {
    const ssize_t count = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
    if (count <= 0) break;
    text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return text;
}

}  // namespace skep::coordinator
