// A read-only HTTP or HTTPS server that computes its responses on its own worker threads.

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/result.h"
#include "common/secret.h"
#include "common/time.h"
#include "common/units.h"
#include "coordinator/api/http/tls_context.h"

namespace skep::coordinator {

/// A GET or HEAD request. The server itself rejects other methods with status 405.
struct HttpRequest {
  std::string path;        // Percent-decoded and without the query, such as "/metrics".
  Secret authorization{};  // The value of that header.
};

/// The pause between two calls of HttpResponse::stream.
inline constexpr Duration kHttpStreamInterval{250};

struct HttpResponse {
  int status = 200;
  std::string type = "text/plain; charset=utf-8";
  std::string body;
  std::map<std::string, std::string> headers{};
  /// Replaces `body` if it is set. Returns the next part, which may be empty, or nullopt to end.
  std::function<std::optional<std::string>()> stream{};
};

using HttpHandler = std::function<HttpResponse(const HttpRequest& request)>;

/// The defaults suit Prometheus, which opens one or two connections, sends about 500 bytes and
/// gives up after 10 s.
struct HttpLimits {
  std::size_t connections = 16;  // Further clients wait in the listen backlog.
  Bytes request_size = kib(8);   // The request line and all headers together.
  Duration timeout{10'000};      // For the whole request, and for each part of the response.
};

/// Serves one request per connection. The destructor closes all connections without waiting for
/// clients.
class HttpListener {
 public:
  virtual ~HttpListener() = default;

  /// Returns the bound address and port, such as "127.0.0.1:9641".
  virtual std::string endpoint() const = 0;
};

/// Listens on `endpoint`, an IPv4 "ADDRESS:PORT". Port 0 selects a free port. `handler` must be
/// thread-safe. Fails with Code::Invalid if `endpoint` is malformed, and with Code::Unavailable if
/// it cannot be bound.
Result<std::unique_ptr<HttpListener>> start_http_listener(const std::string& endpoint,
                                                          HttpHandler handler,
                                                          const HttpLimits& limits,
                                                          TlsContext tls = {});

}  // namespace skep::coordinator
