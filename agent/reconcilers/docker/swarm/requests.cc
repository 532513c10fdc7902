#include "agent/reconcilers/docker/swarm/requests.h"

#include <nlohmann/json.hpp>
#include <utility>

namespace skep::agent::swarm {

Change post(std::string description, std::string path, const nlohmann::json& body,
            Duration timeout) {
  return {.description = std::move(description),
          .effect = CallDocker{.method = "POST",
                               .path = std::move(path),
                               .body = body.is_null() ? "" : body.dump(),
                               .timeout = timeout}};
}

Change leave(std::string description) {
  return post(std::move(description), "/swarm/leave?force=true", nlohmann::json(), kLeaveTimeout);
}

std::string leave_command(const Desired& desired) {
  return "skep ssh " + desired.node + " -- docker swarm leave --force";
}

}  // namespace skep::agent::swarm
