#include "agent/reconcilers/docker/images/reconciler.h"

#include <algorithm>

namespace skep::agent::images {

ImagesRoom::ImagesRoom(const Context& context)
    : node_(context.spec.node),
      were_here_(context.made && context.made->swarm.cluster == context.spec.swarm.cluster &&
                 context.standing() == context.spec),
      later_(context.later) {
  if (!context.spec.down) images_ = context.spec.engine.images;
}

Result<Decision> ImagesRoom::decide(std::span<const Answer> seen) const {
  auto facts = read(seen, images_);
  if (!facts) return std::move(facts).error();
  // Others may be wanted by now, and those be nowhere.
  if (were_here_ && !facts->missing.empty()) {
    return Change{.words = "keep nothing of what ran here: " + facts->missing.front() + " is gone",
                  .effect = RemoveFile{.path = std::string(kMadePath)}};
  }
  // Of a pull that a former life of the agent began the engine may still be writing.
  if (later_ && facts->missing.empty()) return Satisfied{};
  return images::decide(*facts, node_);
}

std::vector<Effect> ImagesRoom::proof() const {
  if (images_.empty()) return {};
  return {CallDocker{.method = "GET", .path = "/images/json"}};
}

Result<void> ImagesRoom::proved(std::span<const Answer> seen) const {
  if (images_.empty()) return {};
  auto names = read_list(seen[0]);
  if (!names) return std::move(names).error();
  for (const std::string& image : images_) {
    if (std::find(names->begin(), names->end(), listed(image)) == names->end()) {
      return Error{Code::Corrupt, "the engine does not list " + image};
    }
  }
  return {};
}

}  // namespace skep::agent::images
