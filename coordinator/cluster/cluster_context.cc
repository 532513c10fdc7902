#include "coordinator/cluster/cluster_context.h"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "common/check.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/api/control/view_codec.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/cluster/service_inputs.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/host_list.h"
#include "coordinator/config/limits.h"
#include "coordinator/config/spelling.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/providers/registry.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Returns the home of the user who ran sudo if that user owns `directory`, and otherwise null.
const char* sudo_user_home(const fs::path& directory) {
  const char* name = std::getenv("SUDO_USER");
  const passwd* user = name != nullptr ? ::getpwnam(name) : nullptr;
  struct stat info {};
  if (user == nullptr || ::stat(directory.c_str(), &info) != 0) return nullptr;
  return info.st_uid == user->pw_uid ? user->pw_dir : nullptr;
}

void resolve_source(PasswordSource& source, const fs::path& directory) {
  source.file = resolve_path(source.file, directory);
  if (!source.command.empty() && contains(source.command.front(), "/"))
    source.command.front() = resolve_path(source.command.front(), directory);
}

template <typename T>
Result<T> require_found(Result<std::optional<T>> found, const std::string& path) {
  if (!found) return std::move(found).error();
  if (!*found) return Error{Code::NotFound, path + ": no such file or directory"};
  return std::move(**found);
}

/// skep.yaml names programs to run and files to read. Whoever can edit it acts as the user who runs
/// `skep`. Neither the service nor the members of its group may become root that way, and the
/// members may not become the service.
Result<void> check_config_is_trusted(const fs::path& config) {
  struct stat file {};
  const auto service = find_service_account();
  if (!service || ::stat(config.c_str(), &file) != 0) return {};
  const bool endangers_root =
      ::geteuid() == 0 && service->can_edit(file.st_uid, file.st_gid, file.st_mode);
  const bool endangers_service =
      ::geteuid() == service->user && service->members_can_edit(file.st_gid, file.st_mode);
  if (!endangers_root && !endangers_service) return {};
  std::error_code ec;
  const std::string path = fs::canonical(config, ec).string();
  const std::string cluster = fs::path(path).parent_path().filename().string();
  return refusal(
      Reason::ConfigNotTrusted,
      "the user or the group skep can edit " + path + ", so Skep does not act on it",
      {.fix = {"Check each command and each path that the file names. Then:",
               "sudo systemctl stop " + service_unit_name(cluster), "sudo chown root " + path,
               "sudo chmod 640 " + path, "sudo skep serve --install"}});
}

/// Fills in the rest of `context` from its file name, text and state directory.
Result<ClusterContext> parse_context(ClusterContext context, ConfigFindings* findings,
                                     const std::optional<options::FileSource>& option_files) {
  const fs::path directory = fs::path(context.state_dir).parent_path();
  ParsedConfig parsed =
      parse_config(context.file, context.text, option_files.value_or(files_relative_to(directory)));
  if (findings != nullptr) *findings = {context.file, parsed.errors, parsed.warnings};
  if (!parsed.errors.empty())
    return Error{Code::Invalid, context.file + " is invalid; run `skep check`",
                 Reason::ConfigInvalid};
  context.config = std::move(parsed.config);
  resolve_paths(context.config, directory);
  // Before the hosts are known, the roster would list every machine as deleted.
  if (!context.config.nodes.empty()) context.roster = read_roster(context);
  return context;
}

}  // namespace

options::FileSource files_relative_to(const fs::path& directory) {
  const auto read = [directory](const std::string& path) {
    return require_found(read_file(resolve_path(path, directory), kMaxConfigSize), path);
  };
  const auto list = [directory](const std::string& path) {
    return require_found(list_directory(resolve_path(path, directory)), path);
  };
  return {.read = read, .list = list};
}

Result<NodeConfig> ClusterContext::node(const std::string& name) const {
  if (const NodeConfig* found = find_in_roster(roster, NodeId(name))) return *found;
  std::vector<std::string> names;
  for (const NodeConfig& entry : config.nodes) names.push_back(entry.name.value);
  const auto suggestion = config::closest_match(name, names);
  return Error{Code::Invalid, file + " has no node named " + name +
                                  (suggestion ? "; did you mean " + *suggestion + "?"
                                              : "; its nodes are " + join(names, ", "))};
}

Result<std::vector<NodeId>> ClusterContext::machines(const std::vector<std::string>& names) const {
  std::vector<NodeId> found;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const auto entry, node(name));
    if (std::ranges::count(found, entry.name) == 0) found.push_back(entry.name);
  }
  return found;
}

Result<View> request_view(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto response,
                   call_coordinator(context.state_dir, ViewRequest{}, kControlTimeout));
  if (json_at(response, "view").is_null())
    return Error{Code::Invalid, json_string(response, "error")};
  return decode_view(json_at(response, "view"));
}

std::vector<NodeConfig> read_roster(const ClusterContext& context) {
  if (check_state_access(context)) {
    const auto ledger = open_ledger_or_empty(context);
    return ledger ? resolve_roster(context.config, (*ledger)->facts()).nodes : context.config.nodes;
  }
  const auto view = request_view(context);
  if (!view) return context.config.nodes;
  std::vector<NodeConfig> roster;
  for (const NodeView& node : view->nodes)
    roster.push_back({.name = node.name, .listing = node.listing});
  return roster;
}

std::string resolve_path(const std::string& path, const fs::path& directory) {
  if (path.empty() || path.starts_with('/')) return path;
  if (path.starts_with("~/")) {
    if (const char* home = sudo_user_home(directory)) return home + path.substr(1);
    if (const char* home = std::getenv("HOME")) return home + path.substr(1);
  }
  return (directory / path).string();
}

