// What `skep-agent witness` prints about the coordinators of its node, as one line of JSON each
// second. The service and its standby learn about each other only this way.

#pragma once

#include <string>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/encoding/is.h"
#include "protocol/report/health.h"

namespace skep::protocol {

/// Where the coordinator keeps an encrypted copy of its state on each node.
inline constexpr const char* kStateCopyPath = "/var/lib/skep/coordinator.state";

inline constexpr Duration kWitnessInterval{1'000};

struct WitnessReport {
  /// These are from the agent's PersistentState.
  ClusterId cluster{};
  LedgerVersion version{};
  InstanceId instance{};
  bool has_coordinator = false;  // A coordinator has a relay to this node.
  bool has_standby = false;      // A standby is reading these reports.
  std::string copy_digest{};     // The SHA-256 of the file at kStateCopyPath, or empty.
  bool operator==(const WitnessReport&) const = default;
};

template <Is<WitnessReport> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("term", m.version.term);
  f("revision", m.version.revision);
  f("instance", m.instance);
  f("has_coordinator", m.has_coordinator);
  f("has_standby", m.has_standby);
  f("copy_digest", m.copy_digest);
}

}  // namespace skep::protocol
