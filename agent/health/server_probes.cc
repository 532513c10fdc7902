#include "agent/health/server_probes.h"

#include <cstddef>
#include <string>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "agent/health/limits.h"
#include "agent/health/sentinel.h"

namespace skep::agent {
namespace {

constexpr Duration kSentinelInterval{10'000};

}  // namespace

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

bool ServerStateProbe::enabled(const HealthState& state) const {
  return state.running() && state.run.sql_error;
}

Effect ServerStateProbe::request(const HealthState& /*state*/) const {
  return ReadFile{.path = std::string(database::kServerStatePath)};
}

Duration ServerStateProbe::on_result(const EffectResult& result, HealthState& state,
                                     Tick /*now*/) const {
  if (const auto text = file_text(result)) {
    state.run.server_state = database::parse_server_state(text->value_or(""));
    if (state.run.server_state == database::ServerState::Synced) state.run.may_have_served = true;
  }
  return kHeartbeatInterval;
}

bool SentinelProbe::enabled(const HealthState& state) const {
  return !state.arbitrator() && state.member_expected() && state.good_samples > 0;
}

Effect SentinelProbe::request(const HealthState& state) const {
  const auto& spec = state.context.spec;
  if (!spec.galera.sentinel) return sentinel::seqno_query(state.socket);
  return sentinel::checksum_query(state.socket, spec.node.value, state.first_in_view,
                                  state.sentinel_missing);
}

Duration SentinelProbe::on_result(const EffectResult& result, HealthState& state, Tick) const {
  state.sentinel_missing = sentinel::is_table_missing(result);
  if (auto rows = sentinel::read(result)) {
    if (state.context.spec.galera.sentinel && state.first_in_view)
      state.run.workload.leave_out_commits(sentinel::commits_of_write(*rows));
    state.run.sentinel = std::move(rows);
    // A causal read covers the commits before its start, and takes seconds on a slow member.
    state.run.sentinel_at = state.started_at(ProbeId::Sentinel);
  }
  return kSentinelInterval;
}

}  // namespace skep::agent
