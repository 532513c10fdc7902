// Order of stop: `down` takes the members out one after another: first those that still take a
// copy, then the last of the YAML first.

#pragma once

#include "common/time.h"
#include "coordinator/model/situation.h"

namespace skep::coordinator {

/// A database's stop has 300 s of grace; then a bit for the agent to say so.
inline constexpr Duration kStopPatience{330'000};

enum class StopStep : std::uint8_t {
  Listen,   // who runs is not known yet
  Members,  // one member is being stopped
  Layers,   // no member runs: all layers off, on every node at once
};

struct StopOrder {
  StopStep step = StopStep::Listen;
  const NodeState* stops = nullptr;  // of Members
  std::string words;
  Reason reason = Reason::None;
};

/// Counted from `began`, when the run did.
StopOrder order_of_stop(const Situation& situation, Tick began);

/// It was told to take its layers off, and has proved it.
bool layers_off(const NodeState& node);

/// Enrolled, or of the cluster when it was adopted, and not in the YAML, as when that misspells it:
/// nobody would take its layers off.
/// "sw1 sw2"; empty: there is none.
std::string not_in_the_yaml(const Situation& situation);

/// One of those comes before all that the YAML names, by its number (number.h).
bool lacks_the_first(const Situation& situation);

/// How the node stands for which the others wait; one that is not in the YAML: how that ends.
std::string holds_up(const Situation& situation, const NodeId& node);

/// Closed until that node has done its part: `words`, then how it stands.  Refused where the YAML
/// lacks it and it may be there: this command never hears of it, and a person must name it again.
Gate held_up(const Situation& situation, Reason reason, const std::string& words,
             const NodeId& node);

/// Never enrolled: there is nothing of ours on it.
bool nothing_there(const Record& record, const NodeId& node);

/// It is not in the YAML any more, and its machine was given up for good (`replace`, `cancel`):
/// nothing comes of what it had begun.
bool is_gone(const Situation& situation, const NodeId& node);

}  // namespace skep::coordinator
