// What is installed, and in what state the package system was left.

#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/host/packages/names.h"
#include "common/result.h"
#include "common/time.h"

namespace skep::agent::packages {

/// An installation that prints nothing for so long has hung; one of 39 packages on an
/// emulated machine takes 7 minutes.
inline constexpr Duration kInstallIdleTimeout{300'000};
inline constexpr Duration kInstallTimeout{1'800'000};

struct Package {
  bool installed = false;  // whole: unpacked and configured
  bool held = false;
  bool broken = false;  // left half-way by an installation that was cut
  bool operator==(const Package&) const = default;
};

struct Facts {
  std::map<std::string, Package> packages;  // those that the package system knows
  bool interrupted = false;                 // dpkg was stopped while it wrote its own state
  bool list_is_fresh = true;                // the list of what can be had; dnf sees to that itself
  std::optional<std::string> initramfs;     // update-initramfs.conf
  std::optional<std::string> drop_in;       // of the engine's unit
  std::optional<std::string> config;        // dnf.conf or yum.conf
  bool has_docker_repository = false;                      // of the engine's packages: asked for where it lacks
  std::string install_record;                      // what lies at kBroughtPath
};

/// A name a line: what was not there before an installation of ours.
constexpr const char* kInstallRecordPath = "/var/lib/skep/undo/packages";
constexpr const char* kDropInPath = "/etc/systemd/system/docker.service.d/10-skep.conf";
/// Under the name that the engine's own instructions give it.
constexpr const char* kDockerRepositoryPath = "/etc/yum.repos.d/docker-ce.repo";
constexpr const char* kInitramfsPath = "/etc/initramfs-tools/update-initramfs.conf";
/// Touched by apt itself when it has fetched all lists.
constexpr const char* kListStampPath = "/var/lib/skep/package-list";
const char* config_path(Backend backend);

/// `names`: the packages of interest, as the distribution calls them.
std::vector<Effect> probes(Backend backend, const std::vector<std::string>& names);
/// Whether a source of this host, whatever its name, has that package; and whether ours is named.
std::vector<Effect> repository_probes(Backend backend, const std::string& name);
Result<Facts> read(Backend backend, std::span<const EffectResult> results);

/// Lines of "hi  docker.io": dpkg-query(1), db:Status-Abbrev.
Result<std::map<std::string, Package>> parse_dpkg(std::string_view text);
/// Of every package rpm says "not installed" where it cannot open its database, which is so on EL 7
/// and 8 once a yum was killed.
Result<void> check_rpm_database(const ToolResult& rpm);
/// Lines of a name, or of "package x is not installed".
std::map<std::string, Package> parse_rpm(std::string_view text);

}  // namespace skep::agent::packages
