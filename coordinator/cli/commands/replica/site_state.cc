#include "coordinator/cli/commands/replica/site_state.h"

#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/site_support.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/providers/machine_control.h"

namespace skep::coordinator {

std::optional<protocol::SiteStatus> reported_site_status(const View& view) {
  if (view.site) return view.site->status;
  // After the last pairing has ended, the members still know the highest number.
  for (const NodeView& node : view.nodes) {
    if (node.health && node.health->site) return node.health->site;
  }
  return std::nullopt;
}

Result<ClusterState> read_state_with_leadership(const ClusterContext& context, const View& view) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  ClusterState state = read_cluster_state(*ledger);
  if (is_paired(state))
    state.facts.apply({{fact::kLeadership, latest_leadership(state, reported_site_status(view))}});
  return state;
}

Result<protocol::SiteStatus> SiteState::require_role(
    std::initializer_list<protocol::SiteRole> roles) const {
  return operations::require_site_role(reported_site_status(view), roles);
}

Result<SiteState> read_site_state(const ClusterContext& context) {
  SiteState site;
  ASSIGN_OR_RETURN(site.view, read_view(context));
  ASSIGN_OR_RETURN(site.ledger, read_state_with_leadership(context, site.view));
  return site;
}

Result<void> require_writable_site(const ClusterContext& context, const std::string& action) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  const ClusterState state = read_cluster_state(*ledger);
  if (!state.has(fact::kLeadership)) return {};
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  return require_primary_site(state, reported_site_status(view), action);
}

Result<void> link_playgrounds(const ClusterContext& context, const std::string& subnet) {
  if (!context.config.capabilities.on_this_computer || subnet.empty()) return {};
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  return provider->machine_control()->link_to(subnet);
}

}  // namespace skep::coordinator
