#include "agent/reconcilers/storage/filesystem/reconciler.h"

namespace skep::agent::filesystem {

Result<Decision> FilesystemReconciler::decide(std::span<const EffectResult> results) const {
  auto facts = read(results);
  if (!facts) return std::move(facts).error();
  return filesystem::decide(*facts, cluster_);
}

}  // namespace skep::agent::filesystem
