// Preserves the data of a member that differs from the cluster, or that Galera may have declared
// inconsistent. An SST would destroy any rows that exist nowhere else.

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

/// For a stopped member that is about to join from its position: allows only IST if the member is
/// known to differ. If it then needs an SST, its data counts as inconsistent.
std::optional<Change> protect_unique_rows(const Facts& facts, const Desired& desired);

/// For a stopped member that is about to join after dying in DDL or in a lost vote: records that it
/// cannot have lost a vote, or else sets its data aside. Waits with
/// Reason::SchemaChangeInterrupted until the cluster has continued without it, and then for space.
std::optional<Decision> set_aside_interrupted(const Facts& facts, const Desired& desired);

/// Renames the data directory to `path` in one atomic step.
Change move_data_aside(const protocol::NodeSpec& spec, const std::string& path);

}  // namespace skep::agent::galera
