// Decides which members get clients through this node's proxy and through DNS.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

/// What one port of the proxy does with one member.
enum class Access : std::uint8_t {
  Open,   // It gets new connections.
  Keep,   // Its connections stay for as long as they like.
  Drain,  // Its connections stay for EndpointSpec::drain_timeout, and to finish a transaction.
  Close,
};

/// Returns the recorded writer or its stand-in, or null if it is down or all members are drained.
const Member* active_writer(const Snapshot& snapshot);

/// Each returns one entry for each of Snapshot::members.
std::vector<Access> writer_access(const Snapshot& snapshot);
/// Readers use the members other than the writer, then the writer, and a desynced member last.
std::vector<Access> reader_access(const Snapshot& snapshot);

/// The names that resolve to a member. Both are under mariadb.service.consul.
enum class DnsRole : std::uint8_t { Absent, Member, Reader };

/// Returns the role of `node`, or nullopt if this node cannot tell and should change nothing.
std::optional<DnsRole> dns_role(const Snapshot& snapshot, const NodeId& node);

}  // namespace skep::agent::routing
