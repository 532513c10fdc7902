// Skep's own firewall rules. Their loss causes no event.

#include "agent/preconditions/checks.h"
#include "agent/reconcilers/host/firewall/decide.h"

namespace skep::agent::preconditions {

Probes probe_firewall(const Node& node) {
  return node.spec.firewall.enabled ? firewall::probes(node.spec, node.host) : Probes{};
}

Finding check_firewall(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto facts, firewall::read(results));
  ASSIGN_OR_RETURN(const auto decision, firewall::decide(facts, node.spec));
  const auto* change = std::get_if<Change>(&decision);
  if (change == nullptr) return std::nullopt;
  return Problem{
      .message = "Skep's firewall rules are missing or out of date",
      .explanation = {.cause = "The rules were flushed or edited, or a firewall was enabled. "
                               "Skep's ports may be open to strangers or closed to peers.",
                      .evidence = {"pending change: " + change->description},
                      .fix = {node.spec.paused ? "skep resume " + node.spec.node.value
                                               : node.ssh("systemctl restart skep-agent")}},
      .reconciler = protocol::reconciler::kFirewall};
}

}  // namespace skep::agent::preconditions
