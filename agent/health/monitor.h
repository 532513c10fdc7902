// Schedules the health probes and combines their results into a sample. Pure.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/clients/database.h"
#include "agent/effects/effect.h"
#include "agent/health/state.h"
#include "agent/reconcilers/serving.h"

namespace skep::agent {

class HealthMonitor {
 public:
  /// `socket` is the path of MariaDB's socket.
  explicit HealthMonitor(std::string socket) { state_.socket = std::move(socket); }

  /// The context and the node's stage determine which probes run. None runs without a context.
  void set_context(Context context);
  /// Measures the volumes again without waiting for the interval.
  void probe_volumes_now() { state_.schedule(ProbeId::Disk, Tick{}); }
  void set_stage(protocol::Stage stage);

  /// Returns the probes that are due and not in flight. Call on_result() exactly once for each.
  std::vector<std::pair<ProbeId, Effect>> start_probes(Tick now);
  void on_result(ProbeId probe, const EffectResult& result, Tick now);
  /// Returns when the next probe is due, if any is enabled and not in flight.
  std::optional<Tick> due() const;

  /// Handles a Docker event of the member's container, such as "start" or "die".
  void on_container_event(const std::string& action, Tick now);
  /// Returns true and schedules an SQL probe if the line suggests that the member is now Synced.
  /// A table that the line complains about is read. Clients can forge log lines, so nothing is
  /// concluded from them.
  bool on_log_line(const std::string& line, Tick now);
  /// Probes the member now, and frequently until the view change is over.
  void on_view_change(Tick now);
  /// Records Docker's answer to a request to start any container.
  void on_start_result(const EffectResult& result);

  /// Returns true once after each start of the member's container.
  bool take_started() { return std::exchange(state_.start_unreported, false); }

  /// Returns true once after a probe has asked for a pass of the Galera reconciler.
  bool take_pass_request() { return std::exchange(state_.pass_requested, false); }

  /// Returns the probed parts of a sample. The caller adds identity, stage, clock and drift.
  protocol::Health sample(Tick now) const;
  protocol::GaleraSample member(Tick now) const;
  /// Returns a message if Docker responds but keeps failing to start containers.
  std::string engine_fault() const;
  /// Returns whether a disruptive change would interrupt the member.
  Serving serving(Tick now, bool docker_hung) const;

  /// Returns whether the replication threads have been waiting for each other for a while.
  bool has_deadlocked_appliers() const;
  /// Returns whether the member is waiting for an SST that has written nothing for a minute.
  bool has_stalled_transfer(Tick now) const;
  bool joining() const {
    return state_.running() && state_.member.state != "Synced" && !state_.arbitrator();
  }
  bool member_running() const { return state_.running(); }
  bool member_answered() const { return state_.member.answered; }
  bool is_in_swarm() const { return state_.swarm_role != protocol::SwarmRole::None; }
  bool member_expected() const { return state_.member_expected(); }
  /// Returns the number of consecutive samples in which the member was serving.
  std::uint32_t good_samples() const { return state_.good_samples; }
  /// Returns the highest committed seqno seen under the cluster's own Galera state UUID, or -1.
  std::int64_t position() const { return state_.highest_seqno; }
  std::string container() const { return database::container_name(state_.context.spec); }

 private:
  /// A probe that has not succeeded since it was started at `since`.
  struct Attempt {
    Tick since;
    std::string error{};
  };

  bool is_enabled(ProbeId probe) const;
  /// Notices when the agent has not been running, for example because its machine was frozen.
  void note_activity(Tick now);
  bool can_start(std::size_t probe) const;
  std::vector<protocol::FailingProbe> failing_probes(Tick now) const;

  HealthState state_;
  std::array<bool, kProbeCount> in_flight_{};
  std::map<ProbeId, Attempt> attempts_;
  bool has_context_ = false;
  Tick active_at_{};
  std::uint32_t failed_starts_ = 0;
  std::string start_error_;
};

}  // namespace skep::agent
