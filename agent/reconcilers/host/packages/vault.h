// Points CentOS 7 and Stream 8 at vault.centos.org, because their mirrors were shut down in 2024.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Returns the repository files that may name the former mirrors. Empty for other systems.
Names vault_files(const protocol::HostFacts& host);

/// Returns the next change to such a file. Repositories on other servers are left alone.
std::optional<Change> switch_to_vault(const Facts& facts, const Desired& desired);

/// Returns the next change that undoes switch_to_vault().
std::optional<Change> switch_from_vault(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::packages
