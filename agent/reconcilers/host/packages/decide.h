// What the package system must do next.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

struct Desired {
  Backend backend = Backend::Apt;
  std::vector<std::string> install;
  std::vector<std::string> hold;
  std::vector<std::string> may_install;  // what may come with an installation of these
  std::vector<std::string> docker;  // whose unit must not start before its disk is mounted
  std::string docker_repository;        // docker-ce.repo; empty: none is wanted
  bool btrfs_unsupported = false;  // and the disk is to have it
  std::string docker_path;
  std::string node;
};

bool needs_docker(const Facts& facts, const Desired& desired);
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// Undoes in update-initramfs.conf what an installation of ours changed for its own time.
std::optional<Change> restore_initramfs_updates(const std::optional<std::string>& config);

/// dnf.conf or yum.conf with these packages excluded from upgrades.
std::string with_excludes(const std::string& config, const std::vector<std::string>& names);

}  // namespace skep::agent::packages
