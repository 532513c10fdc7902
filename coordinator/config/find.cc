// Finds skep.yaml in a directory or its ancestors.

#include <filesystem>
#include <system_error>

#include "coordinator/config/config.h"

namespace skep::coordinator {

std::string find_config(const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::path current = fs::absolute(directory, error);
  if (error) return "";
  for (;;) {
    const fs::path file = current / "skep.yaml";
    // Do not follow symlinks. An installed service leaves a link whose target most users cannot
    // read, and skipping it could select another cluster's file further up.
    if (fs::exists(fs::symlink_status(file, error))) return file.string();
    if (!current.has_parent_path() || current.parent_path() == current) return "";
    current = current.parent_path();
  }
}

}  // namespace skep::coordinator
