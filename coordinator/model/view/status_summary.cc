#include "coordinator/model/view/status_summary.h"

#include <algorithm>

#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/model/view/condition_table.h"

namespace skep::coordinator {
namespace {

/// Returns whether MariaDB accepts queries, or garbd votes, even if the node is not fully verified.
bool accepts_clients(const NodeView& node) {
  if (node.condition != NodeCondition::None || !node.health || is_unusable(node)) return false;
  if (node.arbitrator) return node.stage >= protocol::Stage::Bootstrapped;
  const protocol::GaleraSample& sample = node.health->galera;
  return sample.answered && sample.ready && sample.cluster_status == "Primary";
}

}  // namespace

bool is_stalled(const View& view) {
  return std::ranges::count(view.verdict.conditions, Reason::CommitsStalled,
                            &ActiveCondition::reason) > 0;
}

bool is_unusable(const NodeView& node) {
  // A member with a corrupt table keeps its clients if it is the last one.
  const auto is_avoided = [&node](const protocol::MemberVerdict& verdict) {
    return verdict.node == node.name && verdict.usability == protocol::Usability::Corrupt;
  };
  if (node.health && std::ranges::any_of(node.health->routing.members, is_avoided)) return true;
  return std::ranges::any_of(node.verdict.conditions, [](const ActiveCondition& condition) {
    return has_trait(condition.reason, Trait::Unusable);
  });
}

bool serves_clients(const NodeView& node) {
  if (is_unusable(node)) return false;
  const bool is_donor = accepts_clients(node) && node.health->galera.state.starts_with("Donor");
  return is_donor ||
         (node.condition == NodeCondition::None && node.stage == protocol::Stage::Serving);
}

std::size_t serving_count(const View& view) {
  return static_cast<std::size_t>(std::ranges::count_if(view.nodes, serves_clients));
}

std::size_t paused_count(const View& view) {
  return static_cast<std::size_t>(
      std::ranges::count(view.nodes, NodeCondition::Paused, &NodeView::condition));
}

bool is_fully_serving(const View& view) {
  const std::size_t serving = serving_count(view);
  return serving > 0 && serving + paused_count(view) == view.nodes.size();
}

bool has_reached_target(const View& view) {
  if (paused_count(view) == view.nodes.size()) return true;
  if (view.target_stage == protocol::Stage::Serving) return is_fully_serving(view);
  return std::ranges::all_of(view.nodes, [&view](const NodeView& node) {
    return node.condition == NodeCondition::Paused ||
           (node.condition == NodeCondition::None && node.stage >= view.target_stage);
  });
}

bool is_healthy_in_maintenance(const View& view) {
  return view.serving && view.verdict.severity < Severity::Warning &&
         std::ranges::any_of(view.nodes, &NodeView::in_maintenance) &&
         std::ranges::all_of(view.nodes, [](const NodeView& node) {
           return node.in_maintenance || serves_clients(node) ||
                  node.condition == NodeCondition::Paused;
         });
}

bool has_settled_role(const View& view) {
  using protocol::SiteRole;
  if (!view.site) return true;
  const protocol::SiteStatus& status = view.site->status;
  return status.role == (status.writable ? SiteRole::Primary : SiteRole::Replica);
}

std::string describe_closed_site(const View& view) {
  if (!view.site || view.site->status.writable) return "";
  return view.site->source.empty() ? ", but takes no writes"
                                   : " as a replica of " + view.site->source;
}

const NodeView* find_node(const View& view, const NodeId& machine) {
  const auto found = std::ranges::find(view.nodes, machine, &NodeView::name);
  return found == view.nodes.end() ? nullptr : &*found;
}

const OperationView* find_operation(const View& view, OperationId id) {
  const auto found = std::ranges::find(view.operations, id, &OperationView::id);
  return found == view.operations.end() ? nullptr : &*found;
}

const OperationView* current_operation(const View& view) {
  const bool none = view.operations.empty() || is_final(view.operations.back().state);
  return none ? nullptr : &view.operations.back();
}

std::string describe_cluster(const View& view) {
  if (view.down) {
    return view.state_uuid.empty() ? "is stopped and has no data" : "is stopped; its data is kept";
  }
  const auto members = static_cast<std::size_t>(std::ranges::count_if(view.nodes, accepts_clients));
  if (!view.serving && view.rebuild.unfinished) return "is not serving; its rebuild is unfinished";
  if (!view.serving) return "is not serving";
  if (is_stalled(view)) return "cannot commit";
  if (is_healthy_in_maintenance(view)) return "is serving during maintenance";
  if (is_fully_serving(view)) {
    const std::size_t paused = paused_count(view);
    const std::string serving = "is serving" + describe_closed_site(view);
    return paused == 0 ? serving : serving + ", " + plural(paused, "node") + " paused";
  }
  if (members == view.nodes.size()) return "is serving; some members are still being verified";
  return "is degraded, " + std::to_string(members) + " of " + plural(view.nodes.size(), "member") +
         " serving";
}

}  // namespace skep::coordinator
