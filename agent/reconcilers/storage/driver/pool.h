// Decides the next step toward an active thin pool that matches Docker's metadata.

#pragma once

#include "agent/reconcilers/storage/driver/facts.h"

namespace skep::agent::driver {

/// Creates the pool, and creates it again once Docker's directory has been emptied. Refuses with
/// Reason::ThinPoolLost if Docker's metadata describes a pool that is gone.
Result<Decision> ensure_pool(const Facts& facts, const protocol::DiskSpec& spec);

}  // namespace skep::agent::driver
