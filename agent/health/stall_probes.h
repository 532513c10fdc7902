// Notices when the member's commits stop getting through, and looks for the cause.
//
// Both probes run only while something is waiting, so they cost a healthy member nothing.

#pragma once

#include "agent/health/probe.h"
#include "protocol/report/stall.h"

namespace skep::agent {

/// Finds the thread that the others are waiting for (agent/workload/blocker.h). In single-writer
/// mode, it also closes a client whose table lock keeps the whole cluster from committing.
class BlockerProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  void on_start(HealthState& state, Tick now) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Updates and syncs the time stamp of the data volume. A hung disk returns no error, so the result
/// is how long that takes.
class DiskWriteProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  void on_start(HealthState& state, Tick now) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Updates MemberRun::blocked_since. Call after each result of the member probe.
void track_blocked_commits(HealthState& state, bool seqno_moved, Tick now);

protocol::StallReport report_stall(const HealthState& state, Tick now);

}  // namespace skep::agent
