// Protects Docker from upgrades, so that none restarts it on all nodes in one night. apt has holds
// for this. dnf and yum get an `exclude=` line in their configuration.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Returns the change that holds the installed Docker packages, unless they are held.
std::optional<Change> hold_docker(const Facts& facts, const Desired& desired);

/// Returns the next change that releases Skep's holds. The operator's own holds stay.
std::optional<Change> release_holds(const Facts& facts, const Desired& desired);

/// Returns the names that the text of dnf.conf or yum.conf excludes.
Names parse_excludes(const std::string& config);

}  // namespace skep::agent::packages
