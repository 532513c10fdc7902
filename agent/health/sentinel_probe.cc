#include "agent/health/sentinel_probe.h"

#include <utility>

#include "agent/health/sentinel.h"

namespace skep::agent {
namespace {

constexpr Duration kSentinelInterval{10'000};

}  // namespace

bool SentinelProbe::enabled(const HealthState& state) const {
  return !state.arbitrator() && state.member_expected() && state.good_samples > 0;
}

Effect SentinelProbe::request(const HealthState& state) const {
  const auto& spec = state.context.spec;
  if (!spec.galera.sentinel) return sentinel::seqno_query(state.socket);
  return sentinel::checksum_query(state.socket, spec.node.value, state.first_in_view,
                                  state.sentinel_missing);
}

Duration SentinelProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  state.sentinel_missing = sentinel::is_table_missing(result);
  if (auto rows = sentinel::read(result)) {
    state.run.sentinel = std::move(rows);
    state.run.sentinel_at = now;
  }
  return kSentinelInterval;
}

}  // namespace skep::agent
