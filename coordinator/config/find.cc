// Finds skep.yaml as git finds its repository: here, or in a folder above.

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
    // A service leaves links, and lets few people through them: another cluster's file further up
    // is not meant then.
    if (fs::exists(fs::symlink_status(file, error))) return file.string();
    if (!current.has_parent_path() || current.parent_path() == current) return "";
    current = current.parent_path();
  }
}

}  // namespace skep::coordinator
