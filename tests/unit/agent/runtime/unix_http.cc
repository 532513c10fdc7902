#include "tests/unit/agent/runtime/unix_http.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <map>

namespace skep::test {
namespace {

constexpr int kPollIntervalMs = 10;

std::size_t body_length(const std::string& head) {
  const auto pos = head.find("Content-Length: ");
  return pos == std::string::npos ? 0 : std::strtoul(head.c_str() + pos + 16, nullptr, 10);
}

}  // namespace

UnixHttpServer::UnixHttpServer(std::string path, Handler handler) : handler_(std::move(handler)) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  std::strncpy(name.sun_path, path.c_str(), sizeof name.sun_path - 1);
  listening_ = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (::bind(listening_, reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) std::abort();
  if (::listen(listening_, 8) != 0) std::abort();
  thread_ = std::thread([this] { serve(); });
}

UnixHttpServer::~UnixHttpServer() {
  stop_ = true;
  thread_.join();
  ::close(listening_);
}

std::vector<std::string> UnixHttpServer::requests() const {
  const std::lock_guard lock(mutex_);
  return requests_;
}

void UnixHttpServer::serve() {
  std::map<int, std::string> open;  // The incomplete request on each connection.
  while (!stop_) {
    std::vector<pollfd> fds{{listening_, POLLIN, 0}};
    for (const auto& [connection, text] : open) fds.push_back({connection, POLLIN, 0});
    if (::poll(fds.data(), fds.size(), kPollIntervalMs) < 1) continue;
    for (const auto& item : fds) {
      if (item.revents == 0) continue;
      if (item.fd == listening_) {
        open[::accept4(listening_, nullptr, nullptr, SOCK_CLOEXEC)];
      } else if (!respond(item.fd, open[item.fd])) {
        ::close(item.fd);
        open.erase(item.fd);
      }
    }
  }
  for (const auto& [connection, text] : open) ::close(connection);
}

bool UnixHttpServer::respond(int connection, std::string& text) {
  char buffer[4096];
  const ssize_t bytes_read = ::read(connection, buffer, sizeof buffer);
  if (bytes_read <= 0) return false;
  text.append(buffer, static_cast<std::size_t>(bytes_read));
  const auto end = text.find("\r\n\r\n");
  if (end == std::string::npos || text.size() < end + 4 + body_length(text)) return true;
  const std::string request = text.substr(0, text.find(" HTTP/"));
  {
    const std::lock_guard lock(mutex_);
    requests_.push_back(request);
  }
  const std::string response = handler_(request, text.substr(end + 4));
  text.clear();
  return ::send(connection, response.data(), response.size(), MSG_NOSIGNAL) >= 0 &&
         response.find("Connection: close") == std::string::npos;
}

std::string http_response(int status, const std::string& body, const std::string& headers) {
  return "HTTP/1.1 " + std::to_string(status) + " Status\r\n" + headers +
         "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

std::string http_stream(const std::string& body) {
  return "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" + body;
}

}  // namespace skep::test
