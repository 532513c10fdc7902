// What the start program does. Each action must be durable before the next one begins.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agent/datadir/start_exit.h"
#include "agent/datadir/start_facts.h"

namespace skep::agent::datadir {

/// Creates or replaces a file atomically.
struct Write {
  Directory directory{};
  std::string name;
  std::string text;
};

/// Removes a file if it exists.
struct Remove {
  Directory directory{};
  std::string name;
};

/// Renames entries of the data directory, in this order, into the directory VOLUME/`target`.
struct SetAside {
  std::vector<std::string> names;
  std::string target;
};

/// Gives the data and the socket directory to the user mysql.
struct TakeOwnership {};

/// Runs `mariadbd --wsrep-recover`, which also closes the database, and sets StartFacts::recovered.
struct RecoverPosition {
  std::string binary_log{};  // Overrides log_bin, unless it is empty.
};

/// Creates the system tables.
struct InstallDatabase {};

struct Log {
  std::string message;
};

// Each of the remaining actions ends the start program.

/// Replaces the start program with mariadbd.
struct Launch {
  bool new_cluster = false;
  bool rsync = false;  // Overrides the SST method for this run.
  std::optional<protocol::Position> position{};
};

/// Prints "recovered UUID:SEQNO" and exits with code 0.
struct ReportPosition {
  protocol::Position position;
};

struct Refuse {
  StartExit exit{};
  std::string message;
};

using StartAction = std::variant<Write, Remove, SetAside, TakeOwnership, RecoverPosition,
                                 InstallDatabase, Log, Launch, ReportPosition, Refuse>;

}  // namespace skep::agent::datadir
