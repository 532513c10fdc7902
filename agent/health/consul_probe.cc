#include "agent/health/consul_probe.h"

#include <string>
#include <string_view>

#include "agent/clients/json.h"
#include "agent/health/limits.h"

namespace skep::agent {

RaftRole read_consul_role(const EffectResult& result, std::string_view address) {
  const JsonDocument document = parse_json_body(result);
  for (const JsonView& server : document.root()["Servers"].elements()) {
    const std::string endpoint = server["Address"].text();
    if (endpoint.substr(0, endpoint.rfind(':')) != address) continue;
    const bool voter = server["Voter"].flag().value_or(false);
    return {.role = voter ? protocol::ConsulRole::Voter : protocol::ConsulRole::NonVoter,
            .leader = server["Leader"].flag().value_or(false)};
  }
  return {};
}

bool ConsulProbe::enabled(const HealthState& state) const {
  // Like MariaDB, Consul keeps running while Docker hangs.
  const auto& spec = state.context.spec;
  return !spec.down && spec.target_stage >= protocol::Stage::Quorate &&
         (state.prepared() || state.running());
}

Effect ConsulProbe::request(const HealthState& /*state*/) const {
  return CallConsul{.method = "GET", .path = "/v1/operator/raft/configuration?stale"};
}

Duration ConsulProbe::on_result(const EffectResult& result, HealthState& state,
                                Tick /*now*/) const {
  const RaftRole raft = read_consul_role(result, state.context.spec.self().private_address);
  state.consul_role = raft.role;
  state.consul_leader = raft.leader;
  const bool votes = raft.role == protocol::ConsulRole::Voter;
  return votes == state.context.spec.self().consul_server ? kConsulProbeInterval
                                                          : kRoleChangeProbeInterval;
}

}  // namespace skep::agent
