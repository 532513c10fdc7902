// Health conditions: what the checks find now. condition_table.cc says how severe each one is.

#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/model/view/verdict.h"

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
  /// A check may set this only if the condition has Trait::Latches.
  bool latched = false;
  Explanation explanation{};  // Shown by `skep why`.
};

constexpr Grade mild_if(bool is_mild) {
  return is_mild ? Grade::Mild : Grade::Usual;
}

constexpr Grade severe_if(bool is_severe) {
  return is_severe ? Grade::Severe : Grade::Usual;
}

/// Collects the conditions of one health evaluation.
class Conditions {
 public:
  /// Sets the node of the conditions that are added next. An empty ID means the cluster.
  void set_node(NodeId node) { node_ = std::move(node); }

  /// Adds a condition with the delays of its row in the table. The result is valid until the next
  /// condition is added.
  Condition& add(ReasonCode reason, std::string message, Grade grade = Grade::Usual);

  /// Adds a problem that an agent or another part of Skep has found and judged. It may have any
  /// reason, and has `severity` at once.
  Condition& relay(ReasonCode reason, std::string message, Severity severity);

  /// Returns the conditions that no other one suppresses, and forgets all of them.
  std::vector<Condition> take();

 private:
  NodeId node_;
  std::vector<Condition> conditions_;
};

/// Returns "12 s", rounded down, for the message of a condition.
inline std::string whole_seconds(Duration duration) {
  return std::to_string(duration.count() / 1'000) + " s";
}

}  // namespace skep::coordinator
