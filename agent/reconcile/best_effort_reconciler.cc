#include "agent/reconcile/best_effort_reconciler.h"

#include "agent/clients/docker.h"

namespace skep::agent {
namespace {

bool has_docker_responded(std::span<const EffectResult> results) {
  return !results.empty() && docker::read_info(results[0]).has_value();
}

}  // namespace

std::vector<Effect> BestEffortReconciler::probes() const {
  if (docker_hung_) return {};
  std::vector<Effect> all = inner_->probes();
  all.emplace(all.begin(), docker::get_info());
  return all;
}

std::vector<Effect> BestEffortReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  if (!has_docker_responded(results)) return {};
  return inner_->follow_up_probes(results.subspan(1));
}

Result<Decision> BestEffortReconciler::decide(std::span<const EffectResult> results) const {
  if (!has_docker_responded(results)) return Satisfied{};
  auto decision = inner_->decide(results.subspan(1));
  if (decision && std::holds_alternative<Wait>(*decision)) return Satisfied{};
  return decision;
}

Findings BestEffortReconciler::findings(std::span<const EffectResult> results) const {
  return has_docker_responded(results) ? inner_->findings(results.subspan(1)) : Findings{};
}

}  // namespace skep::agent
