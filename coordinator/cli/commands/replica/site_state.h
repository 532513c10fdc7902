// How commands learn of the cluster's part in a pairing.

#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <variant>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/ledger/operation.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns what the nodes in `view` have reported, like current_site_status().
std::optional<protocol::SiteStatus> reported_site_status(const View& view);

/// Returns the ledger's content, with the leadership in `view` if that is later. The ledger lags if
/// no coordinator has run since the other site began a switch.
Result<ClusterState> read_state_with_leadership(const ClusterContext& context, const View& view);

/// What a command that changes roles looks at before it asks the operator.
struct SiteState {
  View view;
  ClusterState ledger;

  /// Returns the nodes' report if it has one of `roles`. Otherwise fails with
  /// Reason::WrongSiteRole.
  Result<protocol::SiteStatus> require_role(std::initializer_list<protocol::SiteRole> roles) const;

  /// Returns the parameters of the present operation if it is of this kind, and has not failed.
  template <typename Params>
  std::optional<Params> unfinished() const {
    const Operation* operation = current_operation(ledger);
    if (operation == nullptr || operation->failure) return std::nullopt;
    const auto* params = std::get_if<Params>(&operation->params);
    return params != nullptr ? std::optional(*params) : std::nullopt;
  }
};
Result<SiteState> read_site_state(const ClusterContext& context);

/// Applies require_primary_site() (policy/maintenance/pairing.h) for a command that writes to the
/// database itself. It asks the nodes only if the cluster has ever been paired.
Result<void> require_writable_site(const ClusterContext& context, const std::string& action);

/// If the machines run on this computer, connects them to the playground that has `subnet`.
Result<void> link_playgrounds(const ClusterContext& context, const std::string& subnet);

}  // namespace skep::coordinator
