// Names: what a node needs, and what its distribution calls that.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/reconcile/context.h"

namespace skep::agent::packages {

enum class Backend { Apt, Dnf, Yum };

/// By os-release; nothing where neither family is known.
std::optional<Backend> detect_backend(const protocol::HostFacts& host);

/// What the rooms after this one call, by our own names: only what this host's disk
/// layout and file system ask for, since xfsprogs alone brings a whole Python.
std::vector<std::string> required_packages(const Context& context);

/// RHEL and its rebuilds: their engine's packages know no btrfs.
bool is_el(const protocol::HostFacts& host);

/// The text of docker-ce.repo; empty where the distribution has an engine of its own.
std::string docker_repository(const protocol::HostFacts& host);

/// The distribution's packages for one of our names; another name stands for itself.
std::vector<std::string> resolve_name(std::string_view name, Backend backend);

/// The node's own volumes are made and mounted with it.
bool is_storage_package(const std::string& package, Backend backend);

/// Packages whose upgrade restarts the engine.
std::vector<std::string> docker_packages(Backend backend);

/// A program that must be there once the package is; empty for a name not in the table.
std::string provided_program(std::string_view name);

}  // namespace skep::agent::packages
