#include "agent/health/monitor.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/clients/database.h"
#include "agent/effects/limits.h"
#include "agent/health/arbitrator_probe.h"
#include "agent/health/backup_probe.h"
#include "agent/health/consul_probe.h"
#include "agent/health/container_probe.h"
#include "agent/health/corruption_probe.h"
#include "agent/health/cpu_pressure_probe.h"
#include "agent/health/data_directory_probe.h"
#include "agent/health/docker_probes.h"
#include "agent/health/limits.h"
#include "agent/health/manager_probe.h"
#include "agent/health/member_probe.h"
#include "agent/health/outcome_probes.h"
#include "agent/health/server_probes.h"
#include "agent/health/sessions_probe.h"
#include "agent/health/stall_probes.h"
#include "agent/health/volume_probes.h"
#include "common/strings.h"
#include "protocol/mariadb/server_sizes.h"

namespace skep::agent {
namespace {

/// A joiner that has applied nothing for this long is no longer protected from disruption. A single
/// statement, such as ALTER TABLE, can take minutes.
constexpr Duration kJoinerStalled{600'000};
/// Consecutive failed starts that count as a Docker fault. A single one can have its own cause.
constexpr std::uint32_t kFailedStartsForFault = 3;
/// Some probe starts or ends at least once in two seconds, unless the agent itself is frozen.
constexpr Duration kMaxQuietTime{3'000};
/// A search for the cause of a stall can be wrong for a moment, while locks change hands. This
/// also leaves the coordinator the time to report the deadlock.
constexpr Duration kMinDeadlockTime{10'000};
constexpr Duration kMinTransferStall{60'000};

/// Calls `function` with the probe that has this id.
template <typename Function>
auto with_probe(ProbeId id, Function function) {
  switch (id) {
    case ProbeId::Arbitrator:
      return function(ArbitratorProbe());
    case ProbeId::Container:
      return function(ContainerProbe());
    case ProbeId::Process:
      return function(ProcessProbe());
    case ProbeId::Consul:
      return function(ConsulProbe());
    case ProbeId::Docker:
      return function(DockerProbe());
    case ProbeId::SwarmLeader:
      return function(SwarmLeaderProbe());
    case ProbeId::Manager:
      return function(ManagerProbe());
    case ProbeId::Disk:
      return function(DiskProbe());
    case ProbeId::ThinPool:
      return function(ThinPoolProbe());
    case ProbeId::DataDirectory:
      return function(DataDirectoryProbe());
    case ProbeId::Transfer:
      return function(TransferProbe());
    case ProbeId::Sentinel:
      return function(SentinelProbe());
    case ProbeId::Commit:
      return function(CommitProbe());
    case ProbeId::ServerErrors:
      return function(ServerErrorProbe());
    case ProbeId::ConnectionHolder:
      return function(ConnectionHolderProbe());
    case ProbeId::Link:
      return function(LinkProbe());
    case ProbeId::Corruption:
      return function(CorruptionProbe());
    case ProbeId::Sessions:
      return function(SessionsProbe());
    case ProbeId::Digests:
      return function(DigestsProbe());
    case ProbeId::Blocker:
      return function(BlockerProbe());
    case ProbeId::DiskWrite:
      return function(DiskWriteProbe());
    case ProbeId::CpuPressure:
      return function(CpuPressureProbe());
    case ProbeId::ServerState:
      return function(ServerStateProbe());
    case ProbeId::Backup:
      return function(BackupProbe());
    case ProbeId::SetAside:
      return function(SetAsideProbe());
    case ProbeId::Member:
      break;
  }
  return function(MemberProbe());
}

/// Returns the name under which the probe's failure is reported, or null if the sample shows the
/// failure itself, as it does for the member, Docker and Consul.
const char* reported_name(ProbeId probe, const HealthState& state) {
  switch (probe) {
    case ProbeId::Disk:
      return "disk";
    case ProbeId::ThinPool:
      return state.docker_uses_thin_pool ? "thin pool" : nullptr;
    case ProbeId::Sentinel:
      return "sentinel";
    case ProbeId::Sessions:
      return "sessions";
    case ProbeId::ServerErrors:
      return "client errors";
    case ProbeId::SetAside:
      return "set-aside data";
    default:
      return nullptr;
  }
}

std::optional<std::string> probe_failure(const EffectResult& result) {
  if (!result) return result.error().message;
  if (!std::holds_alternative<ToolResult>(*result)) return std::nullopt;
  const auto output = tool_output(result);
  return output ? std::nullopt : std::optional(output.error().message);
}

protocol::GaleraPhase member_phase(const protocol::GaleraSample& member, const MemberRun& run) {
  using protocol::GaleraPhase;
  if (member.state == "Synced") return GaleraPhase::None;
  if (run.sql_error) return GaleraPhase::Unresponsive;
  if (member.transfer.in_progress) return GaleraPhase::Sst;
  // A server opens its socket only after SST.
  if (member.state.starts_with("Joining")) return GaleraPhase::Ist;
  if (member.state == "Joined") return GaleraPhase::CatchingUp;
  return member.state.starts_with("Donor") ? GaleraPhase::Donating : GaleraPhase::Starting;
}

/// An operation waits for a node's roles after it has changed them or rebooted the machine.
void probe_roles_now(HealthState& state) {
  state.schedule(ProbeId::Consul, Tick{});
  state.schedule(ProbeId::Docker, Tick{});
}

}  // namespace

void HealthMonitor::set_context(Context context) {
  const auto& before = state_.context.persistent_state;
  if (context.persistent_state.state_uuid != before.state_uuid ||
      context.persistent_state.seqno_reset_epoch != before.seqno_reset_epoch) {
    state_.good_samples = 0;
    state_.highest_seqno = -1;
  }
  if (has_context_ && context.spec.self() != state_.context.spec.self()) probe_roles_now(state_);
  // The coordinator needs current sizes to tell whether the data fits on a new machine.
  if (context.spec.peers != state_.context.spec.peers) {
    state_.schedule(ProbeId::DataDirectory, Tick{});
    state_.schedule(ProbeId::Disk, Tick{});
  }
  // A resync checks the free space again once the member has stopped.
  if (context.spec.galera.stopped && !state_.context.spec.galera.stopped) probe_volumes_now();
  state_.context = std::move(context);
  has_context_ = true;
  set_stage(state_.stage);
}

void HealthMonitor::set_stage(protocol::Stage stage) {
  if (state_.stage < protocol::Stage::Swarmed && stage >= protocol::Stage::Swarmed)
    probe_roles_now(state_);
  state_.stage = stage;
  if (!ConsulProbe().enabled(state_)) {
    state_.consul_role = protocol::ConsulRole::None;
    state_.consul_leader = false;
  }
  if (!DockerProbe().enabled(state_)) state_.swarm_role = protocol::SwarmRole::None;
  if (!ManagerProbe().enabled(state_)) state_.manager = {};
  if (!BackupProbe().enabled(state_)) state_.backup.reset();
}

bool HealthMonitor::is_enabled(ProbeId probe) const {
  return has_context_ && with_probe(probe, [&](const Probe& p) { return p.enabled(state_); });
}

bool HealthMonitor::can_start(std::size_t probe) const {
  return !in_flight_[probe] && is_enabled(static_cast<ProbeId>(probe));
}

std::vector<std::pair<ProbeId, Effect>> HealthMonitor::start_probes(Tick now) {
  note_activity(now);
  std::erase_if(attempts_, [this](const auto& entry) { return !is_enabled(entry.first); });
  std::vector<std::pair<ProbeId, Effect>> started;
  for (std::size_t i = 0; i < kProbeCount; ++i) {
    if (state_.due[i] > now || !can_start(i)) continue;
    const auto id = static_cast<ProbeId>(i);
    in_flight_[i] = true;
    if (reported_name(id, state_) != nullptr) attempts_.try_emplace(id, Attempt{now});
    state_.due[i] = state_.started[i] = now;
    if (id == ProbeId::Container) state_.check_container = false;
    with_probe(id, [&](const Probe& p) { p.on_start(state_, now); });
    started.emplace_back(id, with_probe(id, [&](const Probe& p) { return p.request(state_); }));
  }
  return started;
}

void HealthMonitor::on_result(ProbeId probe, const EffectResult& result, Tick now) {
  note_activity(now);
  in_flight_[static_cast<std::size_t>(probe)] = false;
  if (const auto attempt = attempts_.find(probe); attempt != attempts_.end()) {
    if (const auto error = probe_failure(result)) {
      attempt->second.error = truncated(*error, kMaxReportTextBytes);
    } else {
      attempts_.erase(attempt);
    }
  }
  const auto is_donor = [this] { return state_.member.state.starts_with("Donor"); };
  const bool was_donor = is_donor();
  const Duration interval =
      with_probe(probe, [&](const Probe& p) { return p.on_result(result, state_, now); });
  state_.schedule(probe, now + interval);
  // TransferProbe has stopped. Its last result would make a later shutdown look like a transfer.
  if (state_.member.answered) state_.run.sst_process = false;
  if (probe == ProbeId::Member) expire_table_checks(state_, now);
  // The size of a donor's data tells how much its joiner has to receive.
  if (is_donor() && !was_donor) state_.schedule(ProbeId::DataDirectory, now);
}

void HealthMonitor::note_activity(Tick now) {
  if (now - std::exchange(active_at_, now) > kMaxQuietTime) state_.awake_since = now;
}

std::optional<Tick> HealthMonitor::due() const {
  std::optional<Tick> earliest;
  for (std::size_t i = 0; i < kProbeCount; ++i) {
    if ((!earliest || state_.due[i] < *earliest) && can_start(i)) earliest = state_.due[i];
  }
  return earliest;
}

void HealthMonitor::on_container_event(const std::string& action, Tick now) {
  if (action == "start") {
    state_.container_running = false;  // This is a new run, even if the last exit was missed.
    state_.set_running(true, now);
  } else if (action == "die" || action == "destroy") {
    state_.set_running(false, now);
  } else if (action == "pause" && state_.arbitrator()) {
    state_.run.paused = true;
    state_.schedule(ProbeId::Arbitrator, now);
  } else if (action == "pause") {
    // The SQL probe would notice only at its deadline. Until then another node could get a permit.
    MemberProbe().on_result(Error{Code::TimedOut, "the container is paused"}, state_, now);
  }
}

bool HealthMonitor::on_log_line(const std::string& line, Tick now) {
  suspect_table_in(line, state_, now);
  if (!database::is_synced_line(line)) return false;
  state_.schedule(ProbeId::Member, now);
  return true;
}

void HealthMonitor::on_view_change(Tick now) {
  state_.view_changed_at = now;
  state_.schedule(ProbeId::Member, now);
  state_.schedule(ProbeId::ServerState, now);
}

void HealthMonitor::on_start_result(const EffectResult& result) {
  const auto* http = result ? std::get_if<HttpResult>(&*result) : nullptr;
  // Status 304 means that the container was running already.
  const bool started = http != nullptr && http->status < 400;
  failed_starts_ = started ? 0 : failed_starts_ + 1;
  if (started) return;
  start_error_ = http != nullptr ? http->body : result ? std::string() : result.error().message;
  start_error_.resize(std::min<std::size_t>(start_error_.size(), kMaxReportTextBytes / 4));
}

protocol::GaleraSample HealthMonitor::member(Tick now) const {
  const MemberRun& run = state_.run;
  protocol::GaleraSample member = state_.member;
  member.container_running = state_.running();
  if (!member.container_running) return member;
  if (state_.arbitrator()) {
    if (!run.synced) member.phase = protocol::GaleraPhase::Starting;
    return member;
  }
  member.may_serve = run.may_serve_unseen();
  member.fault = run.fault;
  member.transfer = {
      .in_progress = !member.answered && (run.sst_marker || run.sst_process),
      .bytes = run.data_size,
      .stalled = now - std::max(run.applied_at, run.data_changed_at.value_or(Tick{})),
      .payload = run.payload_size,
      .rate = run.payload_rate};
  member.phase = member_phase(member, run);
  member.probe_error = run.sql_error.value_or("");
  member.sentinel = run.sentinel;
  if (member.sentinel) member.sentinel->age = now - run.sentinel_at;
  return member;
}

std::string HealthMonitor::engine_fault() const {
  if (!state_.docker_responds || failed_starts_ < kFailedStartsForFault) return {};
  return std::to_string(failed_starts_) + " container starts in a row failed: " + start_error_;
}

std::vector<protocol::FailingProbe> HealthMonitor::failing_probes(Tick now) const {
  std::vector<protocol::FailingProbe> failing;
  for (const auto& [probe, attempt] : attempts_) {
    const char* name = reported_name(probe, state_);
    if (name != nullptr && now - attempt.since >= kFailingProbeDelay)
      failing.push_back({name, now - attempt.since, attempt.error});
  }
  return failing;
}

protocol::Health HealthMonitor::sample(Tick now) const {
  protocol::Health health{.galera = member(now)};
  health.age = now - state_.member_at.value_or(now);
  health.consul_role = state_.consul_role;
  health.consul_leader = state_.consul_leader;
  health.swarm_role = state_.swarm_role;
  health.swarm_leader = state_.swarm_role == protocol::SwarmRole::Manager && state_.swarm_leader;
  if (ManagerProbe().enabled(state_)) health.manager = state_.manager;
  health.disk_percent = state_.disks.percent;
  health.volumes = state_.disks.volumes;
  health.disk_percent.insert(state_.pool.percent.begin(), state_.pool.percent.end());
  health.volumes.insert(state_.pool.volumes.begin(), state_.pool.volumes.end());
  health.engine_responsive = state_.docker_responds;
  health.engine_fault = engine_fault();
  health.good_samples = state_.good_samples;
  health.set_aside = state_.set_aside;
  health.failing_probes = failing_probes(now);
  health.stall = report_stall(state_, now);
  health.outcomes = report_outcomes(state_, now);
  health.table_checks = report_table_checks(state_);
  if (BackupProbe().enabled(state_)) health.backup = state_.backup;
  if (health.galera.answered) {
    health.workload = state_.run.workload.summarize();
    health.workload->gcache_size = protocol::gcache_size(state_.context.spec);
    health.workload->cpu_stall_percent = state_.run.cpu_stall_percent;
    health.workload->queries = state_.run.digests.summary();
    if (SessionsProbe().enabled(state_)) health.workload->sessions = state_.run.sessions;
  }
  return health;
}

bool HealthMonitor::has_deadlocked_appliers() const {
  const MemberRun& run = state_.run;
  if (!run.blocker || run.blocker->kind != protocol::BlockerKind::Deadlock) return false;
  return run.blocked_since &&
         state_.started_at(ProbeId::Blocker) - run.blocker_since >= kMinDeadlockTime;
}

bool HealthMonitor::has_stalled_transfer(Tick now) const {
  if (!state_.running() || state_.member.answered) return false;
  // Measuring many files on a busy disk can time out. Only measurements show a lack of progress.
  const Duration unmeasured = now - state_.run.data_measured_at.value_or(state_.run.started_at);
  const protocol::GaleraTransfer transfer = member(now).transfer;
  return transfer.in_progress && transfer.stalled - unmeasured >= kMinTransferStall;
}

Serving HealthMonitor::serving(Tick now, bool docker_hung) const {
  if (state_.member_expected() && !state_.container_running.has_value()) return Serving::Unknown;
  if (!state_.running()) return Serving::No;
  const protocol::GaleraSample& member = state_.member;
  const MemberRun& run = state_.run;
  const bool non_primary = member.answered && member.cluster_status != "Primary";
  if (!non_primary && (run.synced || (run.may_have_served && run.may_serve_unseen()))) {
    return Serving::Yes;
  }
  // Quorum cannot help a member that has left its group or lost its donor. Nor does it return while
  // Docker hangs, because the other nodes need this node's Consul server and swarm manager.
  const bool awaits_quorum = non_primary && member.cluster_status != "Disconnected" &&
                             !run.joiner_without_quorum && !docker_hung;
  const bool stalled = member.answered && !awaits_quorum && now - run.applied_at > kJoinerStalled;
  if (stalled) return Serving::No;
  return run.paused ? Serving::Frozen : Serving::Starting;
}

}  // namespace skep::agent
