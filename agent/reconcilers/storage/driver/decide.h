// Decides whether a disk can change to the storage driver in the spec.

#pragma once

#include "agent/reconcilers/storage/driver/facts.h"

namespace skep::agent::driver {

/// Refuses with Reason::StorageDriverNeedsNewDisk unless the claimed disk's layout suits `wanted`.
Result<void> check_layout(const Claim& claim, protocol::StorageDriver wanted);

/// Returns the next step. Fails like ensure_pool() and check_layout(), and with
/// Reason::StorageDriverPending while another driver would hide Docker's images and containers.
Result<Decision> decide(const Facts& facts, const protocol::DiskSpec& spec);

}  // namespace skep::agent::driver
