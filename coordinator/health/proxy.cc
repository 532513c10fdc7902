#include "coordinator/health/proxy.h"

#include <string>
#include <utility>

#include "common/reasons/clients.h"

namespace skep::coordinator {
namespace {

/// The agent restarts a proxy within a second or two.
constexpr Duration kProxyDownWarnAfter{10'000};
constexpr Duration kProxyDownCriticalAfter{60'000};

}  // namespace

void check_proxy_health(const NodeState& node, Conditions& conditions) {
  const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kProxy);
  if (reconciler == nullptr || !node.health || node.health->routing.dns_only) return;
  const protocol::Report& report = reconciler->problem();
  Explanation explanation = report.explanation;
  if (report.reason != Reason::None) explanation.cause = report.message;
  if (explanation.fix.empty()) explanation.fix = {"skep up  # checks and restarts the proxy"};

  const protocol::RoutingStatus& routing = node.health->routing;
  const bool failing = report.reason == Reason::ProxyDown;
  if (failing || (!routing.proxy_up && !routing.members.empty())) {
    conditions
        .critical(Reason::ProxyDown,
                  "HAProxy is down, so this node's writer and reader ports do not work",
                  kProxyDownCriticalAfter, failing ? Duration{0} : kProxyDownWarnAfter)
        .explanation = std::move(explanation);
  } else if (report.reason == Reason::VirtualIpUnavailable) {
    conditions.warn(report.reason, "this node cannot hold the virtual IP").explanation =
        std::move(explanation);
  }
}

}  // namespace skep::coordinator
