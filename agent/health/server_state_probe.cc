#include "agent/health/server_state_probe.h"

#include <string>

#include "agent/effects/results.h"
#include "agent/health/limits.h"

namespace skep::agent {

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

}  // namespace skep::agent
