// The parts of a node spec that say which packages the host gets, and from where.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/secret.h"

namespace skep::protocol {

struct EngineVersion {
  std::string system;   // A system_name() such as "el9", or empty for all systems.
  std::string version;  // "27.5.1", or a series such as "27" or "27.5".
  bool operator==(const EngineVersion&) const = default;
};

/// Returns the version that applies to `system`, or "" if none does.
std::string version_for(const std::vector<EngineVersion>& versions, const std::string& system);

/// The last series of Docker with the `cluster-store` option, which a classic swarm needs.
inline constexpr const char* kLastClassicEngine = "20.10";

/// Returns whether `version`, such as "23.0.1" or "27", is later than that series. "" is not.
bool is_too_new_for_classic(const std::string& version);

struct PackagesSpec {
  bool update = false;             // Update a new host's packages before installing any.
  std::vector<std::string> extra;  // Package names of the node's distribution.
  /// From skep.yaml. An installed Docker of another version is replaced.
  std::vector<EngineVersion> engine_versions;
  /// What the cluster's nodes have. This only selects the version for a host that lacks Docker.
  std::vector<EngineVersion> pinned_versions;
  std::string engine_repository;      // A mirror of https://download.docker.com, or empty.
  std::string engine_repository_key;  // The URL of its signing key, or empty for the usual one.
  std::string default_el_repository;  // The provider's mirror, for Enterprise Linux only.
  bool operator==(const PackagesSpec&) const = default;
};

/// The proxy through which package managers and Docker download.
struct HttpProxySpec {
  Secret url;                         // "http://USER:PASSWORD@HOST:PORT", or empty for no proxy.
  std::vector<std::string> no_proxy;  // Hosts, domains and subnets to reach directly.
  bool operator==(const HttpProxySpec&) const = default;
};

/// Returns the variables http_proxy, https_proxy and no_proxy, or none if there is no proxy.
/// no_proxy also lists the loopback address and `direct`. The values may contain a password.
std::map<std::string, std::string> proxy_environment(const HttpProxySpec& proxy,
                                                     std::vector<std::string> direct = {});

}  // namespace skep::protocol
