// Observes the installed packages and the state of the package manager.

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

/// An installation that prints nothing for the idle timeout has hung. For comparison, installing 39
/// packages on an emulated machine takes 7 minutes in total.
inline constexpr Duration kInstallIdleTimeout{300'000};
inline constexpr Duration kInstallTimeout{1'800'000};

struct Package {
  bool installed = false;  // Both unpacked and configured.
  bool held = false;
  bool broken = false;  // Left incomplete by an interrupted installation.
  bool operator==(const Package&) const = default;
};

struct Facts {
  std::map<std::string, Package> packages;  // All that the package manager reported, by name.
  bool interrupted = false;                 // dpkg's journal has unapplied entries.
  /// Whether apt's package list is recent enough. Always true for dnf and yum, which refresh
  /// theirs.
  bool list_is_fresh = true;
  std::optional<std::string> initramfs;  // update-initramfs.conf
  std::optional<std::string> drop_in;    // The contents of kDropInPath.
  std::optional<std::string> config;     // dnf.conf or yum.conf
  bool has_docker_repository = false;    // Probed only while Docker is missing.
  std::string install_record;            // The contents of kInstallRecordPath.
};

/// Lists the packages that Skep installed, one per line.
constexpr const char* kInstallRecordPath = "/var/lib/skep/undo/packages";
/// The systemd drop-in that keeps Docker from starting before its volume is mounted.
constexpr const char* kDropInPath = "/etc/systemd/system/docker.service.d/10-skep.conf";
/// Defines Docker's RPM repository, under the file name that Docker's own instructions use.
constexpr const char* kDockerRepositoryPath = "/etc/yum.repos.d/docker-ce.repo";
constexpr const char* kInitramfsPath = "/etc/initramfs-tools/update-initramfs.conf";
/// An apt hook touches this file after a fully successful update.
constexpr const char* kListStampPath = "/var/lib/skep/package-list";
/// Returns the path of yum.conf or dnf.conf.
const char* config_path(Backend backend);

/// `names` are the distribution's names of the packages to query.
std::vector<Effect> probes(Backend backend, const std::vector<std::string>& names);
/// Probes whether any repository offers the package `name`, and whether docker-ce.repo exists.
std::vector<Effect> repository_probes(Backend backend, const std::string& name);
Result<Facts> read(Backend backend, std::span<const EffectResult> results);

/// Parses lines such as "hi |docker.io" (db:Status-Abbrev in dpkg-query(1)). Fails with
/// Code::Corrupt if the text is malformed or empty.
Result<std::map<std::string, Package>> parse_dpkg(std::string_view text);
/// Fails with Reason::RpmDatabaseCorrupt if rpm could not open its database, as happens on EL 7 and
/// 8 after yum is killed. rpm then reports every package as not installed.
Result<void> check_rpm_database(const ToolResult& rpm);
/// Parses `rpm --query` output, in which each line is a name or "package x is not installed".
std::map<std::string, Package> parse_rpm(std::string_view text);

}  // namespace skep::agent::packages
