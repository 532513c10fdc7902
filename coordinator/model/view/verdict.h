// The health of a node or of the cluster: its active conditions and the most severe one.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator {

/// Info needs no action: for example a running state transfer, or a problem that has just begun.
enum class Severity : std::uint8_t { Ok, Info, Warning, Critical };

/// Returns "ok", "info", "warning" or "critical".
std::string_view to_string(Severity severity);

/// A Condition with the severity that it has reached.
struct ActiveCondition {
  NodeId node;  // Empty if the condition is about the whole cluster.
  Severity severity = Severity::Info;
  ReasonCode reason = Reason::None;
  std::string subject;  // Tells apart conditions with the same node and reason; usually empty.
  std::string message;
  Duration duration{0};  // How long it has lasted without interruption.
  Explanation explanation{};
};

/// The overall health of a node or the cluster. `severity`, `reason`, `message` and `duration` are
/// those of the most severe condition, if there is one. Conditions of other sites do not count.
struct Verdict {
  Severity severity = Severity::Ok;
  ReasonCode reason = Reason::None;
  std::string message;
  Duration duration{0};
  Duration age{0};                          // The age of the oldest observation used.
  std::vector<ActiveCondition> conditions;  // Most severe first, then oldest first.
};

/// Sorts and summarizes the conditions. If there are none, the message is `healthy_message`.
Verdict make_verdict(std::vector<ActiveCondition> conditions, std::string healthy_message,
                     Duration age);

}  // namespace skep::coordinator
