// Situation: all that a decision may look at; and a gate's answer.

#pragma once

#include <string>
#include <utility>

#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/fleet.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

struct Situation {
  const Config& config;
  const Request& request;
  const Record& record;
  const Fleet& fleet;
  Now now;
};

/// Open, or what it waits for in the operator's words, or why a person must act.
struct Gate {
  bool open = false;
  bool refused = false;
  std::string words;
  NodeId about;  // where a person must act, if the words name one node; else empty

  static Gate go() { return {.open = true}; }
  static Gate wait(std::string words) { return {.words = std::move(words)}; }
  static Gate refuse(std::string words, NodeId about = {}) {
    return {.refused = true, .words = std::move(words), .about = std::move(about)};
  }
};

/// The layers are being taken off: asked for, or begun by a run that did not end.
bool takes_down(const Situation& situation);

}  // namespace skep::coordinator
