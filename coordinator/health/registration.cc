#include "coordinator/health/registration.h"

#include "common/reasons/clients.h"

namespace skep::coordinator {

void check_registration(const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  const auto& problems = node.health->registration_problems;
  if (problems.empty()) return;
  conditions.warn(Reason::ContainerNotRegistered, problems.front()).explanation = {
      .cause =
          "A container's published ports are not in Consul. A service name has up to 63 letters, "
          "digits, hyphens and underscores, and is not consul, galera or mariadb. The database is "
          "not affected.",
      .evidence = problems,
      .fix = {"Recreate the container with another SERVICE_NAME or SERVICE_TAGS, or with "
              "SERVICE_IGNORE=true.",
              "skep up  # if Consul rejects a change: restores the node's policy"}};
}

}  // namespace skep::coordinator
