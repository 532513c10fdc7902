// Finds skep.yaml as git finds its repository: here, or in a folder above.

#include <filesystem>
#include <system_error>

#include "coordinator/config/config.h"

namespace skep::coordinator {

std::string find_config(const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code problem;
  fs::path here = fs::absolute(folder, problem);
  if (problem) return "";
  for (;;) {
    const fs::path file = here / "skep.yaml";
    // A service leaves links, and lets few people through them: another cluster's file further up
    // is not meant then.
    if (fs::exists(fs::symlink_status(file, problem))) return file.string();
    if (!here.has_parent_path() || here.parent_path() == here) return "";
    here = here.parent_path();
  }
}

}  // namespace skep::coordinator
