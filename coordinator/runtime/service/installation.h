// Installation: what `skep serve --install` writes, and where.  Pure.

#pragma once

#include <string>
#include <vector>

namespace skep::coordinator {

/// Where things are that the service runs with.
struct ServiceLayout {
  std::string cluster;
  std::string program;  // "/usr/local/lib/skep/bin/skep"
  bool local = false;   // a playground: its machines are root's, and stay where they lie
  std::string directory;   // with skep.yaml and .skep in it
  std::string config_file;     // the YAML's name there
};

struct ServiceFile {
  std::string path;
  std::string text;
};

/// "/var/lib/skep/vega".
std::string service_home(const std::string& cluster);
/// "skep-coordinator@vega.service".
std::string service_unit_name(const std::string& cluster);

/// The user and its group, the unit, and for a playground what differs there.
std::vector<ServiceFile> service_files(const ServiceLayout& layout);

}  // namespace skep::coordinator
