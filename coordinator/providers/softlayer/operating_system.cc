#include "coordinator/providers/softlayer/operating_system.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/strings.h"

namespace skep::coordinator::softlayer {
namespace {

struct OsRelease {
  std::string_view family;  // The beginning of the code.
  int version;
};

/// Enterprise Linux 9 comes first, because it is the closest to what Skep is tested on. Red Hat's
/// own is absent, because it costs a license fee.
constexpr auto kPreferredReleases = std::to_array<OsRelease>({{"ROCKY", 9},
                                                              {"ALMA", 9},
                                                              {"CENTOS", 9},
                                                              {"ROCKY", 10},
                                                              {"ALMA", 10},
                                                              {"CENTOS", 10},
                                                              {"ROCKY", 8},
                                                              {"ALMA", 8},
                                                              {"DEBIAN", 13},
                                                              {"DEBIAN", 12},
                                                              {"UBUNTU", 24},
                                                              {"UBUNTU", 26}});

constexpr auto kOldestReleases = std::to_array<OsRelease>(
    {{"ROCKY", 8}, {"ALMA", 8}, {"CENTOS", 7}, {"REDHAT", 7}, {"DEBIAN", 11}, {"UBUNTU", 22}});

/// Returns the major version in a code, or 0 for an alias such as "UBUNTU_LATEST_64".
int os_version(const std::string& os) {
  if (contains(os, "LATEST")) return 0;
  for (const std::string& part : split(os, '_')) {
    if (const auto version = parse_leading_integer<int>(part)) return *version;
  }
  return 0;
}

}  // namespace

std::string choose_os(const std::set<std::string>& offered) {
  for (const OsRelease& release : kPreferredReleases) {
    for (const std::string& os : offered) {
      if (os.starts_with(release.family) && os_version(os) == release.version &&
          is_supported_os(os))
        return os;
    }
  }
  return "";
}

bool is_supported_os(const std::string& os) {
  const int version = os_version(os);
  return !os.ends_with("_32") && std::ranges::any_of(kOldestReleases, [&](const OsRelease& oldest) {
    return os.starts_with(oldest.family) && (version == 0 || version >= oldest.version);
  });
}

bool has_classic_engine(const std::string& os, bool docker_repository) {
  const int version = os_version(os);
  if (os.starts_with("DEBIAN")) return version == 11;
  if (os.starts_with("UBUNTU")) return version == 22 && docker_repository;
  return version >= 7 && version <= 9;
}

bool is_enterprise_linux(const GuestShape& shape) {
  return shape.image.empty() && !shape.os.starts_with("DEBIAN") && !shape.os.starts_with("UBUNTU");
}

}  // namespace skep::coordinator::softlayer
