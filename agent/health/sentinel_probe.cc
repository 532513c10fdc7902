#include "agent/health/sentinel_probe.h"

#include <utility>

#include "agent/health/sentinel.h"

namespace skep::agent {
namespace {

constexpr Duration kSentinelInterval{10'000};

}  // namespace

bool SentinelProbe::enabled(const HealthState& state) const {
  return state.member_expected() && state.good_samples > 0;
}

Effect SentinelProbe::request(const HealthState& state) const {
  const auto& spec = state.context.spec;
  if (!spec.galera.sentinel) return sentinel::position(state.socket);
  return sentinel::effect(state.socket, spec.node.value, state.first_in_view,
                          state.sentinel_missing);
}

Duration SentinelProbe::on_result(const Answer& answer, HealthState& state, Tick now) const {
  state.sentinel_missing = sentinel::missing(answer);
  if (auto rows = sentinel::read(answer)) {
    state.run.sentinel = std::move(rows);
    state.run.sentinel_at = now;
  }
  return kSentinelInterval;
}

}  // namespace skep::agent
