#include "coordinator/backup/inputs.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <tuple>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/repository_access.h"
#include "protocol/limits.h"

namespace skep::coordinator {
namespace {

Error backup_input_error(const std::string& key, const std::string& message) {
  return {Code::Invalid, "backup." + key + ": " + message, Reason::BackupInputUnavailable};
}

/// Returns "" if `path` is empty. Otherwise the file must contain `marker`.
Result<std::string> read_backup_file(const std::string& key, const std::string& path,
                                     const std::string& marker = "") {
  if (path.empty()) return std::string();
  auto text = read_file(path, protocol::kMaxStringSize);
  if (!text) return backup_input_error(key, text.error().message);
  if (!*text) return backup_input_error(key, path + " does not exist");
  if (is_blank(**text)) return backup_input_error(key, path + " is empty");
  if (!contains(**text, marker)) return backup_input_error(key, path + " contains no " + marker);
  // JSON would replace other bytes, and the nodes would encrypt with a different password.
  if ((*text)->find('\0') != std::string::npos ||
      parse_json(dump_json(**text)).value_or(Json()) != **text)
    return backup_input_error(key, path + " is not UTF-8 text");
  return std::move(**text);
}

/// `config` is a BackupConfig or a PruneConfig, whose keys begin with `prefix`.
Result<protocol::RepositoryAccess> read_login_files(const auto& config, const std::string& prefix) {
  const auto variables = read_backup_file(prefix + "environment_file", config.environment_file);
  const auto key = read_backup_file(prefix + "ssh_key_file", config.ssh_key_file, "PRIVATE KEY");
  const auto known_hosts = read_backup_file(prefix + "known_hosts_file", config.known_hosts_file);
  const auto ca = read_backup_file(prefix + "ca_file", config.ca_file, "CERTIFICATE");
  for (const auto* text : {&variables, &key, &known_hosts, &ca}) {
    if (!*text) return text->error();
  }
  ASSIGN_OR_RETURN(const auto environment,
                   parse_backup_environment(*variables, prefix + "environment_file"));
  return protocol::RepositoryAccess{.location = config.repository,
                                    .environment = environment,
                                    .ssh_key = Secret(*key),
                                    .known_hosts = *known_hosts,
                                    .ca = *ca};
}

/// A user name is no secret, so a second one with the same password does not count.
bool has_same_secret(const protocol::RepositoryAccess& a, const protocol::RepositoryAccess& b) {
  const auto secrets = [](protocol::RepositoryAccess access) {
    return std::tuple(access.environment["AWS_SECRET_ACCESS_KEY"],
                      access.environment["RESTIC_REST_PASSWORD"], access.ssh_key);
  };
  return secrets(a) == secrets(b);
}

bool is_default_password_missing(const ClusterContext& context) {
  return context.config.backup.password_file.empty() &&
         ::access(backup_password_path(context).c_str(), F_OK) != 0 && errno == ENOENT;
}

Result<Secret> read_backup_password(const ClusterContext& context) {
  if (is_default_password_missing(context)) {
    ASSIGN_OR_RETURN(const auto copy, read_repository_access(context.state_dir));
    if (!copy.password.empty()) return copy.password;
  }
  auto text = read_backup_file("password_file", backup_password_path(context));
  if (text) return Secret(trim(*text));  // As restic reads such a file.
  text.error().explanation.fix = {"Put the repository's password into that file."};
  return text.error();
}

}  // namespace

Result<void> require_backups(const ClusterContext& context) {
  if (context.config.backup.enabled) return {};
  return refusal(Reason::NoBackups, context.file + " names no backup repository",
                 {.fix = {"Set backup.repository (see `man skep.yaml`), then run `skep up`."}});
}

std::string backup_password_path(const ClusterContext& context) {
  if (!context.config.backup.password_file.empty()) return context.config.backup.password_file;
  return std::filesystem::path(context.state_dir).replace_filename("backup.password");
}

bool lacks_backup_password(const ClusterContext& context) {
  const auto copy = read_repository_access(context.state_dir);
  return copy && copy->password.empty() && is_default_password_missing(context);
}

Result<void> create_backup_password(const ClusterContext& context, const Secret& password) {
  const std::filesystem::path path = backup_password_path(context);
  const std::string temporary = path.string() + "." + std::to_string(::getpid());
  auto result = store_copy(path.parent_path(), temporary, password.reveal() + "\n");
  // Unlike rename(), link() never replaces a file.
  if (result && ::link(temporary.c_str(), path.c_str()) != 0 && errno != EEXIST)
    result = backup_input_error("password_file", path.string() + ": " + std::strerror(errno));
  const auto removed = remove_file(temporary);
  return result ? removed : result;
}

Result<protocol::RepositoryAccess> read_repository_login(const BackupConfig& backup) {
  return read_login_files(backup, "");
}

Result<protocol::RepositoryAccess> read_prune_inputs(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto nodes, read_backup_inputs(context));
  const auto& prune = context.config.backup.prune;
  if (!prune) return nodes;
  ASSIGN_OR_RETURN(auto access, read_login_files(*prune, "prune."));
  if (!access.location.empty() && access.location == nodes.location &&
      has_same_secret(access, nodes)) {
    return refusal(
        Reason::PruneLoginOnNode, "backup.prune has the same login as the nodes",
        {.cause = "An intruder on a node could then delete all backups.",
         .fix = {"Create a second login that may delete, and name it only in backup.prune."}});
  }
  access.password = nodes.password;
  if (access.ca.empty()) access.ca = nodes.ca;
  return access;
}

Result<protocol::RepositoryAccess> read_backup_inputs(const ClusterContext& context) {
  RETURN_IF_ERROR(require_backups(context));
  ASSIGN_OR_RETURN(const auto password, read_backup_password(context));
  auto access = read_repository_login(context.config.backup);
  if (access) access->password = password;
  return access;
}

Result<std::map<std::string, Secret>> parse_backup_environment(std::string_view text,
                                                               const std::string& key) {
  constexpr std::string_view kExport = "export ";
  const std::vector<std::string> names{"AWS_ACCESS_KEY_ID",    "AWS_SECRET_ACCESS_KEY",
                                       "AWS_SESSION_TOKEN",    "AWS_DEFAULT_REGION",
                                       "RESTIC_REST_USERNAME", "RESTIC_REST_PASSWORD"};
  std::map<std::string, Secret> variables;
  int number = 0;
  for (std::string line : split_lines(text)) {
    ++number;
    line = trim(line);
    if (line.empty() || line.starts_with('#')) continue;
    if (line.starts_with(kExport)) line.erase(0, kExport.size());
    const auto equals = line.find('=');
    const std::string name = trim(line.substr(0, equals));
    const bool printable =
        std::ranges::all_of(line, [](unsigned char c) { return c >= ' ' && c != 0x7f; });
    if (equals == std::string::npos || !contains(names, name) || !printable) {
      return backup_input_error(
          key, "line " + std::to_string(number) + " must set one of " + join(names, ", "));
    }
    variables[name] = Secret(without_quotes(trim(line.substr(equals + 1))));
  }
  return variables;
}

}  // namespace skep::coordinator
