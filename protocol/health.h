// The health sample that each agent sends periodically.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/enum_names.h"
#include "protocol/stage.h"

namespace skep::protocol {

/// Of the member's load, as its server counts since its start (galera.md 6.2).
struct GaleraLoad {
  std::int64_t paused_ns = 0;          // by flow control
  std::int64_t conflicts = 0;          // failed certifications and aborts by others' write sets
  std::int64_t write_sets = 0;         // replicated and received
  std::uint32_t receive_queue = 0;     // now
  std::uint32_t send_queue_milli = 0;  // now, in thousandths
  std::uint32_t latency_us = 0;        // the slowest message of the group of late
  std::int64_t cached_downto = -1;     // oldest write set that it could give by IST
  bool operator==(const GaleraLoad&) const = default;
};

/// A state transfer towards this member, told by process and files: no SQL answers meanwhile.
struct GaleraTransfer {
  bool in_progress = false;  // sst_in_progress lies there, or a wsrep_sst_ program runs
  Bytes bytes;             // in the data folder
  Duration stalled{0};       // since they last grew
  bool operator==(const GaleraTransfer&) const = default;
};

/// The sentinel's rows as this member has them, read after a causal wait.
struct Sentinel {
  std::uint64_t heartbeat = 0;  // of the newest row
  std::uint32_t rows = 0;
  std::string digest;           // of all of them
  std::int64_t committed = -1;  // wsrep_last_committed, read after the same wait
  Duration age{0};
  bool operator==(const Sentinel&) const = default;
};

/// What a running member that is not Synced is doing.
enum class GaleraPhase : std::uint8_t {
  None,  // Synced, or not running.
  Starting,
  Sst,
  Ist,
  CatchingUp,
  Donating,
  Unresponsive,  // The server listens, but the SQL probe fails.
};

constexpr EnumNames<7> enum_names(GaleraPhase) {
  return {"none", "starting", "sst", "ist", "catching_up", "donating", "unresponsive"};
}

struct GaleraSample {
  bool container_running = false;
  bool answered = false;  // SQL answered; false during an SST
  /// It takes connections and answers none: too many of them, an overload, a hang.  Its group had a
  /// majority when it was last heard of.
  bool may_serve = false;
  std::string state;  // wsrep_local_state_comment
  std::string cluster_status;
  std::string state_uuid;
  std::uint32_t size = 0;
  std::int64_t last_committed = -1;
  bool ready = false;
  GaleraPhase phase = GaleraPhase::None;
  std::string probe_error;  // For display: why the phase is Unresponsive.
  std::uint64_t view = 0;   // wsrep_cluster_conf_id: equal on all members of one view
  std::string fault;        // what the agent found wrong with this start; empty: nothing
  GaleraLoad load;
  GaleraTransfer transfer;
  std::optional<Sentinel> sentinel;  // nothing: not read in this life of the member
  bool operator==(const GaleraSample&) const = default;
};

/// A file system of this node.
struct Volume {
  Bytes size;
  Bytes used;
  bool operator==(const Volume&) const = default;
};

/// None means that Consul does not respond, or that the node is not in its Raft configuration.
enum class ConsulRole : std::uint8_t { None, NonVoter, Voter };

constexpr EnumNames<3> enum_names(ConsulRole) {
  return {"none", "non-voter", "voter"};
}

/// None means that Docker does not respond, or that the node is not an active swarm member.
enum class SwarmRole : std::uint8_t { None, Worker, Manager };

constexpr EnumNames<3> enum_names(SwarmRole) {
  return {"none", "worker", "manager"};
}

/// A data directory that was set aside because its member had become inconsistent.
struct SetAsideData {
  std::string path;   // Absolute, on the node.
  std::string table;  // Empty if unknown. It comes from MariaDB's log, so it is for display only.
  bool operator==(const SetAsideData&) const = default;
};

/// Agent -> coordinator: always the whole sample.
struct Health {
  std::string boot_id;
  std::uint64_t sequence = 0;
  Duration age{0};
  Generation generation = 0;
  Stage stage = Stage::Enrolled;  // as the agent's proved rooms say
  GaleraSample galera;
  ConsulRole consul_role = ConsulRole::None;
  bool consul_leader = false;
  SwarmRole swarm_role = SwarmRole::None;
  bool swarm_leader = false;
  std::map<std::string, std::uint32_t> disk_percent;  // "docker" -> 31
  Duration clock_offset{0};
  std::uint32_t good_samples = 0;         // in a row that looked like serving
  std::map<std::string, Volume> volumes;  // "docker", "mysql"
  bool engine_responsive = true;             // false: asked lately, in vain
  std::string engine_fault;  // "3 starts in a row came to nothing: ..."; empty: it starts what it
                             // is told to
  std::vector<std::string> drift;  // what differs from the goal here and was not mended, in words
  std::vector<SetAsideData> set_aside;
  bool operator==(const Health&) const = default;
};

/// The two Raft groups of a cluster.
enum class RaftGroup : std::uint8_t { Consul, Swarm };

/// Returns true if the node is a Consul voter or a swarm manager, respectively.
bool is_voter(const Health& health, RaftGroup group);
bool is_leader(const Health& health, RaftGroup group);

/// These return text for display, such as "IST" or "voter, leader". The text is empty for None.
std::string describe_phase(const GaleraSample& sample);
std::string describe_consul_role(const Health& health);
std::string describe_swarm_role(const Health& health);

}  // namespace skep::protocol
