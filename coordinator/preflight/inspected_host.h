// What the coordinator has learned from `skep-agent inspect` on one host.

#pragma once

#include <optional>
#include <vector>

#include "common/time.h"
#include "coordinator/model/nodes/check_target.h"
#include "protocol/report/inspection.h"

namespace skep::coordinator::checks {

using protocol::Check;
using protocol::CheckResult;
using protocol::CheckResults;
using protocol::CheckStatus;

struct InspectedHost {
  CheckTarget target;
  std::optional<Error> error{};  // If set, the members below are incomplete.
  Duration clock_offset{0};      // The host's clock minus the coordinator's.
  Duration clock_error{0};       // The largest possible error of that measurement.
  std::uint32_t mtu = 0;         // See InspectStarted.
  std::vector<protocol::TcpAnswer> answers{};
  protocol::HostReport report{};

  const NodeId& name() const { return target.machine.node; }
};

}  // namespace skep::coordinator::checks
