// Decides which file system to create next, and whether that is safe.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/storage/filesystem/facts.h"
#include "common/ids.h"

namespace skep::agent::filesystem {

/// Refuses if a device is in use, holds foreign data, or has lost the file system that Skep
/// created.
Result<Decision> decide(const Facts& facts, const ClusterId& cluster);

}  // namespace skep::agent::filesystem
