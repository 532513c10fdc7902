// The conditions on which the writer port passes from one member to the next. Every node evaluates
// them on its own Snapshot. See SINGLE_WRITER.md.

#pragma once

#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

/// How long the old writer's transactions may go on once new connections wait.
inline constexpr Duration kLastTransactionTime{500};
/// By then, every agent that works has read a new writer record, and acted on it.
inline constexpr Duration kRecordDeliveryTime{2'500};

/// Returns whether every proxy has reported that it leads to no member but the recorded writer.
bool have_all_proxies_followed(const protocol::NodeSpec& spec, const Snapshot& snapshot);

/// Returns the proxy_protocol_networks of a reader: all proxies but those whose writer port may
/// still lead to it. `last_as_writer` is the highest version of the record that may have named it.
std::string proxies_of_reader(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                              std::uint64_t last_as_writer);

/// Returns whether no member but the recorded writer can still serve the writer port.
bool is_writer_port_vacated(const protocol::NodeSpec& spec, const Snapshot& snapshot);

/// Returns why the recorded writer may not get new connections yet, or "" if it may.
std::string describe_handover_obstacle(const protocol::NodeSpec& spec, const Snapshot& snapshot);

/// Returns whether the writer is to move although it works, so that the move can wait for its long
/// transactions.
bool is_move_planned(const protocol::NodeSpec& spec, const Snapshot& snapshot);

}  // namespace skep::agent::routing
