// Decisions about the databases, users and init scripts of skep.yaml: where they are applied, what
// the ledger records about that, and what `skep plan` shows.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// How long a member of a paired primary may take to open, once it is serving.
inline constexpr Duration kMemberOpeningTimeout{30'000};

/// Returns a description of each entry, by its key in skep.yaml.
std::map<std::string, std::string> describe_accounts(const AccountsConfig& accounts);

/// Returns the accounts for an ApplyAccounts or RunInitScripts task. A site that is or was paired
/// locks only the users that it has applied itself.
protocol::AccountsSpec accounts_to_apply(const Config& config, const ClusterState& state);

/// Returns a serving member that is not paused, or null. The writer is preferred, because its
/// clients can then use a change as soon as it is made.
const NodeState* choose_account_member(const PolicyInput& input);

/// Returns whether the cluster is paired, and the node has not reported that it accepts writes.
bool is_closed_member(const ClusterState& state, const NodeState& node);

/// Returns the facts to store after a successful ApplyAccounts or RunInitScripts task.
FactUpdates record_accounts(const PolicyInput& input, protocol::TaskKind task,
                            const protocol::AccountsResult& result);

/// Appends a line for each entry that differs from `applied`, which is AccountsView::applied.
void add_account_changes(const std::map<std::string, std::string>& applied,
                         const AccountsConfig& desired, std::vector<PlanLine>& lines);

/// Returns the facts that make `skep plan` list the init scripts again. Restored data has its own
/// record of them, from which the next `skep up` learns which ones have not run.
FactUpdates forget_init_scripts(const ClusterState& state);

}  // namespace skep::coordinator
