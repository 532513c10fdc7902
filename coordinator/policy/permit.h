// Permit: leave to begin disruptive effects on a serving node; one a cluster at a time.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/model/situation.h"

namespace skep::coordinator {

/// Who asks for so long after it heard of its permit does not take it.
inline constexpr Duration kPermitUnused{30'000};

/// It waits for one, and says in which room.
const RoomSeen* asks_for_permit(const NodeState& node);

/// Its engine hangs beside a member that serves, and no permit has come for long: the steps after
/// which it needs none, each as "command|why".  Empty: it is not so.
std::vector<std::string> end_member_by_hand(const NodeState& node, Tick now);

/// Of a node that asks for one: "sw2 to serve".  Empty: for nothing.
std::string permit_waits_for(const Situation& situation, const NodeState& node);
/// The node that may have one now; null: nobody.  All others must serve.
const NodeState* who_gets_permit(const Situation& situation);

/// The holder serves, and asks for nothing: its permit is taken back.
bool serves_again(const Situation& situation, const NodeState& holder);
/// An older copy of the ledger gave its number before: the holder takes none twice, and asks on.
bool is_spent(const Situation& situation, const NodeState& holder);
/// That is written; whether the holder has heard of it is another matter.
bool taken_back(const Record& record, const NodeId& holder);
/// Only then may another have one, whatever its lifetime said.
bool knows_that_it_is_over(const NodeState& holder);

/// What this node's next Assign carries.
std::optional<protocol::Permit> permit_for(const Record& record, const NodeId& node);

}  // namespace skep::coordinator
