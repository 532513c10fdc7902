// What the start program observes.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/datadir/contents.h"
#include "agent/datadir/space.h"

namespace skep::agent::datadir {

enum class Directory : std::uint8_t { Data, Control, Socket };

struct StartFacts {
  std::vector<std::string> names;  // The entries of the data directory.
  Contents data;
  bool bootstrapping = false;  // The first bootstrap began here and is not confirmed yet.
  bool lost_vote = false;      // The previous run's status file reports a lost consistency vote.
  std::string cluster_uuid;    // Empty until the agent has pinned it.
  std::string data_series;     // The last release series that opened the data. Empty if unknown.
  std::optional<database::Ahead> ahead;
  // The texts of these files, if they exist.
  std::optional<std::string> grastate;
  std::optional<std::string> saved_view;
  std::optional<std::string> intact;
  std::optional<std::string> token;
  std::optional<std::string> epoch;

  // read_start_facts() leaves the rest to its caller.

  /// A word that changes whenever a file that an SST replaces is modified.
  std::string fingerprint;
  std::vector<std::string> options;  // The lines of Skep's option file.
  Space space;
  bool can_set_aside = true;    // The data can be renamed to another directory of its volume.
  std::string server_series;    // Of mariadbd, such as "11.8". Empty if unknown.
  std::string expected_series;  // From the spec. Empty if any will do.
  std::optional<protocol::Position> recovered;  // The result of the last RecoverPosition.
};

/// Returns the text of a file, or nullopt if it does not exist.
using FileReader = std::function<std::optional<std::string>(Directory, std::string_view name)>;

/// Returns the facts that come from files. `names` lists the data directory.
StartFacts read_start_facts(const std::vector<std::string>& names, const FileReader& read);

}  // namespace skep::agent::datadir
