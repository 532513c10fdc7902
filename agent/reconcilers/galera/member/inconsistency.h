// Preserves the data of a member that Galera declared inconsistent. Such a member can only rejoin
// by SST, which would destroy any rows that exist nowhere else.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/galera/member/decide.h"

namespace skep::agent::galera {

/// Waits with Reason::NoSpaceToSetAside unless the volume can hold a second copy of the data.
/// Returns nullopt if `space` was not measured.
std::optional<Wait> await_space(const datadir::Space& space, const protocol::NodeSpec& spec);

/// Marks the data directory of a member that lost a consistency vote, in case wsrep-notify failed
/// to. This must come before anything that stops or starts the member.
std::optional<Change> mark_inconsistent(const Facts& facts, const Desired& desired);

/// For a stopped member that is about to join: returns the next step in setting its data aside, or
/// nothing if none is left. Waits with Reason::InconsistentDataHeld while no other member serves,
/// and with Reason::NoSpaceToSetAside unless the volume can hold a second copy.
std::optional<Decision> set_aside_inconsistent(const Facts& facts, const Desired& desired);

/// Renames the data directory to `path` in one atomic step.
Change move_data_aside(const protocol::NodeSpec& spec, const std::string& path);

}  // namespace skep::agent::galera
