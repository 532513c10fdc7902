// Creates and reads the node's private TLS keys and their signing requests.

#pragma once

#include "agent/effects/identity.h"

namespace skep::agent::executor {

Result<void> generate_key(const GenerateKey& file);

/// Fails only if the file exists and cannot be read.
Result<GeneratedKey> read_key(const ReadKey& file);

}  // namespace skep::agent::executor
