// Records this version: the listings of its interfaces, and samples of what it writes.

#pragma once

#include <filesystem>

namespace skep::compatibility {

/// Opens the sample of an encrypted state export.
inline constexpr const char* kExportPassphrase = "passphrase";

/// Creates the files that README.md describes in `directory`.
void record_release(const std::filesystem::path& directory);

}  // namespace skep::compatibility
