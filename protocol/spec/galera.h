// The part of a node spec that configures the Galera member, which is the node's MariaDB server.
//
// An epoch is the number of an attempt to bootstrap the cluster (common/ids.h).

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/units.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/mariadb/position.h"

namespace skep::protocol {

/// MariaDB's port inside its container, and so on the overlay network.
inline constexpr std::uint16_t kOverlayClientPort = 3306;

/// Whether a bootstrap creates an empty database or continues from a recovered position.
enum class BootstrapMode : std::uint8_t { None, Empty, FromPosition };

constexpr EnumNames<3> enum_names(BootstrapMode) {
  return {"none", "empty", "from_position"};
}

/// The part of GaleraSpec that operations roll out to one member at a time.
struct ServerSettings {
  std::string image;
  std::string series;
  std::uint16_t client_port = 3306;
  Bytes buffer_pool;
  Bytes gcache;
  std::vector<std::string> settings;
  bool publish = true;
  bool operator==(const ServerSettings&) const = default;
};

struct GaleraSpec {
  std::string image;
  std::string series;  // The image's release series of MariaDB, such as "11.8". Empty if unknown.
  std::string cluster_name;
  std::uint16_t client_port = 3306;   // Published on the private address.
  Bytes buffer_pool;                  // 0 derives the size from the node's memory.
  Bytes gcache;                       // 0 derives the size from the node's disk.
  std::vector<std::string> settings;  // Extra lines for the [mariadb] section, from skep.yaml.
  std::vector<NodeId> donors;  // The members to ask first for a state transfer. Usually empty.
  NodeId required_donor{};     // If set, no other member may send a state transfer.
  /// Enables the consistency check: one member writes a row every 10 s, and all members read it.
  bool sentinel = true;
  /// Lets members drop a crashed peer as soon as its agent reports the exit (agent/failover).
  bool fast_failover = true;
  /// The writer converts new tables of other engines to InnoDB (agent/catalog/table_converter.h).
  bool converts_tables = false;

  bool run = false;      // Start the member and keep it running.
  bool stopped = false;  // Shut the member down cleanly and leave it stopped (`skep down`).
  bool fresh = false;    // The cluster has no data yet, so SST may use rsync (galera.md 10.1).
  /// The member's history has diverged. It rejoins by SST, once in this epoch.
  bool force_sst = false;
  /// `skep verify --data` found that the member's rows differ, so no SST may overwrite them.
  bool has_unique_rows = false;
  Epoch epoch = 0;        // The latest bootstrap attempt that the coordinator has recorded.
  NodeId bootstrap_node;  // The node that bootstraps in `epoch`.
  BootstrapMode bootstrap_mode = BootstrapMode::None;
  std::optional<Position> bootstrap_position;  // Set for BootstrapMode::FromPosition.
  /// The Galera state UUID that all members must have. The coordinator pins it when the first
  /// bootstrap is Synced. It is empty until then.
  std::string state_uuid;
  /// The high-water mark: the highest seqno that was seen committed, or -1.
  std::int64_t highest_seqno = -1;
  /// The last epoch in which the operator accepted a loss of transactions. When it increases, the
  /// agent lowers its own high-water mark to `highest_seqno`.
  Epoch seqno_reset_epoch = 0;
  /// A request counter. When it increases, the agent determines the UUID and seqno of its data
  /// again. It is unrelated to the spec's Generation.
  std::uint64_t recovery_generation = 0;
  bool publish = true;        // If false, clients can connect only on the overlay network.
  std::uint32_t segment = 0;  // gmcast.segment, from 1 to 255. 0 if the nodes have no zones.
  /// The tables that are corrupt on some member, as in TableCheck. The agent reads each of them.
  std::vector<std::string> suspect_tables{};
  bool operator==(const GaleraSpec&) const = default;
};

/// Returns the provider option for `segment`, or "" if that is 0.
inline std::string segment_option(const GaleraSpec& galera) {
  return galera.segment == 0 ? "" : "gmcast.segment=" + std::to_string(galera.segment);
}

}  // namespace skep::protocol
