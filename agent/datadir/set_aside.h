// Names the place to which the data directory of an inconsistent member moves.
//
// The data is set aside (renamed) because rejoining by SST would destroy rows that only it has.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/database.h"
#include "agent/effects/effect.h"
#include "protocol/report/health.h"

namespace skep::agent::datadir {

/// An empty file on the MariaDB volume: when the member last ran, its accounts or schemas differed
/// from those of a majority.
inline constexpr std::string_view kDiffersName = "catalog-differs";

/// Returns the directories that were set aside, at most 16. `volume` lists the MariaDB volume.
/// Those that need acknowledgement come first.
std::vector<protocol::SetAsideData> find_set_aside(const protocol::NodeSpec& spec,
                                                   const std::vector<std::string>& volume);

/// Returns an unused path, VOLUME/inconsistent.N or VOLUME/inconsistent.N-TABLE. TABLE is a label
/// for the operator: the last table that `log` names in a replication error, if it has only
/// letters, digits, dots, hyphens and underscores.
std::string set_aside_path(const protocol::NodeSpec& spec, const std::vector<std::string>& volume,
                           const std::vector<std::string>& log);

/// Returns an unused path, VOLUME/interrupted.N.
std::string interrupted_path(const protocol::NodeSpec& spec,
                             const std::vector<std::string>& volume);

/// Returns an unused path, VOLUME/resynced.N.
std::string resynced_path(const protocol::NodeSpec& spec, const std::vector<std::string>& volume);

/// Returns an unused path, VOLUME/before_restore.N.
std::string before_restore_path(const protocol::NodeSpec& spec,
                                const std::vector<std::string>& volume);

/// The directory on the volume whose contents are being deleted.
inline constexpr std::string_view kDiscardedName = "discarded";

/// Returns the command that renames `from` to `to`. It never moves it into an existing `to`.
RunTool rename_directory(const std::string& from, const std::string& to);

/// Returns the command that deletes a directory of any size.
RunTool delete_tree(const std::string& path);

}  // namespace skep::agent::datadir
