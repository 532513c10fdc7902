#include "agent/health/arbitrator_probe.h"

#include <cstdint>
#include <string>

#include "agent/clients/garbd.h"
#include "agent/clients/last_view.h"
#include "agent/health/limits.h"

namespace skep::agent {
namespace {

/// garbd announces nothing, so its reconciler runs after this many samples.
constexpr std::uint32_t kSamplesPerArbitratorPass = 5;

}  // namespace

bool ArbitratorProbe::enabled(const HealthState& state) const {
  return state.arbitrator() && (state.member_expected() || state.running());
}

Effect ArbitratorProbe::request(const HealthState& /*state*/) const {
  return ReadFile{.path = std::string(garbd::kViewPath)};
}

Duration ArbitratorProbe::on_result(const EffectResult& result, HealthState& state,
                                    Tick now) const {
  const auto text = file_text(result);
  const auto view = galera::parse_saved_view(text ? text->value_or("") : "");
  const bool joined = view && state.running() && !state.run.paused;
  const auto size = static_cast<std::uint32_t>(joined ? view->members : 0);
  state.good_samples = joined ? state.good_samples + 1 : 0;
  state.pass_requested =
      size != state.member.size || (joined && state.good_samples % kSamplesPerArbitratorPass == 0);
  state.member = {.size = size};
  state.member_at = now;
  state.run.synced = joined;
  // The file outlives a crash, so only Docker or the process list shows whether garbd runs.
  state.check_container = true;
  state.socket_closed = true;
  // A restarted agent must not report garbd as stopped while it waits for a hung Docker.
  if (view && !state.container_running.has_value()) state.check_process = true;
  return kHeartbeatInterval;
}

}  // namespace skep::agent
