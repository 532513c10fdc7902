// Reads the `backup` section.

#include "common/strings.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

/// Returns what is wrong with a location, or "". Never quotes it, because it may have a password.
std::string find_location_defect(const std::string& location) {
  if (location.starts_with('/'))
    return contains(location + "/", "/../") ? "the path must not contain `..`" : "";
  const std::string kind = location.substr(0, location.find(':') + 1);
  const std::string rest = location.substr(kind.size());
  const bool is_http = rest.starts_with("http://") || rest.starts_with("https://");
  const std::string address = contains(location, "://") ? rest.substr(rest.find("//") + 2) : rest;
  if (kind != "s3:" && kind != "sftp:" && kind != "rest:") {
    return "expected s3:https://HOST/BUCKET, sftp:USER@HOST:PATH, rest:https://HOST/PATH, or the "
           "absolute path of a share that every data node has mounted";
  }
  if (address.find_first_of("-/:@") == 0 || address.empty() || contains(address, "@-") ||
      contains(address, " "))
    return "the address is not valid";
  if (kind == "sftp:") {
    const auto at = address.find('@');
    if (at != address.find_first_of("@:") || address.find_first_of(":/", at) == std::string::npos)
      return "expected sftp:USER@HOST:PATH or sftp://USER@HOST:PORT/PATH, without a password";
    return "";
  }
  if (contains(address, "@")) return "must not contain a login; put it in backup.environment_file";
  if (kind == "rest:") return is_http ? "" : "expected rest:https://HOST/PATH";
  if (rest.starts_with("//") || split(address, '/').size() < 2)
    return "expected the endpoint and a bucket, such as s3:https://s3.amazonaws.com/BUCKET";
  return "";
}

/// Reads a location and the files of its login into a BackupConfig or a PruneConfig.
void read_location_and_login(Section& section, const Tree& whole, bool has_default, auto& backup) {
  const auto reject = [&](const char* key, const std::string& message) {
    const Tree* value = section.find(key);
    section.add_error(value == nullptr ? whole : *value, key, message);
  };
  section.read_string("repository", backup.repository);
  std::string defect;
  if (section.find("repository") != nullptr) {
    defect = find_location_defect(backup.repository);
  } else if (!has_default) {
    defect = "missing; say where backups go, such as s3:https://s3.example.com/BUCKET";
  }
  if (!defect.empty()) reject("repository", defect);

  const bool sftp = backup.repository.starts_with("sftp:");
  const bool http = backup.repository.starts_with("s3:") || backup.repository.starts_with("rest:");
  const auto read_path = [&](const char* key, std::string& path, bool applies) {
    section.read_string(key, path);
    if (!defect.empty()) return;
    if (!applies && !path.empty()) reject(key, "has no effect with this kind of repository");
    if (applies && sftp && path.empty()) reject(key, "missing; an SFTP repository needs it");
  };
  read_path("environment_file", backup.environment_file, http);
  read_path("ca_file", backup.ca_file, http);
  read_path("ssh_key_file", backup.ssh_key_file, sftp);
  read_path("known_hosts_file", backup.known_hosts_file, sftp);
}

void read_prune(Section& parent, BackupConfig& backup) {
  const Tree* value = parent.find("prune");
  if (value == nullptr) return;
  Section section = parent.section("prune");
  PruneConfig& prune = backup.prune.emplace(PruneConfig{.repository = backup.repository});
  read_location_and_login(section, *value, /*has_default=*/true, prune);
  section.report_unknown_keys();
  const bool has_own_login = !prune.environment_file.empty() || !prune.ssh_key_file.empty();
  // The playground's nodes use a server, and the coordinator uses its directory.
  if (!backup.repository.empty() && prune.repository == backup.repository && !has_own_login)
    parent.add_error(*value, "prune", "needs a `repository` or a login that the nodes do not have");
  if (const Tree* flag = parent.find("append_only"); flag != nullptr && !backup.append_only)
    parent.add_error(*flag, "append_only", "must be true if backup.prune is set");
  backup.append_only = true;
}

}  // namespace

void read_backup(Section& top, Config& config) {
  BackupConfig& backup = config.backup;
  const Tree* value = top.find("backup");
  if (value != nullptr && value->kind != Tree::Kind::Map) {
    backup.declined = value->text == "false";
    if (!backup.declined)
      top.add_error(*value, "backup", "expected false, or a map such as {repository: LOCATION}");
    return;
  }
  backup.enabled = value != nullptr || config.capabilities.on_this_computer;
  backup.binlog.enabled = backup.enabled;
  if (value == nullptr) return;
  Section section = top.section("backup");
  const Settings settings = backup_settings(config);
  section.read_declared(settings);
  read_location_and_login(section, *value, config.capabilities.on_this_computer, backup);
  read_prune(section, backup);
  read_backup_schedule(section, backup.schedule);
  for (const char* key : {"keep", "binlog"}) {
    Section inner = section.section(key);
    inner.read_declared(settings);
    inner.report_unknown_keys();
  }
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
