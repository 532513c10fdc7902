// Installs and inspects the TLS files of a service.

#pragma once

#include "agent/effects/identity.h"

namespace skep::agent::executor {

Result<void> generate_key(const GenerateKey& file);

/// Fails only if the file exists and cannot be read.
Result<GeneratedKey> read_key(const ReadKey& file);

Result<void> install_identity(const InstallIdentity& install);

/// A file that is missing or cannot be read is a defect, not an error.
InstalledIdentity inspect_identity(const InspectIdentity& probe, Utc now);

}  // namespace skep::agent::executor
