// Condition: something that holds at this moment, and how long it may before it is grave.  A value.

#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/time.h"

namespace skep::coordinator {

/// Of one condition, in bytes: two lines of a wide screen, and a node's own words among them.
inline constexpr std::size_t kMaxConditionMessage = 400;

struct Condition {
  NodeId node;  // empty: of the cluster as a whole
  Reason reason = Reason::None;
  std::string subject;  // Tells apart conditions with the same node and reason; usually empty.
  std::string message;
  std::optional<Duration> warning_after;     // after it has held for so long; nothing: never
  std::optional<Duration> critical_after;  // likewise
  bool latched = false;  // once critical it stays so until a person has acted: what it tells of does
                       // not come back by itself
};

/// What is gathered at one moment.
class Conditions {
 public:
  /// For those that follow: of this node, or of the cluster.
  void set_node(NodeId node) { node_ = std::move(node); }

  void info(Reason reason, std::string message) {
    // A node's own words may stand in them.
    message.resize(std::min(message.size(), kMaxConditionMessage));
    conditions_.push_back({.node = node_, .reason = reason, .message = std::move(message)});
  }
  Condition& warn(Reason reason, std::string message, Duration after = Duration{0}) {
    info(reason, std::move(message));
    conditions_.back().warning_after = after;
    return conditions_.back();
  }
  /// `warns` is where a warning comes before it.
  Condition& critical(Reason reason, std::string message, Duration after = Duration{0},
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

}  // namespace skep::coordinator