void resolve_paths(Config& config, const fs::path& directory) {
  use_service_inputs(config, (directory / ".skep").string());
  std::error_code ec;
  for (std::string* path : provider_type(config.provider).paths(config)) {
    *path = resolve_path(*path, directory);
  }
  for (NodeConfig& node : config.nodes) {
    const std::string path = copied_key_path((directory / ".skep").string(), node.name);
    node.key = fs::exists(path, ec) ? path : resolve_path(node.key, directory);
  }
  if (config.jump_host) config.jump_host->key = resolve_path(config.jump_host->key, directory);
  config.classic.manager_archive = resolve_path(config.classic.manager_archive, directory);
  config.replica_of.pairing_file = resolve_path(config.replica_of.pairing_file, directory);
  ClientTlsConfig& tls = config.client_tls;
  for (std::string* path : {&tls.certificate_file, &tls.key_file, &tls.ca_file,
                            &config.console.certificate_file, &config.console.key_file})
    *path = resolve_path(*path, directory);
  BackupConfig& backup = config.backup;
  for (std::string* path : {&backup.password_file, &backup.environment_file, &backup.ssh_key_file,
                            &backup.known_hosts_file, &backup.ca_file})
    *path = resolve_path(*path, directory);
  if (auto& prune = backup.prune) {
    for (std::string* path : {&prune->environment_file, &prune->ssh_key_file,
                              &prune->known_hosts_file, &prune->ca_file})
      *path = resolve_path(*path, directory);
  }
  for (auto& [name, path] : config.accounts.script_paths) path = resolve_path(path, directory);
  for (auto& [user, source] : config.accounts.password_sources) resolve_source(source, directory);
  for (auto& [host, account] : config.registries) resolve_source(account.password, directory);
}

Result<ClusterContext> load_context(const std::string& config, ConfigFindings* findings,
                                    const std::optional<options::FileSource>& option_files) {
  ASSIGN_OR_RETURN(const auto context, load_context_without_hosts(config, findings, option_files));
  return with_recorded_hosts(context, findings, option_files);
}

Result<ClusterContext> load_context_without_hosts(
    const std::string& config, ConfigFindings* findings,
    const std::optional<options::FileSource>& option_files) {
  const std::string found = config.empty() ? find_config(".") : config;
  if (found.empty()) {
    return with_fix({Code::Invalid, "no skep.yaml in this directory or its parents"},
                    {"Create one with `skep init`, or give its path with -c FILE."});
  }
  std::error_code ec;
  const fs::path path = fs::absolute(found, ec);
  auto text = read_file(path.string(), Bytes{kMaxConfigSize.count + 1});
  if (!text && ::access(path.c_str(), R_OK) != 0 && errno == EACCES) {
    return refusal(Reason::RootRequired,
                   "cannot read " + path.lexically_normal().string() + ": permission denied",
                   {.fix = {"Run this command with sudo.",
                            "If the service owns the file, you can instead join the group skep and "
                            "log in again."}});
  }
  if (!text) return Error{Code::Invalid, text.error().message};
  if (!*text) return with_fix({Code::Invalid, found + ": no such file"}, {"skep init"});
  RETURN_IF_ERROR(check_config_is_trusted(path));

  ClusterContext context;
  context.file = fs::proximate(path, fs::current_path(ec), ec).string();
  if (context.file.empty()) context.file = found;
  // A copy of the applied configuration ends with a host list, which must not count as current.
  context.text = config::split_config_text(**text).written;
  context.state_dir = (path.lexically_normal().parent_path() / ".skep").string();
  return parse_context(std::move(context), findings, option_files);
}

Result<ClusterContext> with_hosts(const ClusterContext& context, const std::string& list,
                                  ConfigFindings* findings,
                                  const std::optional<options::FileSource>& option_files) {
  CHECK(!list.empty(), "the host list is empty");
  ClusterContext complete = context;
  complete.text = config::join_config_text({config::split_config_text(context.text).written, list});
  // A larger text could be applied, but not be read back.
  if (complete.text.size() > kMaxConfigSize.count) {
    return Error{Code::Invalid,
                 context.file + " and its hosts are larger than " + format_bytes(kMaxConfigSize),
                 Reason::ConfigInvalid};
  }
  return parse_context(std::move(complete), findings, option_files);
}

std::vector<NodeConfig> nodes_as_written(const ClusterContext& context) {
  std::vector<NodeConfig> nodes = parse_config(context.file, context.text).config.nodes;
  for (NodeConfig& node : nodes) {
    node.key = resolve_path(node.key, fs::path(context.state_dir).parent_path());
  }
  return nodes;
}

Result<void> check_key_paths_under_sudo(const ClusterContext& context) {
  const char* caller = std::getenv("SUDO_USER");
  struct stat info {};
  const bool owned_by_root = ::stat(context.state_dir.c_str(), &info) == 0 && info.st_uid == 0;
  if (caller == nullptr || std::string_view(caller) == "root" || owned_by_root) return {};
  if (sudo_user_home(fs::path(context.state_dir).parent_path()) != nullptr) return {};
  for (const NodeConfig& node : parse_config(context.file, context.text).config.nodes) {
    if (!node.key.starts_with("~/")) continue;
    return Error{Code::Refused,
                 context.file + ":" + std::to_string(node.line) + ": the SSH key of " +
                     node.name.value + " is " + node.key + ", but under sudo ~ is root's home",
                 Reason::SshKeyPathAmbiguous,
                 {.fix = {"Use the key's absolute path."}}};
  }
  return {};
}

}  // namespace skep::coordinator
