// Decides which image to load or pull next, and when to flush new layers to disk.

#pragma once

#include "agent/reconcilers/docker/images/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"

namespace skep::agent::images {

/// Returns the next step. Fails with Reason::ImageArchiveMissing if a bundled image is missing and
/// the spec has no archive of it.
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// Returns the change that flushes Docker's volume, and then removes the pull marker `marker`.
Change flush_layers(std::string_view marker);

}  // namespace skep::agent::images
