// Generates the systemd files that `skep serve --install` writes.

#pragma once

#include <string>
#include <vector>

namespace skep::coordinator {

/// The paths that one cluster's service uses.
struct ServiceLayout {
  std::string cluster;
  std::string program;      // Such as "/usr/local/lib/skep/bin/skep".
  bool local = false;       // A local cluster runs as root and stays in `directory`.
  std::string directory;    // Contains the configuration file and .skep.
  std::string config_file;  // Relative to `directory`.
};

struct ServiceFile {
  std::string path;
  std::string text;
};

/// Returns the service's directory, such as "/var/lib/skep/vega".
std::string service_home(const std::string& cluster);
/// Returns a name such as "skep-coordinator@vega.service".
std::string service_unit_name(const std::string& cluster);

/// Returns the sysusers.d entry, the unit template and, for a local cluster, a drop-in.
std::vector<ServiceFile> service_files(const ServiceLayout& layout);

}  // namespace skep::coordinator
