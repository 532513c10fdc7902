// Lists the tools that a node needs, and their packages in each distribution.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/reconcilers/context.h"

namespace skep::agent::packages {

using Names = std::vector<std::string>;

enum class Backend { Apt, Dnf, Yum };

/// Chooses the package manager from os-release. Returns nullopt for an unsupported distribution.
std::optional<Backend> detect_backend(const protocol::HostFacts& host);

/// Returns "apt-get", "dnf" or "yum".
std::string manager_program(Backend backend);

struct Tool {
  std::string_view program;
  std::string_view debian;
  std::string_view el;  // Empty if Docker's package depends on it.

  std::string_view package(Backend backend) const { return backend == Backend::Apt ? debian : el; }
};

/// Returns the tools that later reconcilers use, apart from Docker. Storage tools are included only
/// as the layout and file system require, because xfsprogs alone pulls in Python.
std::vector<Tool> required_tools(const Context& context);

/// Returns the packages for the encryption that the spec asks for.
Names encryption_packages(const Context& context, Backend backend);

/// Returns whether a new disk would get the LVM layout.
bool uses_lvm(const Context& context);

/// Returns the packages that may be needed to create or mount the node's volumes.
Names storage_packages(Backend backend);

}  // namespace skep::agent::packages
