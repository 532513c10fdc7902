// Observes the host's time service and clock offset.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::time {

struct Service {
  std::string unit;
  bool installed = false;
  bool active = false;
};

struct Facts {
  /// The state of each unit in kUnits, in the same order.
  std::vector<Service> services;
  /// How far the clock is from the time servers. Nullopt until the service has measured it.
  std::optional<Duration> offset;
  /// Whether this node has been part of the Consul cluster before, judging by Consul's data
  /// directory. Such a node does not wait for its clock to be synchronized, so that an unreachable
  /// time server cannot keep the database down after a reboot.
  bool joined_quorum = false;
};

/// The supported time services, in order of preference.
constexpr const char* kUnits[] = {"chrony.service", "chronyd.service", "systemd-timesyncd.service"};

std::vector<Effect> probes();
/// Asks the running service, if any, for the offset.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results);

/// Returns the offset from `chronyc -c tracking`, or nullopt if chrony is not synchronized. Fails
/// with Code::Corrupt on malformed output.
Result<std::optional<Duration>> parse_tracking(std::string_view csv);

}  // namespace skep::agent::time
