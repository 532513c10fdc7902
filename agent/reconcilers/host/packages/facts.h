// Observes the installed packages and the state of the package manager, without using the network.

#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/host/packages/desired.h"
#include "agent/reconcilers/host/packages/paths.h"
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
  std::string version;  // "5:27.5.1-1~debian.12~bookworm", "27.5.1-1.el9"
  bool operator==(const Package&) const = default;
};

struct Facts {
  std::map<std::string, Package> packages;   // All that the package manager reported, by name.
  std::map<std::string, std::string> files;  // The observed files that exist, by path.
  Names provided;            // Wanted names that an installed package provides, such as "vim".
  bool interrupted = false;  // dpkg's journal has unapplied entries.
  /// Whether apt's package list is recent enough. Always true for dnf and yum, which refresh
  /// theirs.
  bool list_is_fresh = true;
  bool joined_quorum = false;  // The node has been part of the cluster.
  bool cloud_init_running = false;

  /// Returns the state of a package, which has default values if the package is unknown.
  Package package(const std::string& name) const;
  /// Returns those of `names` that are installed.
  Names installed(Names names) const;
  std::optional<std::string> file(const std::string& path) const;
  /// Returns the lines of a file, or none if it does not exist.
  Names lines(const std::string& path) const;
};

std::vector<Effect> probes(const Desired& desired);
/// `results` must begin with those of probes().
Result<Facts> read(const Desired& desired, std::span<const EffectResult> results);

/// Parses lines such as "hi |docker.io|20.10.24+dfsg1-1" (db:Status-Abbrev in dpkg-query(1)).
/// Fails with Code::Corrupt if the text is malformed or empty.
Result<std::map<std::string, Package>> parse_dpkg(std::string_view text);
/// Fails with Reason::RpmDatabaseCorrupt if rpm could not open its database, as happens on EL 7 and
/// 8 after yum is killed. rpm then reports every package as not installed.
Result<void> check_rpm_database(const ToolResult& rpm);
/// Parses lines of NAME|VERSION-RELEASE|ARCH, and skips rpm's messages. Kernel packages and signing
/// keys are also listed under their full names, because several versions can be installed at once.
std::map<std::string, Package> parse_rpm(std::string_view text);

}  // namespace skep::agent::packages
