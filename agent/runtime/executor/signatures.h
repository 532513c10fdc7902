// Finds file system signatures and partition tables with libblkid.

#pragma once

#include <vector>

#include "agent/effects/signature.h"
#include "common/result.h"

namespace skep::agent::executor {

/// Returns all signatures on the open device, including those with a bad checksum. Does not write.
/// Fails with Code::Unavailable if the device cannot be read.
Result<std::vector<Signature>> read_signatures(int descriptor);

}  // namespace skep::agent::executor
