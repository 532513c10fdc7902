#include "agent/reconcilers/host/resolv/reconciler.h"

#include "agent/effects/results.h"

namespace skep::agent::resolv {

ResolvReconciler::ResolvReconciler(const Context& context)
    : desired_{.address = context.spec.self().private_address,
               .resolv = context.spec.resolv,
               .down = context.spec.down} {}

Result<Decision> ResolvReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return resolv::decide(facts, desired_);
}

std::vector<Effect> ResolvReconciler::verification_probes() const {
  return {RunTool{.argv = {"getent", "hosts", "localhost"}}};
}

Result<void> ResolvReconciler::verify(std::span<const EffectResult> results) const {
  if (auto found = tool_output(results[0]); !found)
    return std::move(found).error().within("getent");
  return {};
}

}  // namespace skep::agent::resolv
