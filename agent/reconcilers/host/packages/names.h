// Lists the packages that a node needs and maps Skep's generic names to the distribution's.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/reconcile/context.h"

namespace skep::agent::packages {

enum class Backend { Apt, Dnf, Yum };

/// Chooses the package manager from os-release. Returns nullopt for an unsupported distribution.
std::optional<Backend> detect_backend(const protocol::HostFacts& host);

/// Returns the generic names of the packages that later reconcilers use. Storage tools are included
/// only as the layout and file system require, because xfsprogs alone pulls in Python.
std::vector<std::string> required_packages(const Context& context);

/// Returns whether the host runs RHEL or a rebuild of it (Enterprise Linux).
bool is_el(const protocol::HostFacts& host);

/// Returns the text of docker-ce.repo, or an empty string if the distribution packages Docker.
std::string docker_repository(const protocol::HostFacts& host);

/// Returns the distribution's packages for a generic name. Other names are returned unchanged.
std::vector<std::string> resolve_name(std::string_view name, Backend backend);

/// Returns whether the package is needed to create or mount the node's volumes.
bool is_storage_package(const std::string& package, Backend backend);

/// Returns the packages whose upgrade restarts Docker.
std::vector<std::string> docker_packages(Backend backend);

/// Returns a program that the package must provide, or an empty string if `name` is not generic.
std::string provided_program(std::string_view name);

}  // namespace skep::agent::packages
