// Chooses between Docker's own packages (docker-ce) and the distribution's (docker.io).

#pragma once

#include <string>

#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

struct DockerPackages {
  bool docker_ce = false;
  Names versioned;  // The daemon, and the client if it has a package of its own.
  Names runtime;    // What the daemon depends on to run containers.

  const std::string& daemon() const { return versioned.front(); }
};

/// Enterprise Linux has only docker-ce. Debian and Ubuntu get it if engine.repository is set, but
/// a host keeps the kind that it already runs.
DockerPackages docker_packages(const Facts& facts, const Desired& desired);

/// Returns the version of the installed daemon, such as "27.5.1", or "" if there is none.
std::string installed_docker_version(const Facts& facts, const Desired& desired);

/// Checks that Docker is installed, or can be installed without removing anything. Fails with
/// Reason::PackageConflict. Refuses with Reason::ForeignDockerInstalled or BtrfsUnsupported.
Result<void> check_conflicts(const Facts& facts, const Desired& desired);

/// Fails with Reason::DeviceMapperUnsupported if Docker `version`, such as "27.5.1", lacks the
/// storage driver of the node's disk or, before it has one, of the spec. An empty version passes.
Result<void> check_driver_support(const Facts& facts, const Desired& desired,
                                  const std::string& version);

/// Returns the Reason::PackageConflict for installed `packages` that are in the way of `wanted`.
Error conflict_error(const Facts& facts, const Desired& desired, const Names& packages,
                     const std::string& wanted);

}  // namespace skep::agent::packages
