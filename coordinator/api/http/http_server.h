// A read-only HTTP server whose responses are computed on the coordinator's event loop.

#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "common/result.h"
#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

/// A GET or HEAD request. The server itself rejects other methods with status 405.
struct HttpRequest {
  std::string path;  // Percent-decoded and without the query, such as "/metrics".
};

struct HttpResponse {
  int status = 200;
  std::string type = "text/plain; charset=utf-8";
  std::string body;
};

/// The defaults suit Prometheus, which opens one or two connections, sends about 500 bytes and
/// gives up after 10 s.
struct HttpLimits {
  std::size_t connections = 16;  // Further clients wait in the listen backlog.
  Bytes request_size = kib(8);   // The request line and all headers together.
  Duration timeout{10'000};      // From accepting a connection to the end of its response.
};

/// Worker threads do the network I/O, one request per connection. The destructor closes all
/// connections without waiting for clients.
class HttpServer {
 public:
  using Handler = std::function<HttpResponse(const HttpRequest& request)>;

  virtual ~HttpServer() = default;

  /// Calls `handler` on the calling thread for the requests that are waiting. Never blocks.
  virtual void pump(const Handler& handler) = 0;

  /// Returns the bound address and port, such as "127.0.0.1:9641".
  virtual std::string endpoint() const = 0;
};

/// Listens on `endpoint`, an IPv4 "ADDRESS:PORT". Port 0 selects a free port. Fails with
/// Code::Invalid if `endpoint` is malformed, and with Code::Unavailable if it cannot be bound.
Result<std::unique_ptr<HttpServer>> listen_http(const std::string& endpoint,
                                                const HttpLimits& limits = {});

}  // namespace skep::coordinator
