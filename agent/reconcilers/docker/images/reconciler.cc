#include "agent/reconcilers/docker/images/reconciler.h"

#include <algorithm>

#include "agent/clients/docker.h"

namespace skep::agent::images {

ImagesReconciler::ImagesReconciler(const Context& context)
    : desired_{.node = context.spec.node, .sources = context.spec.image_sources},
      already_applied_(context.applied_spec &&
                       context.applied_spec->swarm.cluster == context.spec.swarm.cluster &&
                       context.effective_spec() == context.spec),
      update_pending_(context.settings_pending),
      task_may_pull_(context.spec.task && context.spec.task->loads_image()) {
  if (!context.spec.down) desired_.images = context.spec.engine.images;
}

Result<Decision> ImagesReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results, desired_));
  // The old image may no longer be available anywhere, so switch to the current spec.
  if (already_applied_ && !facts.missing.empty()) {
    return Change{
        .description = "discard the applied spec: image " + facts.missing.front() + " is missing",
        .effect = RemoveFile{.path = std::string(kAppliedSpecPath)}};
  }
  // A task that has failed or was withdrawn leaves its marker behind.
  if (facts.has_task_marker && !task_may_pull_) return flush_layers(docker::kTaskPullMarkerPath);
  // Keep the pull marker: a pull from before the agent restarted may be running.
  if (update_pending_ && facts.missing.empty()) return Satisfied{};
  return images::decide(facts, desired_);
}

std::vector<Effect> ImagesReconciler::verification_probes() const {
  if (desired_.images.empty()) return {};
  return {CallDocker{.method = "GET", .path = "/images/json"}};
}

Result<void> ImagesReconciler::verify(std::span<const EffectResult> results) const {
  if (desired_.images.empty()) return {};
  ASSIGN_OR_RETURN(auto names, read_list(results[0]));
  for (const std::string& image : desired_.images) {
    if (std::find(names.begin(), names.end(), canonical_name(image)) == names.end()) {
      return Error{Code::Corrupt, "Docker does not list the image " + image};
    }
  }
  return {};
}

}  // namespace skep::agent::images
