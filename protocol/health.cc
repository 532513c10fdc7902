#include "protocol/health.h"

namespace skep::protocol {

bool is_voter(const Health& health, RaftGroup group) {
  return group == RaftGroup::Consul ? health.consul_role == ConsulRole::Voter
                                    : health.swarm_role == SwarmRole::Manager;
}

bool is_leader(const Health& health, RaftGroup group) {
  return group == RaftGroup::Consul ? health.consul_leader : health.swarm_leader;
}

std::string describe_phase(const GaleraSample& sample) {
  switch (sample.phase) {
    case GaleraPhase::None:
      break;
    case GaleraPhase::Starting:
      return "starts";
    case GaleraPhase::Sst:
      return "SST";
    case GaleraPhase::Ist:
      return "IST";
    case GaleraPhase::CatchingUp:
      return "catches up";
    case GaleraPhase::Donating:
      return "gives a state transfer";
    case GaleraPhase::Unresponsive:
      return sample.probe_error;
  }
  return {};
}

std::string describe_consul_role(const Health& health) {
  if (health.consul_role == ConsulRole::None) return {};
  return std::string(to_string(health.consul_role)) + (health.consul_leader ? ", leader" : "");
}

std::string describe_swarm_role(const Health& health) {
  if (health.swarm_role == SwarmRole::None) return {};
  return std::string(to_string(health.swarm_role)) + (health.swarm_leader ? ", leader" : "");
}

}  // namespace skep::protocol
