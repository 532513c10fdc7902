#include "coordinator/context/inputs/backup_inputs.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>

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
  const auto variables = read_backup_file("environment_file", backup.environment_file);
  const auto key = read_backup_file("ssh_key_file", backup.ssh_key_file, "PRIVATE KEY");
  const auto known_hosts = read_backup_file("known_hosts_file", backup.known_hosts_file);
  const auto ca = read_backup_file("ca_file", backup.ca_file, "CERTIFICATE");
  for (const auto* text : {&variables, &key, &known_hosts, &ca}) {
    if (!*text) return text->error();
  }
  ASSIGN_OR_RETURN(const auto environment, parse_backup_environment(*variables));
  return protocol::RepositoryAccess{.location = backup.repository,
                                    .environment = environment,
                                    .ssh_key = Secret(*key),
                                    .known_hosts = *known_hosts,
                                    .ca = *ca};
}

Result<protocol::RepositoryAccess> read_backup_inputs(const ClusterContext& context) {
  RETURN_IF_ERROR(require_backups(context));
  ASSIGN_OR_RETURN(const auto password, read_backup_password(context));
  auto access = read_repository_login(context.config.backup);
  if (access) access->password = password;
  return access;
}

Result<std::map<std::string, Secret>> parse_backup_environment(std::string_view text) {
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
      return backup_input_error("environment_file", "line " + std::to_string(number) +
                                                        " must set one of " + join(names, ", "));
    }
    variables[name] = Secret(without_quotes(trim(line.substr(equals + 1))));
  }
  return variables;
}

}  // namespace skep::coordinator
