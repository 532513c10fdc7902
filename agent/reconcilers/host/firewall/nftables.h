// Skep's own nftables table, and its openings in the chains of the host's ruleset.
//
// nft does not list a rule as it was written. Each rule therefore has a comment with a fingerprint
// of all of Skep's rules in that chain, and only the comments are compared.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcilers/host/firewall/rules.h"
#include "agent/reconcilers/host/firewall/ruleset.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::firewall {

struct NftPlan {
  std::string script;              // For `nft -f`, after a boot or a flush.
  std::optional<Change> change{};  // Updates the kernel atomically. Nullopt if it is up to date.
};

/// Plans the table that drops all restricted traffic that is not in `allowed`.
NftPlan plan_table(const std::vector<Chain>& chains, const protocol::NodeSpec& spec,
                   const std::vector<Rule>& allowed);

/// Returns the change that deletes that table, or nullopt if it does not exist.
std::optional<Change> delete_table(const std::vector<Chain>& chains);

/// Plans the rules that accept `allowed` in each chain that needs them. An empty `allowed` removes
/// them all.
NftPlan plan_openings(const std::vector<Chain>& chains, const std::vector<Rule>& allowed);

}  // namespace skep::agent::firewall
