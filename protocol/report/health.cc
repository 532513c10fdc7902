#include "protocol/report/health.h"

namespace skep::protocol {

std::string describe_group(RaftGroup group) {
  return group == RaftGroup::Consul ? "Consul" : "the swarm";
}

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
      return "starting";
    case GaleraPhase::Sst:
      // Until files arrive, the donor may still choose an IST.
      if (sample.transfer.in_progress && sample.transfer.payload.count == 0)
        return "state transfer";
      return "SST";
    case GaleraPhase::Ist:
      return "IST";
    case GaleraPhase::CatchingUp:
      return "catching up";
    case GaleraPhase::Donating:
      return "donor or desynced";
    case GaleraPhase::Unresponsive:
      return sample.probe_error;
  }
  return {};
}

}  // namespace skep::protocol
