#include "agent/reconcilers/docker/images/reconciler.h"

#include <algorithm>

namespace skep::agent::images {

ImagesReconciler::ImagesReconciler(const Context& context)
    : node_(context.spec.node),
      already_applied_(context.applied_spec && context.applied_spec->swarm.cluster == context.spec.swarm.cluster &&
                 context.effective_spec() == context.spec),
      update_pending_(context.settings_pending) {
  if (!context.spec.down) images_ = context.spec.engine.images;
}

Result<Decision> ImagesReconciler::decide(std::span<const EffectResult> results) const {
  auto facts = read(results, images_);
  if (!facts) return std::move(facts).error();
  // Others may be wanted by now, and those be nowhere.
  if (already_applied_ && !facts->missing.empty()) {
    return Change{.description = "keep nothing of what ran here: " + facts->missing.front() + " is gone",
                  .effect = RemoveFile{.path = std::string(kAppliedSpecPath)}};
  }
  // Of a pull that a former life of the agent began the engine may still be writing.
  if (update_pending_ && facts->missing.empty()) return Satisfied{};
  return images::decide(*facts, node_);
}

std::vector<Effect> ImagesReconciler::verification_probes() const {
  if (images_.empty()) return {};
  return {CallDocker{.method = "GET", .path = "/images/json"}};
}

Result<void> ImagesReconciler::verify(std::span<const EffectResult> results) const {
  if (images_.empty()) return {};
  auto names = read_list(results[0]);
  if (!names) return std::move(names).error();
  for (const std::string& image : images_) {
    if (std::find(names->begin(), names->end(), canonical_name(image)) == names->end()) {
      return Error{Code::Corrupt, "the engine does not list " + image};
    }
  }
  return {};
}

}  // namespace skep::agent::images
