#include "agent/reconcilers/host/packages/cluster_store.h"

#include <utility>

#include "agent/reconcilers/host/packages/transaction.h"
#include "common/explanation.h"
#include "common/reasons/docker.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {

Result<void> check_cluster_store(const Facts& facts, const Desired& desired) {
  if (!desired.needs_cluster_store) return {};
  const DockerPackages docker = docker_packages(facts, desired);
  if (!docker.docker_ce && desired.host.os_id == "debian" &&
      protocol::major_version(desired.host) >= 12) {
    return no_classic_engine("docker.io of Debian " + desired.host.os_version +
                             " is built without key-value stores");
  }
  const auto transaction = next_transaction(facts, desired);
  const std::string version =
      transaction ? transaction->docker_version : installed_docker_version(facts, desired);
  if (!protocol::is_too_new_for_classic(version)) return {};

  Error error = no_classic_engine(docker.daemon() + " " + version + " is installed");
  error.message = "Docker " + version + " is too new for a classic swarm";
  // The check before a rebuild treats a member as a new host, but Skep has put its Docker on hold.
  error.explanation.fix.back() =
      facts.joined_quorum || facts.file(kHoldRecordPath)
          ? "To downgrade first, do that, set engine.version to 20.10 and run `skep up`."
          : "Or uninstall Docker from " + desired.node + ", so that Skep installs 20.10.";
  return error;
}

Error no_classic_engine(std::string evidence) {
  return refusal(
      Reason::EngineLacksClusterStore, "no Docker for a classic swarm is available on this system",
      {.cause = "A classic swarm needs Docker 20.10 or older, built with key-value stores. These "
                "versions are out of support.",
       .evidence = {std::move(evidence)},
       .fix = {"Set `swarm: native` in skep.yaml, which is swarm mode.",
               "Or use Debian 11, or docker-ce on Enterprise Linux 7 to 9 or Ubuntu 22.04."}});
}

}  // namespace skep::agent::packages
