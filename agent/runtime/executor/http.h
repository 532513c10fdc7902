// A blocking HTTP client for local services, on a Unix socket or one of the node's addresses.

#pragma once

#include <atomic>
#include <string>

#include "agent/effects/effect.h"
#include "common/curl.h"
#include "common/time.h"

namespace skep::agent::executor {

/// Short, because a local connection succeeds or fails at once.
inline constexpr Duration kHttpConnectTimeout{2'000};

struct HttpCall {
  std::string method;
  std::string url;          // "http://docker/v1.41/info"
  std::string unix_socket;  // Empty for TCP.
  std::string body;         // JSON, or empty.
  Duration timeout{10'000};
  /// If positive, the response is a stream: the request fails after this long without data, and
  /// only the start and end of the body are kept.
  Duration idle_timeout{0};
  std::string body_file{};  // If set, the path of a tar archive to send instead of `body`.
  Secret registry_auth{};   // If set, the value of the X-Registry-Auth header.
  Secret consul_token{};    // If set, the value of the X-Consul-Token header.
  std::string identity{};   // For HTTPS: the directory of an InstallIdentity.
};

/// Reuses its connections. Not thread-safe.
class Http {
 public:
  /// Setting `cancel` aborts the current request. It must outlive this object.
  explicit Http(const std::atomic<bool>& cancel) : cancel_(cancel) {}

  /// Returns the response, whatever its status. Fails with Code::TimedOut on either timeout,
  /// Code::Invalid if the body exceeds 8 MiB, and Code::Unavailable for any other failure.
  Result<HttpResult> call(const HttpCall& call);

  /// Returns a header of the last response, or "" if it is absent.
  std::string header(const std::string& name) const {
    return curl_.response_header(name).value_or("");
  }

 private:
  const std::atomic<bool>& cancel_;
  Curl curl_;
};

}  // namespace skep::agent::executor
