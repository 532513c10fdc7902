// Decides whether a server can be copied and followed. Pure.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/import/live/server_facts.h"
#include "coordinator/import/live/source.h"

namespace skep::coordinator::live_import {

struct Obstacle {
  std::string problem;
  std::string fix;
  std::vector<std::string> statements{};  // They follow `fix`.
};
using Obstacles = std::vector<Obstacle>;

void append(Obstacles& obstacles, Obstacles more);

/// The free space on the data volume of each member that has reported it.
using FreeSpace = std::map<NodeId, Bytes>;

/// Checks the version and the privileges. Nothing else can be checked unless this passes.
Obstacles check_access(const ServerFacts& source, const ServerFacts& cluster);

/// Checks that the source's changes can be replicated to all members.
Obstacles check_replication(const ServerFacts& source, const ServerFacts& cluster);

/// Checks what only MySQL can have. `has_sha2_login` says whether the members' image lets a replica
/// log in with caching_sha2_password.
Obstacles check_mysql(const ServerFacts& source, const ServerFacts& cluster, bool has_sha2_login);

enum class CopyMethod : std::uint8_t { Rows, Files };

/// Checks that the source's tables can be copied exactly, and without overwriting anything.
Obstacles check_contents(const ServerFacts& source, const ServerFacts& cluster,
                         const FreeSpace& free_space, CopyMethod method = CopyMethod::Rows);

/// Checks that the cluster can run on the source's files, which replace all of its own.
Obstacles check_files(const ServerFacts& source, const ServerFacts& cluster);

/// Returns a refusal with Reason::ImportSourceIncompatible that lists `obstacles`.
Error incompatible(const std::string& address, const Obstacles& obstacles);
/// Fails with that refusal unless `obstacles` is empty.
Result<void> refuse_if_any(const Source& source, const Obstacles& obstacles);

}  // namespace skep::coordinator::live_import
