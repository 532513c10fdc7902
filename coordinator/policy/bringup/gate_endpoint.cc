#include "coordinator/policy/bringup/gate_endpoint.h"

#include <optional>
#include <string>

#include "common/reasons/clients.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/pause.h"

namespace skep::coordinator {
namespace {

/// Returns why applications cannot use `node` yet, or "".
std::string describe_not_routed(const PolicyInput& input, const NodeState& node,
                                const std::optional<NodeId>& writer) {
  using protocol::Usability;
  const protocol::RoutingStatus& report = node.health->routing;
  if (!writer) return "no member has become the writer";
  if (!is_usable(input.fleet, *writer, input.now.tick))
    return "applications cannot use the writer, " + writer->value;
  if (report.dns_only && report.dns_writer != *writer)
    return "writer.mariadb.service.consul does not lead to " + writer->value;
  if (!report.dns_only && (!report.proxy_listening || report.proxy_writer != *writer))
    return "the proxy does not forward to the writer, " + writer->value;
  if (node.arbitrator || report.in_dns) return {};
  // An operator may have caused these on purpose. They are reported as conditions.
  const Usability usability = member_verdict(input.fleet, node.name, input.now.tick).usability;
  if (usability == Usability::ReadOnly || usability == Usability::RejectsQueries) return {};
  return "the member is not in mariadb.service.consul";
}

}  // namespace

Gate gate_endpoint(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Membership members = membership(input.fleet, uuid);
  const auto writer = current_writer(input.fleet, input.now.tick);
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_serving = describe_not_serving(node, members, uuid).empty();
    const bool is_out_on_purpose =
        is_paused(input.state, node.name) ||
        input.state.get(fact::kMaintenance.of(node.name)) != Maintenance::None;
    if (!is_serving || is_out_on_purpose) continue;
    const std::string problem = describe_not_routed(input, node, writer);
    if (problem.empty()) continue;
    return {.reason = Reason::EndpointNotReady,
            .message = problem + ". `skep status` shows the cause",
            .node = node.name};
  }
  return Gate::pass();
}

}  // namespace skep::coordinator
