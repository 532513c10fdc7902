// The complete desired state of one node. The coordinator sends it, and the agent converges on it.
//
// Sending the same spec twice changes nothing. One-time actions are numbered (galera.epoch, for
// example): the agent starts each number once and ignores lower ones.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "protocol/spec/accounts.h"
#include "protocol/spec/backup.h"
#include "protocol/spec/consul.h"
#include "protocol/spec/docker.h"
#include "protocol/spec/endpoint.h"
#include "protocol/spec/firewall.h"
#include "protocol/spec/galera.h"
#include "protocol/spec/host.h"
#include "protocol/spec/image_sources.h"
#include "protocol/spec/live_import.h"
#include "protocol/spec/manager.h"
#include "protocol/spec/packages.h"
#include "protocol/spec/restore.h"
#include "protocol/spec/site.h"
#include "protocol/spec/task.h"
#include "protocol/spec/tls.h"
#include "protocol/stage.h"

namespace skep::protocol {

/// The addresses and roles of one node in the cluster.
struct Peer {
  NodeId node;
  std::string private_address;  // For Consul, Docker, swarm and published ports.
  std::string overlay_address;  // For Galera replication, SST and IST.
  bool consul_server = true;
  bool swarm_manager = true;
  /// A recovery went ahead without this node, and it has not rejoined. Other nodes do not wait for
  /// it.
  bool excluded = false;
  bool arbitrator = false;           // Runs garbd, which votes in Galera but stores no data.
  std::uint16_t client_port = 3306;  // The member's port, which differs during a rollout.
  /// Planned work is under way. The member gets no new clients, and the node's proxy accepts none.
  bool drained = false;
  bool published = true;  // The member's GaleraSpec::publish, which differs during a rollout.
  bool operator==(const Peer&) const = default;
};

struct NodeSpec {
  ClusterId cluster;
  std::string cluster_name;
  NodeId node;
  Stage target_stage = Stage::Enrolled;  // The agent reconciles up to this stage and waits.
  std::string wait_message;  // For display: why the node may not go beyond `target_stage`.
  ReasonCode wait_reason{};  // The reason code for `wait_message`.
  bool down = false;         // Tear the node down (`skep down`).
  /// With `down`: also remove the packages that Skep installed.
  bool purge = false;
  /// With `down`: also delete the database's files.
  bool wipe_data = false;
  /// The number of a `skep rebuild`, or 0. With `down`: also erase all state of Docker and Consul.
  /// In an inspection: check that the host could be set up again afterwards.
  std::uint64_t rebuild = 0;
  /// With `down`: the cluster continues without this node, so leave Consul and the swarm for good.
  bool leave = false;
  std::vector<Peer> peers;  // All nodes, including this one, in the order of skep.yaml.
  /// The machines most recently removed for good. A peer may have reused a name or an address.
  std::vector<Peer> removed_peers;
  std::string private_subnet;
  PackagesSpec packages;
  HttpProxySpec http_proxy;
  DiskSpec disk;
  ResolvSpec resolv;
  EngineSpec engine;
  ConsulSpec consul;
  SwarmSpec swarm;
  NetworkSpec network;
  GaleraSpec galera;
  EndpointSpec endpoint;
  FirewallSpec firewall{};
  bool report_drift = false;  // Report manual changes instead of repairing them.
  bool paused = false;        // Maintenance mode: observe and report, but change nothing.
  std::optional<TaskSpec> task;
  /// Empty unless `task` needs it. TaskSpec cannot hold secrets, as the ledger stores it.
  AccountsSpec accounts{};
  ImageSources image_sources{};
  TlsSpec tls{};
  /// Rises with each phase of a rotation, so that a ledger can tell that it has missed one.
  std::uint64_t credential_revision = 0;
  ManagerSpec manager{};
  std::vector<std::string> motd{};  // The lines of the banner that a login shows.
  RestoreSpec restore{};
  BackupSpec backup{};
  /// Unset for an arbitrator, and if the cluster has never followed another server.
  std::optional<ImportSpec> live_import{};
  std::optional<SiteSpec> site{};  // Unset if the cluster has never been paired with another.

  bool is_paired() const { return site && !site->paired.empty(); }
  SiteNumber site_number() const { return site ? site->number : 0; }
  /// Returns this node's entry in `peers`, which must exist.
  const Peer& self() const;
  /// Returns whether this node runs garbd instead of MariaDB.
  bool is_arbitrator() const;
  /// Returns whether all members publish their port. The proxies run only then, because they are
  /// on the hosts' network.
  bool is_published() const;
  bool has_peer(const NodeId& name) const;
  bool operator==(const NodeSpec&) const = default;
};

}  // namespace skep::protocol
