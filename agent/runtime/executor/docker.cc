#include "agent/runtime/executor/docker.h"

#include <algorithm>

#include "agent/clients/docker.h"
#include "agent/runtime/executor/file_limit.h"
#include "common/strings.h"

namespace skep::agent::executor {
namespace {

/// The newest Docker API version (1.N) that Skep knows. Newer daemons still accept it.
constexpr int kMaxDockerApiMinor = 47;

}  // namespace

Result<std::string> choose_api_version(const std::string& daemon_version) {
  int minor = 0;
  const std::string_view text(daemon_version);
  if (text.starts_with("1.")) {
    if (parse_integer_into(text.substr(2), minor)) {
      return "v1." + std::to_string(std::min(minor, kMaxDockerApiMinor));
    }
  }
  return Error{Code::Invalid, "unrecognized API version \"" + daemon_version + "\""};
}

Result<HttpResult> Docker::call(const CallDocker& call) {
  if (version_.empty()) {
    auto negotiated = negotiate(call.timeout);
    if (!negotiated) return std::move(negotiated).error().within("docker");
  }
  HttpCall http{call.method, "http://docker/" + version_ + call.path, socket_,
                docker::with_file_limit(call, container_file_limit()).body};
  http.timeout = call.timeout;
  http.idle_timeout = call.idle_timeout;
  http.body_file = call.body_file;
  http.registry_auth = call.registry_auth;
  auto result = http_.call(http);
  if (result) return result;
  // The daemon may be restarting after an upgrade.
  if (result.error().code == Code::Unavailable) version_.clear();
  return std::move(result).error().within("docker");
}

Result<void> Docker::negotiate(Duration timeout) {
  HttpCall ping{"GET", "http://docker/_ping", socket_, ""};
  ping.timeout = timeout;
  RETURN_IF_ERROR(http_.call(ping));
  ASSIGN_OR_RETURN(version_, choose_api_version(http_.header("Api-Version")));
  return {};
}

}  // namespace skep::agent::executor
