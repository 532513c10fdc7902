// Observes and changes the directories that are mounted into the database container.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/cmd/db_start/safe_files.h"
#include "agent/datadir/start_action.h"

namespace skep::agent::db_start {

/// Requires that no other process runs in the container. Exits the program on any error.
class Volume {
 public:
  /// SKEP_DATA, SKEP_CONTROL and SKEP_VOLUME in the environment override the mount points.
  Volume();

  const std::string& data_path() const { return data_; }

  /// Removes symbolic links that have the name of a marker.
  void remove_false_markers() const;

  /// Returns all facts but `server_series`, `expected_series` and `recovered`.
  /// Creates an empty directory for temporary files on the volume, if that is mounted.
  std::optional<std::string> reset_temporary_directory() const;

  datadir::StartFacts observe() const;

  void perform(const datadir::Write& write) const;
  void perform(const datadir::Remove& remove) const;
  void perform(const datadir::SetAside& set_aside) const;
  void perform(const datadir::TakeOwnership& take) const;

 private:
  std::string path_of(datadir::Directory directory, std::string_view name) const;
  bool can_set_aside() const;

  std::string data_;
  std::string control_;
  std::string volume_;          // Contains the data directory again, as "data".
  std::optional<Owner> mysql_;  // Nullopt unless this program runs as root.
};

}  // namespace skep::agent::db_start
