// Health conditions: what a check finds now, and how long that may last before it raises an alert.

#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator {

/// Messages are truncated to this many bytes, which fill two lines of a wide terminal.
inline constexpr std::size_t kMaxConditionMessage = 400;

struct Condition {
  NodeId node;  // Empty if the condition is about the whole cluster.
  ReasonCode reason = Reason::None;
  std::string subject;  // Tells apart conditions with the same node and reason; usually empty.
  std::string message;
  /// How long the condition must last to reach each severity. nullopt means never.
  std::optional<Duration> warning_after;
  std::optional<Duration> critical_after;
  /// Once critical, it stays critical until the operator acts, because the damage is permanent.
  bool latched = false;
  Explanation explanation{};  // Shown by `skep why`.
};

/// Collects the conditions of one health evaluation.
class Conditions {
 public:
  /// Sets the node of the conditions that are added next. An empty ID means the cluster.
  void set_node(NodeId node) { node_ = std::move(node); }

  /// Adds a condition that is displayed but never becomes a warning.
  void info(ReasonCode reason, std::string message) {
    // The message may quote untrusted text from a node.
    message.resize(std::min(message.size(), kMaxConditionMessage));
    conditions_.push_back({.node = node_, .reason = reason, .message = std::move(message)});
  }
  /// Adds a condition that becomes a warning once it has lasted `after`.
  Condition& warn(ReasonCode reason, std::string message, Duration after = Duration{0}) {
    info(reason, std::move(message));
    conditions_.back().warning_after = after;
    return conditions_.back();
  }
  /// Adds a condition that is critical once it has lasted `after`, and optionally a warning first.
  Condition& critical(ReasonCode reason, std::string message, Duration after = Duration{0},
                      std::optional<Duration> warning_after = std::nullopt) {
    info(reason, std::move(message));
    conditions_.back().warning_after = warning_after;
    conditions_.back().critical_after = after;
    return conditions_.back();
  }

  std::vector<Condition> take() { return std::exchange(conditions_, {}); }

 private:
  NodeId node_;
  std::vector<Condition> conditions_;
};

/// Returns "12 s", rounded down, for the message of a condition.
inline std::string whole_seconds(Duration duration) {
  return std::to_string(duration.count() / 1'000) + " s";
}

}  // namespace skep::coordinator
