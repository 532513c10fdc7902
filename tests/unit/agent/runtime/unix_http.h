// A scriptable HTTP server on a Unix socket.

#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace skep::test {

class UnixHttpServer {
 public:
  /// Takes "GET /path" and the request body, and returns the raw response with its headers. The
  /// connection stays open unless the response contains "Connection: close".
  using Handler = std::function<std::string(const std::string& request, const std::string& body)>;

  UnixHttpServer(std::string path, Handler handler);
  UnixHttpServer(const UnixHttpServer&) = delete;
  UnixHttpServer& operator=(const UnixHttpServer&) = delete;
  ~UnixHttpServer();

  std::vector<std::string> requests() const;

 private:
  void serve();
  bool respond(int connection, std::string& text);

  Handler handler_;
  int listening_ = -1;
  std::atomic<bool> stop_{false};
  mutable std::mutex mutex_;
  std::vector<std::string> requests_;
  std::thread thread_;
};

/// Returns a response with Content-Length and any extra `headers` ("Api-Version: 1.41\r\n").
std::string http_response(int status, const std::string& body, const std::string& headers = "");

/// Returns a response whose body lasts until the connection closes.
std::string http_stream(const std::string& body);

}  // namespace skep::test
