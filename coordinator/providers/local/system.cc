#include "coordinator/providers/local/system.h"

namespace skep::coordinator::local {

bool is_custom_system(std::string_view system) {
  return system.starts_with('/');
}

std::string root_file_system(const std::string& cache, const std::string& system) {
  return is_custom_system(system) ? system : cache + "/node/" + system;
}

std::string vm_image(const std::string& cache) {
  return cache + "/node/vm";
}

std::string mirror_key_path(const std::string& cache, const std::string& system) {
  return cache + "/mirror/" + system + "/skep.gpg";
}

std::vector<std::string> required_paths(const std::string& cache, const std::string& system) {
  if (is_custom_system(system)) return {system + "/usr/lib/systemd", system + "/usr/sbin/sshd"};
  return {root_file_system(cache, system), mirror_key_path(cache, system), cache + "/restic"};
}

}  // namespace skep::coordinator::local
