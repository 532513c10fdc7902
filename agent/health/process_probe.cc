#include "agent/health/process_probe.h"

#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "agent/health/limits.h"

namespace skep::agent {

bool ProcessProbe::enabled(const HealthState& state) const {
  return state.check_process;
}

Effect ProcessProbe::request(const HealthState& state) const {
  return RunTool{.argv = {"pidof", state.arbitrator() ? "garbd" : "mariadbd"},
                 .timeout = kQuickLaneTimeout};
}

Duration ProcessProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  if (const auto pidof = as<ToolResult>(result); pidof && !state.member.answered) {
    state.check_process = false;
    state.set_running(pidof->status == 0, now);
  }
  return kHeartbeatInterval;
}

}  // namespace skep::agent
