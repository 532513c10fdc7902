// Serializes a BatchResult for the pipe from a worker process to its parent.

#pragma once

#include <string>

#include "tests/sim/batch.h"

namespace skep::sim {

std::string encode_batch_result(const BatchResult& result);

/// Returns false if `text` is truncated.
bool decode_batch_result(const std::string& text, BatchResult& result);

}  // namespace skep::sim
