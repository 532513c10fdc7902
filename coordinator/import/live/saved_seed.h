// What is left to do once the cluster runs on the files of a physical seed. Copying them to all
// members can take hours, so this is kept in the state directory, for a command that is repeated.

#pragma once

#include <optional>
#include <string>

#include "coordinator/import/live/definitions.h"

namespace skep::coordinator::live_import {

struct SavedSeed {
  std::string source{};      // Its address.
  std::string state_uuid{};  // Of the copy. The seed counts only while the cluster has it.
  std::string position{};    // See SourcePosition.
  Catalog catalog{};         // Of the stream. It has password hashes.
};

Result<void> save_seed(const std::string& state_dir, const SavedSeed& seed);
/// Returns nullopt if there is none. Fails with Code::Invalid if the file is damaged.
Result<std::optional<SavedSeed>> read_saved_seed(const std::string& state_dir);
Result<void> forget_seed(const std::string& state_dir);

}  // namespace skep::coordinator::live_import
