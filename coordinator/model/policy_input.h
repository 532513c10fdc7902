// Situation: all that a decision may look at; and a gate's answer.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "common/reason.h"
#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/fleet.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

struct PolicyInput {
  const Config& config;
  const Request& request;
  const ClusterState& state;
  const Fleet& fleet;
  Now now;
};

/// Open, or what it waits for in the operator's words, or why a person must act.
struct Gate {
  bool open = false;
  bool refused = false;
  Reason reason = Reason::None;  // Set whenever the gate is closed.
  std::string message;
  NodeId node;  // where a person must act, if the words name one node; else empty
  /// With Reason::BelowHighWaterMark: the value of --lose-after that would open the gate.
  std::optional<std::int64_t> lose_after;

  static Gate pass() { return {.open = true}; }
  static Gate wait(Reason reason, std::string message) {
    return {.reason = reason, .message = std::move(message)};
  }
  static Gate refuse(Reason reason, std::string message, NodeId node = {}) {
    return {
        .refused = true, .reason = reason, .message = std::move(message), .node = std::move(node)};
  }

  /// Returns the error of a run that ends at this closed gate.
  Error error() const { return {refused ? Code::Refused : Code::TimedOut, message, reason}; }
};

/// The layers are being taken off: asked for, or begun by a run that did not end.
bool is_tearing_down(const PolicyInput& input);

}  // namespace skep::coordinator
