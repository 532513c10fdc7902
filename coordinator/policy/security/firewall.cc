#include "coordinator/policy/security/firewall.h"

#include "common/reasons/agent.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::coordinator {

protocol::FirewallSpec build_firewall_spec(const Config& config,
                                           const std::string& private_subnet) {
  if (!config.firewall) return {};
  if (config.allowed_clients) return {true, *config.allowed_clients};
  if (private_subnet.empty()) return {true};
  return {true, {private_subnet}};
}

void admit_paired_sites(const ClusterState& state, protocol::FirewallSpec& firewall) {
  if (!firewall.enabled) return;
  for (const Pairing& pairing : state.get(fact::kPairedSites)) {
    if (!pairing.subnet.empty() && !contains(firewall.clients, pairing.subnet))
      firewall.clients.push_back(pairing.subnet);
  }
}

std::optional<Error> tolerated_firewall_failure(const NodeState& node) {
  const ReconcilerStatus* status = node.reconciler(protocol::reconciler::kFirewall);
  if (status == nullptr || node.phase != Phase::Online) return std::nullopt;
  const protocol::Report& report = status->report;
  if (report.state != protocol::ReconcilerState::Ready || report.reason == Reason::None ||
      report.reason == Reason::DriftNotRepaired)
    return std::nullopt;
  Error error{Code::Unavailable, "the firewall rules cannot be updated", Reason::FirewallFailed,
              report.explanation};
  error.explanation.evidence.push_back(report.message);
  return error;
}

}  // namespace skep::coordinator
