#include "agent/reconcilers/docker/engine/cluster_store.h"

#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::engine {
namespace {

constexpr const char* kStoreContainer = "consul";

}  // namespace

std::optional<CallDocker> store_probe(const Facts& facts, const Desired& desired) {
  if (!desired.uses_store || facts.info || facts.service.active != "active") return std::nullopt;
  return docker::inspect_container(kStoreContainer);
}

std::optional<Decision> unblock_store(const Facts& facts, const Desired& desired) {
  if (!facts.store_container) return std::nullopt;
  if (facts.store_container->status == "paused") {
    return Change{.description = "unpause the Consul container: Docker is waiting for it",
                  .effect = CallDocker{.method = "POST", .path = "/containers/consul/unpause"},
                  .restores_service = true};
  }
  if (!facts.store_container->running()) return std::nullopt;
  if (desired.hung) {
    return Change{.description = "remove the Consul container: Docker is waiting for it",
                  .effect = docker::remove_container(kStoreContainer),
                  .disruptive = true,
                  .restores_service = true,
                  .reprobe_on_failure = true};
  }
  return Wait{.reason = Reason::AwaitingClusterStore,
              .message = "Docker answers only requests that do not need Consul",
              .explanation = {.cause = "This node's Consul may be frozen, or cut off from the "
                                       "servers. It is restarted if that lasts for a minute.",
                              .evidence = {"GET /info fails, but inspecting a container works"},
                              .fix = {"skep logs " + desired.node + " --container consul"}}};
}

void explain_unsupported_store(const Facts& facts, const Desired& desired, Change& start) {
  // The first message is from Debian 12's build of 20.10. Docker 23 and later name the key.
  const bool unsupported = contains(facts.complaint, "discovery service not supported") ||
                           contains(facts.complaint, "cluster-store");
  if (!desired.uses_store || !unsupported) return;
  start.failure_reason = Reason::EngineLacksClusterStore;
  start.failure_explanation.cause =
      "This Docker has no cluster store. A classic swarm needs docker-ce 20.10, or the docker.io "
      "of Debian 11.";
  start.failure_explanation.fix = {"Install one of these on " + desired.node + ".",
                                   "Or set `swarm: native` in skep.yaml, and run `skep rebuild`."};
}

}  // namespace skep::agent::engine
