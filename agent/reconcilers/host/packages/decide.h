// Decides the next step in installing and holding packages.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

/// All package names are the distribution's.
struct Desired {
  Backend backend = Backend::Apt;
  std::vector<std::string> install;
  /// The packages to protect from upgrades.
  std::vector<std::string> hold;
  /// The packages that Skep might install. Those that are still missing are recorded first, so that
  /// `skep down --purge` removes only what Skep added.
  std::vector<std::string> may_install;
  std::vector<std::string> docker;  // Packages that provide Docker.
  std::string docker_repository;    // The text of docker-ce.repo. Empty if it is not needed.
  bool btrfs_unsupported = false;   // The spec asks for btrfs, but this Docker build lacks it.
  std::string docker_path;
  std::string node;
};

/// Returns whether a Docker package is missing.
bool needs_docker(const Facts& facts, const Desired& desired);
/// Returns the next step. Refuses with Reason::ForeignDockerInstalled or Reason::BtrfsUnsupported.
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// Given update-initramfs.conf, returns the change that resumes updates if Skep suspended them.
std::optional<Change> restore_initramfs_updates(const std::optional<std::string>& config);

/// Returns the text of dnf.conf or yum.conf with `names` excluded from upgrades.
std::string with_excludes(const std::string& config, const std::vector<std::string>& names);

}  // namespace skep::agent::packages
