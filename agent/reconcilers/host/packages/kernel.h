// The kernel modules that Docker and LVM need, and the packages that have them.

#pragma once

#include <optional>
#include <string_view>

#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// EL 10 has xt_addrtype, without which Docker does not start, in one such package for each kernel.
constexpr std::string_view kExtraModulesPackage = "kernel-modules-extra";

/// Returns the modules to load. A container needs none, because it uses its host's kernel.
Names required_modules(const Context& context);

/// Returns the full names of kExtraModulesPackage for the running kernel and, on a new node, for
/// newer installed kernels. The plain name would select only the newest kernel in the repository.
/// Empty on systems other than EL 10 and later. Source: docker-ce-packaging issue 1340.
Names module_packages(const Facts& facts, const Desired& desired);

/// Returns the change that loads the modules now and at each boot, unless that has been done or the
/// node has joined the cluster. It fails with Reason::KernelModuleMissing.
std::optional<Change> load_modules(const Facts& facts, const Desired& desired);

/// Explains how to get a kernel that has the modules.
Explanation explain_missing_modules(const Desired& desired);

}  // namespace skep::agent::packages
