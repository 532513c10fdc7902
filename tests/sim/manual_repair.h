// What the simulated operator does by hand, on a machine or in skep.yaml, when Skep asks for it.

#pragma once

#include "tests/sim/world.h"

namespace skep::sim {

/// Returns the node that the command's error is about. An operation's error has it only as text.
NodeId blamed_node(const World& world, const coordinator::View& view);

/// Applies the manual fix for the reason with which a command has failed, if it has one.
void repair_by_hand(World& world, const coordinator::View& view);

/// Removes each host quirk that `view` reports with the right reason code.
void fix_reported_quirks(World& world, const coordinator::View& view);

}  // namespace skep::sim
