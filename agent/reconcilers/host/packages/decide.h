// What the package system must do next.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

struct Wanted {
  Backend backend = Backend::Apt;
  std::vector<std::string> install;
  std::vector<std::string> hold;
  std::vector<std::string> brings;  // what may come with an installation of these
  std::vector<std::string> engine;  // whose unit must not start before its disk is mounted
  std::string engine_source;        // docker-ce.repo; empty: none is wanted
  bool engine_lacks_btrfs = false;  // and the disk is to have it
  std::string docker_path;
  std::string node;
};

bool lacks_engine(const Facts& facts, const Wanted& wanted);
Result<Decision> decide(const Facts& facts, const Wanted& wanted);

/// Undoes in update-initramfs.conf what an installation of ours changed for its own time.
std::optional<Change> free_initramfs(const std::optional<std::string>& config);

/// dnf.conf or yum.conf with these packages excluded from upgrades.
std::string excluding(const std::string& config, const std::vector<std::string>& names);

}  // namespace skep::agent::packages
