// Generates the systemd files that `skep serve --install` writes.

#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace skep::coordinator {

/// The paths that one cluster's service uses.
struct ServiceLayout {
  std::string cluster;
  std::string program;          // Such as "/usr/local/lib/skep/bin/skep".
  bool local = false;           // A local cluster runs as root and stays in `directory`.
  std::string directory;        // Contains the configuration file and .skep.
  std::string config_file;      // Relative to `directory`.
  bool has_credential = false;  // Whether the service needs service_credential_path().
  int systemd_version = 0;
};

struct ServiceFile {
  std::string path;
  std::string text;  // If empty, the file must not exist.
};

/// The user and the group `skep`.
struct ServiceAccount {
  uid_t user = 0;
  gid_t group = 0;

  /// Returns whether the user, or a member of the group, can change a file with these attributes.
  bool can_edit(uid_t file_user, gid_t file_group, mode_t mode) const;
  /// Returns whether every member of the group can.
  bool members_can_edit(gid_t file_group, mode_t mode) const;
};

/// Returns nullopt if the account has not been created on this computer.
std::optional<ServiceAccount> find_service_account();

/// Returns the service's directory, such as "/var/lib/skep/vega".
std::string service_home(const std::string& cluster);
/// Returns a name such as "skep-coordinator@vega.service".
std::string service_unit_name(const std::string& cluster);
/// Returns the file, readable only by root, from which systemd loads the provider's credential.
std::string service_credential_path(const std::string& cluster);

/// Returns the sysusers.d entry, the unit template and the cluster's drop-ins. The rpm and the deb
/// bring the first two, and a copy in /etc would hide their upgrades.
std::vector<ServiceFile> service_files(const ServiceLayout& layout);

}  // namespace skep::coordinator
