// A read-only HTTP server whose responses are computed on the coordinator's event loop.

#pragma once

#include <memory>
#include <string>

#include "common/result.h"
#include "coordinator/api/http/http_listener.h"

namespace skep::coordinator {

class HttpServer : public HttpListener {
 public:
  /// Calls `handler` on the calling thread for the requests that are waiting. Never blocks.
  virtual void pump(const HttpHandler& handler) = 0;
};

/// Listens on `endpoint`, and fails like start_http_listener().
Result<std::unique_ptr<HttpServer>> listen_http(const std::string& endpoint,
                                                const HttpLimits& limits = {});

}  // namespace skep::coordinator
