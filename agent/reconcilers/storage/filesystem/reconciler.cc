#include "agent/reconcilers/storage/filesystem/reconciler.h"

namespace skep::agent::filesystem {

Result<Decision> FilesystemReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return filesystem::decide(facts, cluster_);
}

}  // namespace skep::agent::filesystem
