#include "coordinator/providers/local/backup_server.h"

#include <fmt/format.h>
#include <openssl/sha.h>

#include <array>

#include "common/base64.h"
#include "common/files.h"
#include "common/random.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

constexpr const char* kRestServer = "/restic/restic-rest-server";  // Within the cache.
/// The long form tells a server that Skep has made append-only from one that was started by hand.
constexpr const char* kAppendOnly = "--append-only=true";
constexpr const char* kRestUser = "skep";

std::string htpasswd_path(const StatePaths& paths) {
  return paths.local() + "/backup-server.htpasswd";
}

/// A fast hash is sufficient, because the password has 128 random bits.
std::string htpasswd_line(const std::string& password) {
  const std::vector<unsigned char> bytes(password.begin(), password.end());
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(bytes.data(), bytes.size(), digest.data());
  return fmt::format("{}:{{SHA}}{}\n", kRestUser,
                     encode_base64(std::string(digest.begin(), digest.end())));
}

}  // namespace

Result<BackupServer> ensure_backup_login(const StatePaths& paths) {
  auto result = make_directory(paths.state, 0700);
  if (result) result = make_directory(paths.local());
  if (!result) return std::move(result).error();
  ASSIGN_OR_RETURN(const auto lock, wait_for_lock(paths.local() + "/backup-server.lock"));

  const std::string path = paths.local() + "/backup-server.password";
  ASSIGN_OR_RETURN(auto password, read_file(path));
  if (!password) {
    SystemRandom random;
    password = fmt::format("{:016x}{:016x}", random.next(), random.next());
    result = replace_file(htpasswd_path(paths), htpasswd_line(*password), 0600);
    if (result) result = replace_file(path, *password, 0600);
    if (!result) return std::move(result).error();
  }
  return BackupServer{kRestUser, Secret(*password)};
}

std::string backup_server_url(const EnvironmentRecord& environment) {
  return fmt::format("rest:http://{}:{}/", host_address_for_machines(environment),
                     environment.backup_server_port);
}

std::vector<std::string> backup_server_argv(const DriverContext& context,
                                            const std::string& address) {
  std::vector<std::string> argv{
      context.cache + kRestServer,
      "--listen",
      fmt::format("{}:{}", address, context.environment.backup_server_port),
      "--path",
      backup_directory(context.paths.state),
      "--htpasswd-file",
      htpasswd_path(context.paths)};
  if (context.append_only_backups) argv.emplace_back(kAppendOnly);
  return argv;
}

bool has_other_delete_setting(const DriverContext& context, const std::vector<std::string>& argv) {
  const bool is_append_only = argv.back() == kAppendOnly;
  return is_append_only != context.append_only_backups;
}

bool is_backup_server(const std::vector<std::string>& argv, const std::string& address,
                      std::uint16_t port) {
  return argv.size() > 2 && argv[0].ends_with(kRestServer) &&
         argv[2] == fmt::format("{}:{}", address, port);
}

}  // namespace skep::coordinator::local
