// Calls the Docker Engine API over its Unix socket.

#pragma once

#include <string>

#include "agent/effects/effect.h"
#include "agent/runtime/executor/http.h"

namespace skep::agent::executor {

constexpr const char* kDockerSocket = "/run/docker.sock";

class Docker {
 public:
  /// `http` must outlive this object.
  explicit Docker(Http& http, std::string socket = kDockerSocket)
      : http_(http), socket_(std::move(socket)) {}

  /// Sends one request, after negotiating the API version if necessary. Fails like Http::call().
  Result<HttpResult> call(const CallDocker& call);

 private:
  Result<void> negotiate(Duration timeout);

  Http& http_;
  std::string socket_;
  std::string version_;  // "v1.41", or empty if it must be negotiated.
};

/// Returns the URL prefix ("v1.41") for the daemon's API version ("1.41"), capped at the newest
/// that Skep knows. Fails with Code::Invalid for anything but "1.N".
Result<std::string> choose_api_version(const std::string& daemon_version);

}  // namespace skep::agent::executor
