#include "agent/health/transfer_probe.h"

#include <string>

#include "agent/clients/database.h"
#include "agent/effects/results.h"

namespace skep::agent {
namespace {

constexpr Duration kSstProcessInterval{2'000};

}  // namespace

bool read_transfer_runs(const EffectResult& result) {
  const auto body = http_body(result);
  return body && *body && (*body)->find("wsrep_sst_") != std::string::npos;
}

bool TransferProbe::enabled(const HealthState& state) const {
  return !state.arbitrator() && state.member_expected() && state.running() &&
         !state.run.sql_error && !state.member.answered;
}

Effect TransferProbe::request(const HealthState& state) const {
  const std::string name = database::container_name(state.context.spec);
  return CallDocker{.method = "GET", .path = "/containers/" + name + "/top"};
}

Duration TransferProbe::on_result(const EffectResult& result, HealthState& state,
                                  Tick /*now*/) const {
  state.run.sst_process = read_transfer_runs(result);
  return kSstProcessInterval;
}

}  // namespace skep::agent
