#include "agent/health/sentinel_probe.h"

#include <cstddef>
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

Duration SentinelProbe::on_result(const EffectResult& result, HealthState& state, Tick) const {
  state.sentinel_missing = sentinel::is_table_missing(result);
  if (auto rows = sentinel::read(result)) {
    state.run.sentinel = std::move(rows);
    // A causal read covers the commits before its start, and takes seconds on a slow member.
    state.run.sentinel_at = state.due[static_cast<std::size_t>(ProbeId::Sentinel)];
  }
  return kSentinelInterval;
}

}  // namespace skep::agent
