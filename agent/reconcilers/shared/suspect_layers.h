// Unsure layers: those of an image whose pull had not ended (docker::kPullingPath).  Whoever starts
// the engine takes them off first: once it runs, it counts them as whole.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/reconcile/reconciler.h"

namespace skep::agent::docker {

struct UnsureLayer {
  std::string path;
  std::string aside;  // named so, the engine takes it off with all that belongs to it
};

constexpr std::size_t kUnsureLooks = 1 + kStores.size();
std::vector<Effect> look_for_unsure_layers();

/// `seen` begins with the answers to those looks.
Result<std::vector<UnsureLayer>> unsure_layers(std::span<const Answer> seen);

/// Only while the engine is stopped.
Change take_off(const UnsureLayer& layer);

}  // namespace skep::agent::docker
