// Builds Docker Engine API requests and parses their responses. Pure.
//
// Uses only what is the same from API 1.41 (Docker 20.10) to 1.47, which Docker 29 accepts.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/clients/service_users.h"
#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::docker {

struct Mount {
  std::string source;  // A host path, which must exist when the container starts.
  std::string target;
  bool read_only = false;
};

struct PublishedPort {
  std::uint16_t container_port = 0;
  std::string address;  // The host address to bind.
  std::uint16_t port = 0;
};

/// The definition of a container. It must hold no secrets: those are mounted as files. No process
/// in it can gain privileges through a set-user-ID program.
struct ContainerSpec {
  std::string image;
  std::vector<std::string> entrypoint;
  std::vector<std::string> command;
  std::vector<std::string> environment;  // "NAME=value"
  std::vector<Mount> mounts;
  std::string network = "none";  // "host", "none" or a network's name
  std::string address;           // A fixed IP address on a named network.
  std::vector<PublishedPort> published;
  bool restart_always = false;
  std::uint32_t stop_seconds = 10;             // Grace period before Docker kills it.
  std::string stop_signal;                     // Empty for the image's default.
  std::map<std::string, std::string> sysctls;  // For its network namespace.
  std::map<std::string, std::string> labels;
  std::uint32_t user = 0;  // Both uid and gid. It overrides the image's.
  /// All others are dropped: "NET_ADMIN". They take effect only for root.
  std::vector<std::string> capabilities{};
  std::string hostname{};  // Empty for Docker's default, the container's ID.
};

/// The label that holds the fingerprint of a container's configuration.
constexpr std::string_view kConfigLabel = "skep.config";

/// The result of inspecting a container.
struct Container {
  std::string id;
  std::string image;   // The name given at creation.
  std::string status;  // "created", "running", "restarting", "exited", "dead", "removing", "paused"
  std::int64_t pid = 0;  // On the host, while it runs.
  int exit_code = 0;
  std::string error;       // Why the last start failed, or empty.
  std::string started_at;  // RFC 3339, or empty if it never started.
  std::string finished_at;
  std::map<std::string, std::string> labels;
  /// The IP address on each network: the assigned one or, while detached, the requested one.
  std::map<std::string, std::string> addresses;

  bool running() const { return status == "running" || status == "paused"; }
  /// Returns whether its removal is incomplete. Such a container has no log and cannot start.
  bool is_partly_removed() const { return status == "dead" || status == "removing"; }
  /// Returns whether it exited with an error, other than through the death of Docker or the host.
  bool failed() const;
  std::string config() const;  // The value of kConfigLabel, or empty.
  /// Returns its address on `network` if that is known and differs from `address`, else an empty
  /// string. After a power cut during a start, Docker can permanently assign a wrong address.
  std::string unexpected_address(const std::string& network, const std::string& address) const;
};

/// The response to GET /info.
struct Info {
  std::string version;
  std::string storage;  // "overlay2"
  std::string root;     // "/var/lib/docker"
  std::vector<std::string> labels;
  std::string system_time;  // RFC 3339.
  std::string swarm_state;  // "inactive", "pending", "active", "error", "locked"
  std::string swarm_error;
  std::string swarm_node;     // This node's ID.
  std::string swarm_address;  // The advertised address.
  std::string swarm_cluster;  // The swarm's ID, on managers only.
  bool swarm_manager = false;
  std::vector<std::string> swarm_managers;  // The managers that this node knows: "10.0.0.1:2377".
  std::vector<std::string> mirrors{};       // Registry mirrors, each with a trailing slash.
  std::string cluster_store{};              // Its URL. Empty unless this is a classic swarm.
};

struct Network {
  std::string id;
  std::string name;
  std::string driver;
  std::string subnet;  // The first, if there are several.
  bool attachable = false;
  std::vector<std::string> endpoints;  // Their names: on this host or, if `global`, on all hosts.
  bool global = false;                 // It is in a cluster store.
  std::string config{};                // The value of kConfigLabel, or empty.
};

