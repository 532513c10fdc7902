// Defines Docker's package repository: download.docker.com, or a mirror with the same layout.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

constexpr const char* kRepositoryId = "skep-docker";

struct Repository {
  std::string url;  // For dnf and yum, this contains "$basearch".
  std::string key_url;
};

/// Returns where docker-ce for this host is.
Repository docker_repository(const Desired& desired);

/// Returns the content of the file at repository_path().
std::string repository_text(const Desired& desired);

/// Returns the change that writes the repository's file, or nullopt if that is up to date. The file
/// always requires valid signatures.
std::optional<Change> define_repository(const Facts& facts, const Desired& desired);

/// Returns the change that removes that file, or nullopt if it does not exist.
std::optional<Change> remove_repository(const Facts& facts, const Desired& desired);

/// Returns the change that fetches apt's package lists, and the key of Skep's repository if any.
Change refresh_apt_lists(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::packages
