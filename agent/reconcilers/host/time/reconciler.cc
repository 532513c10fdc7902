#include "agent/reconcilers/host/time/reconciler.h"

#include "protocol/report/operating_system.h"

namespace skep::agent::time {

TimeReconciler::TimeReconciler(const Context& context)
    : in_container_(protocol::is_container(context.host)) {}

std::vector<Effect> TimeReconciler::probes() const {
  return in_container_ ? std::vector<Effect>{} : time::probes();
}

std::vector<Effect> TimeReconciler::follow_up_probes(std::span<const EffectResult> results) const {
  return in_container_ ? std::vector<Effect>{} : time::follow_up_probes(results);
}

Result<Decision> TimeReconciler::decide(std::span<const EffectResult> results) const {
  if (in_container_) return Satisfied{};
  ASSIGN_OR_RETURN(auto facts, read(results));
  return time::decide(facts);
}

Findings TimeReconciler::findings(std::span<const EffectResult> results) const {
  if (in_container_) return {.time = {.source = "container host", .offset = Duration(0)}};
  const auto facts = read(results);
  if (!facts) return {};
  Findings found;
  for (const Service& service : facts->services) {
    if (service.active && found.time.source.empty()) found.time.source = service.unit;
  }
  found.time.offset = facts->offset;
  return found;
}

}  // namespace skep::agent::time
