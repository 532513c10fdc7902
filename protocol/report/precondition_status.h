// What would keep a member from restarting or from donating its data (agent/preconditions).

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/reason.h"
#include "common/result.h"
#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

/// What would fail because of an unmet precondition. Whatever prevents a restart of the member also
/// prevents a reboot.
enum class Prevents : std::uint8_t { Nothing, Donation, Reboot, Restart };

constexpr EnumNames<4> enum_names(Prevents) {
  return {"nothing", "donation", "reboot", "restart"};
}

struct UnmetPrecondition {
  ReasonCode reason{};
  std::string message;
  Explanation explanation{};
  Prevents prevents = Prevents::Nothing;
  bool repairing = false;  // The agent has only just begun to repair it.
  bool operator==(const UnmetPrecondition&) const = default;
};

struct RepairedPrecondition {
  std::uint64_t id = 0;  // Distinguishes repeated repairs for the same reason.
  ReasonCode reason{};
  std::string message;  // What was wrong.
  bool operator==(const RepairedPrecondition&) const = default;
};

struct PreconditionStatus {
  std::vector<UnmetPrecondition> unmet;
  std::vector<RepairedPrecondition> repaired;  // The latest for each reason, for an hour.
  bool operator==(const PreconditionStatus&) const = default;
};

}  // namespace skep::protocol
