// Creates the node's TLS key and certificate signing request.

#pragma once

#include "agent/effects/effect.h"

namespace skep::agent::executor {

/// Creates a P-256 key with mode 0600 unless one exists, and a signing request unless one matches
/// the key and names. Never replaces a key: an unreadable one is an error.
Result<void> ensure_key(const GenerateKey& key);

}  // namespace skep::agent::executor
