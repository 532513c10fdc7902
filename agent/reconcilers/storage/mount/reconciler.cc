#include "agent/reconcilers/storage/mount/reconciler.h"

#include "agent/effects/results.h"

namespace skep::agent::mount {

MountReconciler::MountReconciler(const Context& context)
    : paths_{.docker = context.spec.disk.docker_path,
             .mysql = context.spec.disk.mysql_path,
             .autodefrag = context.spec.disk.autodefrag} {}

Result<Decision> MountReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return mount::decide(facts, paths_);
}

std::vector<Effect> MountReconciler::verification_probes() const {
  return {RunTool{.argv = {"mountpoint", paths_.docker}},
          RunTool{.argv = {"mountpoint", paths_.mysql}}};
}

Result<void> MountReconciler::verify(std::span<const EffectResult> results) const {
  for (const EffectResult& result : results) {
    if (auto out = tool_output(result); !out) return std::move(out).error().within("mountpoint");
  }
  return {};
}

}  // namespace skep::agent::mount