/// Returns the JSON body for POST /containers/create.
std::string create_body(const ContainerSpec& spec);

CallDocker inspect_container(const std::string& name);
CallDocker get_info();
CallDocker inspect_network(const std::string& name);
/// Requests the last `lines` lines of stdout and stderr, with timestamps.
CallDocker get_logs(const std::string& name, std::uint32_t lines);

CallDocker create_container(const std::string& name, const ContainerSpec& spec);
CallDocker start_container(const std::string& name);
CallDocker stop_container(const std::string& name, std::uint32_t grace_seconds);
/// Like stop_container(), but Docker never kills it. The call times out after `wait`.
CallDocker request_stop(const std::string& name, Duration wait);
/// Adds a limit on open files to a call of create_container(), and leaves other calls alone.
CallDocker with_file_limit(CallDocker call, std::uint64_t limit);
/// Sends SIGKILL without a preceding SIGTERM. On SIGTERM a Galera member deletes its saved view,
/// even if it is killed a moment later.
CallDocker kill_container(const std::string& name);
/// Removes the container, killing it if necessary. Data in bind mounts is not affected.
CallDocker remove_container(const std::string& name);
/// Removes an endpoint that a deleted container left on a network.
CallDocker disconnect_endpoint(const std::string& network, const std::string& name);

/// These parsers pass on the error of a failed request and return Code::Corrupt for a malformed
/// response. An empty optional means that the object does not exist.
Result<std::optional<Container>> read_container(const EffectResult& result);
Result<Info> read_info(const EffectResult& result);
Result<std::optional<Network>> read_network(const EffectResult& result);
Result<std::vector<Network>> read_networks(const EffectResult& result);
/// Returns the log lines from `since` (a container's started_at) onward, without timestamps.
/// Handles a clock that was set back after the start. A missing container has an empty log.
Result<std::vector<std::string>> read_log(const EffectResult& result, std::string_view since = "");

/// This file exists from before a pull until the pulled data is flushed. It lists the layers that
/// existed before, one per line. After a power cut, any other layer may be incomplete even though
/// Docker considers it valid.
constexpr std::string_view kPullMarkerPath = "/var/lib/skep/pulling";
/// The same for a task, which runs beside the reconcilers. If they shared one marker, the first to
/// finish would remove it during the other's pull.
constexpr std::string_view kTaskPullMarkerPath = "/var/lib/skep/pulling-for-task";
inline constexpr std::array kPullMarkerPaths{kPullMarkerPath, kTaskPullMarkerPath};
constexpr Bytes kMaxPullMarkerSize = mib(8);  // Each layer takes 65 bytes.

/// Docker's image metadata directories, for each storage driver that Skep uses.
constexpr std::array<std::string_view, 3> kImageStores{"/var/lib/docker/image/btrfs",
                                                       "/var/lib/docker/image/overlay2",
                                                       "/var/lib/docker/image/devicemapper"};
/// Relative to an image store. It has a subdirectory for each registered layer.
constexpr std::string_view kLayers = "/layerdb/sha256";

/// Returns whether the last start failed with a network error. The container must be recreated.
bool has_network_error(const Container& container);

/// Returns `later - earlier` for two RFC 3339 timestamps, or nullopt if either is invalid.
std::optional<std::int64_t> seconds_between(std::string_view earlier, std::string_view later);

/// Returns the FNV-1a hash of `text` as 16 hex digits. It is not safe for secrets.
std::string fingerprint(std::string_view text);

/// Encodes a query parameter: "a/b:1" -> "a%2Fb%3A1".
std::string url_encode(std::string_view text);

/// Splits an image reference. The tag defaults to "latest". A reference with a digest is returned
/// unsplit, with an empty tag.
std::pair<std::string, std::string> name_and_tag(const std::string& image);

}  // namespace skep::agent::docker
