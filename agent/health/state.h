// The state that the health monitor shares with its probes.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/clients/server_state.h"
#include "agent/reconcile/context.h"
#include "common/time.h"
#include "protocol/health.h"

namespace skep::agent {

enum class ProbeId : std::uint8_t {
  Member,
  Container,
  Process,
  Consul,
  Docker,
  SwarmLeader,
  Disk,
  DataDirectory,
  Transfer,
  Sentinel,
  ServerState,
  SetAside,
};
inline constexpr std::size_t kProbeCount = static_cast<std::size_t>(ProbeId::SetAside) + 1;

/// What is known about the current run of the MariaDB container. Reset when it starts or stops.
struct MemberRun {
  Tick started_at{};
  Tick applied_at{};             // When the seqno last changed; at first, the start.
  bool may_have_served = false;  // It started before the agent, or it recorded that it is Synced.
  bool synced = false;           // It was seen Synced, and has stayed Primary since.
  bool paused = false;           // By `docker pause`.
  bool joiner_without_quorum = false;
  std::optional<std::string> sql_error;  // Set if the server listens but the SQL probe fails.
  database::ServerState server_state = database::ServerState::Unknown;  // Read while SQL fails.
  std::string fault;  // What is wrong with the container's configuration, for display.

  Bytes data_size;
  std::optional<Tick> data_changed_at;
  bool sst_marker = false;
  bool sst_process = false;

  std::optional<protocol::Sentinel> sentinel;
  Tick sentinel_at{};

  /// The server accepts connections, does not answer the agent, and is not known to lack quorum.
  bool may_serve_unseen() const { return sql_error && !database::is_outside_primary(server_state); }
};

/// File system usage by name: "docker", "mysql" and "system".
struct Disks {
  std::map<std::string, std::uint32_t> percent;
  std::map<std::string, protocol::Volume> volumes;
};

struct HealthState {
  // Inputs.
  std::string socket;  // Path of MariaDB's socket.
  Context context;
  protocol::Stage stage = protocol::Stage::Enrolled;
  std::optional<Tick> view_changed_at;

  // Scheduling.
  std::array<Tick, kProbeCount> due{};
  bool check_container = false;
  bool check_process = false;

  // MariaDB.
  std::optional<bool> container_running;  // Empty until it is known.
  bool start_unreported = false;
  MemberRun run;
  protocol::GaleraSample member;
  std::optional<Tick> member_at;
  bool socket_closed = false;
  bool first_in_view = false;  // This member writes the sentinel row.
  bool sentinel_missing = false;
  std::uint32_t good_samples = 0;
  std::int64_t highest_seqno = -1;
  std::vector<protocol::SetAsideData> set_aside;

  // The host.
  protocol::ConsulRole consul_role = protocol::ConsulRole::None;
  bool consul_leader = false;
  bool docker_responds = true;
  protocol::SwarmRole swarm_role = protocol::SwarmRole::None;
  std::string swarm_node;
  bool swarm_leader = false;
  Disks disks;

  bool running() const { return container_running.value_or(false); }
  bool prepared() const { return stage >= protocol::Stage::Prepared; }
  /// Returns whether the spec asks for a running member.
  bool member_expected() const;
  void schedule(ProbeId probe, Tick when) { due[static_cast<std::size_t>(probe)] = when; }
  /// Records whether the container runs. A change begins a new MemberRun.
  void set_running(bool is_running, Tick now);
};

}  // namespace skep::agent
