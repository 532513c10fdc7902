// What reconcilers observe on a node and report for the coordinator to decide on.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/secret.h"
#include "common/time.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/mariadb/position.h"
#include "protocol/spec/host.h"
#include "protocol/spec/quorum_recovery.h"
#include "protocol/spec/restore.h"
#include "protocol/spec/tls.h"

namespace skep::protocol {

struct TimeFindings {
  std::string source;              // For display: the service that synchronizes the clock.
  std::optional<Duration> offset;  // Unset while the clock is not synchronized.
  bool operator==(const TimeFindings&) const = default;
};

/// Reported by the packages and software reconcilers.
struct PackagesFindings {
  std::string engine_version;  // Of the installed Docker package: "27.5.1". Empty if there is none.
  bool operator==(const PackagesFindings&) const = default;
};

/// Describes the disk that Skep has claimed (chosen and recorded) for its data. Empty until then.
struct PartitionFindings {
  std::string serial;  // The bus address if the disk has no serial number.
  std::optional<Layout> layout;
  std::string device;  // Empty if the disk is missing.
  bool encrypted = false;
  bool operator==(const PartitionFindings&) const = default;
};

struct CertificatesFindings {
  /// One for each identity without a supplied key, also after it has been signed. The text changes
  /// only with the key, and a certificate for an earlier text is then useless.
  std::vector<SigningRequest> requests{};
  /// The domains in which the node's files are not yet, or no longer, what the spec says.
  std::vector<TrustDomain> pending{};
  bool operator==(const CertificatesFindings&) const = default;
};

struct EngineFindings {
  bool responsive = false;  // The next two fields are set only if Docker responded.
  std::string version;
  std::string storage_driver;
  std::uint32_t mtu = 0;  // Of the host's private interface, in bytes. 0 if it is unknown.
  bool operator==(const EngineFindings&) const = default;
};

/// What a MariaDB data directory contains.
enum class DataState : std::uint8_t {
  Unknown,  // Not examined yet.
  Empty,
  HasState,        // A database with a Galera state.
  Partial,         // Files, but no usable Galera state.
  InterruptedSst,  // The remains of an SST that did not finish.
};

constexpr EnumNames<5> enum_names(DataState) {
  return {"unknown", "empty", "has_state", "partial", "interrupted_sst"};
}

/// The result of position recovery, which determines the last transaction in a stopped member's
/// data. The coordinator compares these results to choose the node that bootstraps.
struct PositionFindings {
  DataState data = DataState::Unknown;
  bool running = false;  // The member's container is running.
  /// The highest epoch (bootstrap attempt) that the agent had seen when it examined the data.
  Epoch epoch = 0;
  std::optional<Position> position;
  /// Set if the member was ahead of a group that it tried to join: the seqno of that group.
  std::optional<std::int64_t> ahead_of;
  bool interrupted_ddl = false;  // The member died in a schema change, with an unknown outcome.
  bool inconsistent = false;     // Galera declared the data inconsistent.
  bool foreign = false;          // The data does not come from a bootstrap of this cluster.
  bool safe_to_bootstrap = false;
  std::string damage{};  // Why position recovery has failed, if damaged files are the cause.
  bool operator==(const PositionFindings&) const = default;
};

struct ConsulFindings {
  QuorumRecovery quorum_recovery;
  /// Raft still counts a server that was removed from skep.yaml, and may lose its majority if this
  /// server stops.
  bool needed_for_quorum = false;
  std::string leader;  // "ADDRESS:PORT", or empty if there is no leader.
  std::size_t voters = 0;
  bool operator==(const ConsulFindings&) const = default;
};

struct SwarmFindings {
  QuorumRecovery quorum_recovery;
  bool inactive = false;   // Docker confirms that the node is in no swarm.
  std::string cluster_id;  // Both ids are empty unless the node is in a swarm that Skep set up.
  std::string node_id;
  /// The versions of SwarmSpec that the swarm has fully reached. Only managers report them.
  std::uint64_t token_version = 0;
  std::uint64_t ca_version = 0;
  bool operator==(const SwarmFindings&) const = default;
};

struct NetworkFindings {
  std::string network_id;  // Empty unless the overlay network exists and matches the spec.
  bool absent = false;     // A classic swarm's store confirms that it does not have the network.
  bool operator==(const NetworkFindings&) const = default;
};

enum class TransferKind : std::uint8_t { None, Ist, Sst };

constexpr EnumNames<3> enum_names(TransferKind) {
  return {"none", "ist", "sst"};
}

/// A state transfer during which the joiner exited. The cause is usually in the donor's log.
struct FailedTransfer {
  TransferKind kind = TransferKind::None;
  std::string exited_at;  // Docker's timestamp. It distinguishes one failure from the next.
  bool operator==(const FailedTransfer&) const = default;
};

struct GaleraFindings {
  /// The last Galera membership with a quorum that this member belonged to.
  std::optional<SavedView> last_view;
  /// Equal to `last_view` if the member may restore that view by itself (pc.recovery).
  std::optional<SavedView> restorable_view;
  bool bootstrap_interrupted = false;  // The current bootstrap attempt began but did not finish.

  // Set only while the member answers SQL.
  std::string state_uuid;
  std::int64_t last_committed = -1;
  std::optional<TransferKind> transfer;  // How the member joined, if known.

  // Set only while the member is not running.
  std::optional<FailedTransfer> failed_transfer;
  bool bootstrap_refused = false;    // The container's entry point refused to bootstrap.
  bool stopped = false;              // The spec does not ask for the member to run.
  bool stateless = false;            // The data directory has no Galera state.
  std::optional<Position> position;  // From grastate.dat, if it has a usable one.
  bool safe_to_bootstrap = false;
  bool clean_shutdown = false;  // Both Galera and InnoDB have finished their shutdown.
  bool no_database = false;     // The data directory has no tables, not even damaged ones.
  /// Why MariaDB's last few starts have failed, if damaged files are the cause. Otherwise empty.
  std::string damage{};
  bool operator==(const GaleraFindings&) const = default;
};

struct ImagesFindings {
  bool lacks_archive = false;  // One of the spec's image archives is not on the node.
  bool operator==(const ImagesFindings&) const = default;
};

/// The findings in one report. Each reconciler fills in only the field that is named after it.
struct Findings {
  TimeFindings time;
  PackagesFindings packages;
  PartitionFindings partition;
  EngineFindings engine;
  PositionFindings position;
  ConsulFindings consul;
  SwarmFindings swarm;
  NetworkFindings network;
  GaleraFindings galera;
  ImagesFindings images{};
  CertificatesFindings certificates{};
  RestoreFindings restore{};
  bool operator==(const Findings&) const = default;
};

/// The swarm's join tokens. Only the swarm reconciler on a manager reports them.
struct JoinTokens {
  Secret manager;
  Secret worker;
  bool operator==(const JoinTokens&) const = default;
};

}  // namespace skep::protocol
