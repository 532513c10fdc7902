#include "coordinator/cluster/service_inputs.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "common/files.h"
#include "common/sha256.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/ssh_keys.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

bool can_read(const std::string& path) {
  return ::access(path.c_str(), R_OK) == 0;
}

/// The name depends on the path in skep.yaml, so that an old copy cannot hide a change of that
/// path. It ends like the original, because a public key is found by appending ".pub".
std::string provider_file_copy(const std::string& state_dir, const fs::path& written) {
  return state_dir + "/provider." + sha256(written.parent_path().string()).substr(0, 8) + "." +
         written.filename().string();
}

Result<void> copy_owner(const std::string& from, const std::string& to) {
  struct stat info {};
  if (::stat(from.c_str(), &info) == 0 && ::lchown(to.c_str(), info.st_uid, info.st_gid) == 0)
    return {};
  return Error{Code::Unavailable, "cannot set the owner of " + to + ": " + std::strerror(errno)};
}

/// Copies the file that skep.yaml calls `path`. For an SSH key, `key_owner` says whom it is for.
Result<void> copy_service_file(const ClusterContext& context, const std::string& target,
                               const std::string& path, const std::string& key_owner) {
  const std::string original = resolve_path(path, fs::path(context.state_dir).parent_path());
  const std::string copy = provider_file_copy(target, path);
  ASSIGN_OR_RETURN(const auto text, read_file(original));
  if (!text && can_read(copy)) return {};
  if (!key_owner.empty()) {
    RETURN_IF_ERROR(check_service_can_use_key(original, key_owner));
  }
  if (!text) return Error{Code::NotFound, original + ": no such file"};
  if (const auto old = read_file(copy); old && *old == text) return {};
  RETURN_IF_ERROR(replace_file(copy, *text, 0600));
  return copy_owner(target, copy);
}

/// Returns the copy of the credential that this process can read, or "".
std::string credential_copy(const std::string& cluster, const std::string& state_dir) {
  if (const char* directory = std::getenv("CREDENTIALS_DIRECTORY")) {
    std::string passed = std::string(directory) + "/provider";
    if (can_read(passed)) return passed;
  }
  const std::string stored = service_credential_path(cluster);
  return belongs_to_service(cluster, state_dir) && can_read(stored) ? stored : "";
}

}  // namespace

bool belongs_to_service(const std::string& cluster, const std::string& state_dir) {
  std::error_code ec;
  return fs::equivalent(state_dir, service_home(cluster) + "/.skep", ec);
}

Result<void> copy_provider_files(const ClusterContext& context, const std::string& target) {
  const Config written = parse_config(context.file, context.text).config;
  const ProviderType& provider = provider_type(written.provider);
  for (const std::string& path : provider.service_files(written)) {
    const bool is_key = path == provider.ssh_key_file(written);
    RETURN_IF_ERROR(copy_service_file(context, target, path, is_key ? "the nodes" : ""));
  }
  if (!written.jump_host) return {};
  return copy_service_file(context, target, written.jump_host->key, "the jump host");
}

Result<void> refresh_provider_files(const ClusterContext& context) {
  if (!belongs_to_service(context.config.cluster, context.state_dir)) return {};
  if (!check_state_access(context)) return {};
  return copy_provider_files(context, context.state_dir);
}

Result<bool> store_provider_credential(const ClusterContext& context) {
  Config original = parse_config(context.file, context.text).config;
  const ProviderType& provider = provider_type(original.provider);
  for (std::string* path : provider.paths(original))
    *path = resolve_path(*path, fs::path(context.state_dir).parent_path());
  const fs::path stored = service_credential_path(original.cluster);
  const auto credential = provider.read_credential(original);
  if (!credential) {
    if (credential_copy(original.cluster, context.state_dir).empty()) return credential.error();
    print_stderr("skep: " + credential.error().message + "; keeping " + stored.string() + "\n");
    return true;
  }
  if (credential->empty()) return false;
  RETURN_IF_ERROR(make_directory(stored.parent_path(), 0700));
  RETURN_IF_ERROR(replace_file(stored, credential->reveal(), 0600));
  return true;
}

void use_service_inputs(Config& config, const std::string& state_dir) {
  const ProviderType& provider = provider_type(config.provider);
  std::vector<std::string*> paths = provider.paths(config);
  if (config.jump_host) paths.push_back(&config.jump_host->key);
  for (std::string* path : paths) {
    if (const std::string copy = provider_file_copy(state_dir, *path); can_read(copy)) *path = copy;
  }
  const std::string credential = credential_copy(config.cluster, state_dir);
  if (!credential.empty()) provider.use_credential_file(config, credential);
}

}  // namespace skep::coordinator
