// The coordinator's rules for pairing and seeding (agent/site/README.md), and for what a paired
// cluster may do. A command applies them before it asks for confirmation, and its operation again.
//
// Each `status` is the result of current_site_status().

#pragma once

#include <optional>
#include <string>

#include "coordinator/model/policy_input.h"
#include "protocol/report/site_status.h"

namespace skep::coordinator {

/// Fails with Code::Invalid unless the number, the name, the addresses and the subnet are valid.
Result<void> check_pairing_syntax(const Pairing& pairing);

/// Fails with Reason::PairingRefused if a cluster with these settings cannot be a site.
Result<void> check_site_settings(const Config& config, bool is_promotable);

/// The check for every command that writes applications' data or accounts. Fails with
/// Reason::NotPrimarySite if the cluster is a replica, or if `status` shows that it is closed.
/// `action` completes "cannot ...".
Result<void> require_primary_site(const ClusterState& state,
                                  const std::optional<protocol::SiteStatus>& status,
                                  const std::string& action);
Result<void> require_primary_site(const PolicyInput& input, const std::string& action);

/// Fails with Reason::ClusterIsPaired if the cluster is paired.
Result<void> require_unpaired(const ClusterState& state, const std::string& action,
                              const std::string& cause);

/// Returns the lowest number above all that the ledger and `status` know.
protocol::SiteNumber next_site_number(const ClusterState& state,
                                      const std::optional<protocol::SiteStatus>& status);

/// Checks that the cluster can be paired with `replica`, in place of a pairing of the same name.
Result<void> check_can_pair(const Config& config, const ClusterState& state,
                            const std::optional<protocol::SiteStatus>& status,
                            const Pairing& replica);

/// Return the changes that begin a pairing on the primary, and that end the one called `name`.
FactUpdates record_pairing(const ClusterState& state, const Pairing& replica);
FactUpdates record_unpairing(const ClusterState& state, const std::string& name);

/// Returns whether the cluster is a replica without data, which must never be bootstrapped empty.
bool awaits_seed(const Config& config, const ClusterState& state);

/// Fails with Reason::SeedRefused if the cluster must not be seeded with this pairing.
Result<void> check_can_seed(const Config& config, const ClusterState& state,
                            const std::optional<protocol::SiteStatus>& status,
                            const SeedParams& seed);

/// Returns the changes that make the cluster a replica, with the copy that a restore has staged.
FactUpdates record_seed(const ClusterState& state, const SeedParams& seed);

/// Fails with Reason::ReplicaNotUpgraded unless each replica of a primary reports `series` or a
/// later one. MariaDB cannot follow a server of a later series.
Result<void> check_replicas_have_series(const PolicyInput& input, const std::string& series);

}  // namespace skep::coordinator
