// The applied configuration: a copy of skep.yaml as the last `up` or `recover` used it.
//
// The service (`skep serve`) uses this copy, so edits have no effect until the next `up`.
// The same goes for the defaults of a newer Skep, so the copy has the version that saved it.
// With `hosts_from`, the copy ends with the hosts that were applied (config/host_list.h).
// It lacks the options of galera.config_file. The ledger has the options that the members use.

#pragma once

#include <memory>
#include <variant>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

/// Like load_context(), but prefers the applied configuration, so that the service still starts
/// when skep.yaml is half edited or missing.
Result<ClusterContext> load_applied_context(const std::string& config,
                                            ConfigFindings* findings = nullptr);

/// Atomically saves the current skep.yaml as the applied configuration.
Result<void> save_applied_config(const ClusterContext& context);

/// Returns true if skep.yaml is identical to the applied configuration.
bool is_applied(const ClusterContext& context);

/// Returns false if this user is denied access to the applied configuration.
bool can_read_applied_config(const ClusterContext& context);

/// Returns the applied configuration, or the current one if it is missing, unreadable or invalid.
Config applied_config(const ClusterContext& context);

/// Returns the host list of the applied configuration, or "" if there is none. It includes the host
/// keys that came with any saved machine settings, as operating_config() does.
std::string applied_host_list(const ClusterContext& context);

/// Saves the machine settings (size, operating system) of the current skep.yaml for new machines,
/// without applying the rest of it. They are used until save_applied_config() supersedes them.
Result<void> save_machine_settings(const ClusterContext& context);

/// Returns the configuration for monitoring and for operations: the applied one, with any saved
/// machine settings.
Config operating_config(const ClusterContext& context);

/// Returns the configuration for `skep down`: operating_config(), with the nodes of the current
/// skep.yaml and the ways to reach them. No node may be left running because it has moved.
Config teardown_config(const ClusterContext& context);

/// Checks that skep.yaml can be applied to the existing cluster.
///
/// Fails with Reason::ImmutableSetting if it changes a value that all nodes must share, because the
/// first node to apply it would drop out of the cluster, or an option that the data files depend
/// on. Fails with Reason::ClusterMismatch if it renames the cluster, and with
/// Reason::PairingRefused if it takes away what a pairing needs.
/// The kind of swarm may change only if the command `rebuilds`, or finishes an erasure.
Result<void> check_config_change(const ClusterContext& context, const Ledger& ledger,
                                 bool rebuilds = false);

}  // namespace skep::coordinator
