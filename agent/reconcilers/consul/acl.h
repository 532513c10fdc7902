// Maintains the cluster's ACL policies and tokens. See "Access control" in README.md.

#pragma once

#include <optional>

#include "agent/reconcilers/consul/decide.h"

namespace skep::agent::consul {

/// Returns the change that creates what is missing and revokes what is obsolete. Returns nullopt if
/// there is nothing to do, or if this node could not list the tokens.
std::optional<Change> update_acl(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
