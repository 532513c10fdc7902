#include "coordinator/config/installed_files.h"

#include <cstdlib>
#include <filesystem>
#include <string_view>

namespace skep::coordinator::installed {
namespace {

std::filesystem::path running_executable() {
  // The kernel appends this once an upgrade or a rebuild has replaced the file.
  constexpr std::string_view kDeleted = " (deleted)";
  std::error_code error;
  std::string path = std::filesystem::read_symlink("/proc/self/exe", error).string();
  if (path.ends_with(kDeleted)) path.resize(path.size() - kDeleted.size());
  return path;
}

std::string user_cache_directory() {
  const char* cache = std::getenv("XDG_CACHE_HOME");
  if (cache != nullptr && *cache != '\0') return cache;
  const char* home = std::getenv("HOME");
  return std::string(home != nullptr ? home : "/root") + "/.cache";
}

}  // namespace

std::string root() {
  return running_executable().parent_path().parent_path().string();
}

bool is_packaged() {
  return running_executable().parent_path().filename() == "loader";
}

std::string program() {
  return is_packaged() ? root() + "/bin/skep" : running_executable().string();
}

std::string agent_bundle() {
  return root() + "/opt-skep.tar";
}

std::string images_directory() {
  const char* chosen = std::getenv("SKEP_IMAGES");
  if (chosen != nullptr && *chosen != '\0') return chosen;
  std::string own = root() + "/images";
  std::error_code error;
  if (is_packaged() || std::filesystem::exists(own, error)) return own;
  return user_cache_directory() + "/skep/images";
}

std::string config_schema() {
  // The rpm and deb packages have share/ in /usr, two levels above the root.
  for (const char* share : {"/share", "/../../share"}) {
    std::error_code error;
    const auto path =
        std::filesystem::canonical(root() + share + "/skep/schema/skep.yaml.json", error);
    if (!error) return path.string();
  }
  return "";
}

}  // namespace skep::coordinator::installed
