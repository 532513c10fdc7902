#include "agent/runtime/witness.h"

#include <thread>

#include "common/files.h"
#include "common/json_codec.h"
#include "common/sha256.h"
#include "protocol/encoding/state_file.h"

namespace skep::agent {

protocol::WitnessReport observe_coordinators(const Paths& paths, const Presence& presence) {
  protocol::WitnessReport report{.has_coordinator = presence.has_coordinator(),
                                 .has_standby = presence.has_standby()};
  if (const auto copy = read_required_file(paths.state_copy())) report.copy_digest = sha256(*copy);
  const auto text = read_required_file(paths.state());
  if (const auto state = protocol::decode_state(text ? *text : "")) {
    report.cluster = state->cluster;
    report.version = state->ledger_version();
    report.instance = state->instance;
  }
  return report;
}

Result<void> witness(const Paths& paths, int out, bool for_standby) {
  ASSIGN_OR_RETURN(auto presence, Presence::open(paths.presence()));
  if (for_standby) {
    RETURN_IF_ERROR(presence.announce_standby());
  }
  for (;;) {
    const Json report = encode_json(observe_coordinators(paths, presence));
    RETURN_IF_ERROR(write_all(out, dump_json(report) + "\n"));
    std::this_thread::sleep_for(protocol::kWitnessInterval);
  }
}

}  // namespace skep::agent
