// Decides whether a server can be copied and followed. Pure.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/import/live/server_facts.h"

namespace skep::coordinator::live_import {

struct Obstacle {
  std::string problem;
  std::string fix;
};
using Obstacles = std::vector<Obstacle>;

/// The free space on the data volume of each member that has reported it.
using FreeSpace = std::map<NodeId, Bytes>;

/// Checks the version and the privileges. Nothing else can be checked unless this passes.
Obstacles check_access(const ServerFacts& source, const ServerFacts& cluster);

/// Checks that the source's changes can be replicated to all members.
Obstacles check_replication(const ServerFacts& source, const ServerFacts& cluster);

/// Checks that the source's tables can be copied exactly, and without overwriting anything.
Obstacles check_contents(const ServerFacts& source, const ServerFacts& cluster,
                         const FreeSpace& free_space);

/// Returns a refusal with Reason::ImportSourceIncompatible that lists `obstacles`.
Error incompatible(const std::string& address, const Obstacles& obstacles);

}  // namespace skep::coordinator::live_import
