// Builds the shell scripts that `skep verify` runs on each node, and parses their output. Pure.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "coordinator/config/config.h"

namespace skep::coordinator::verify {

/// Client input that waits up to ten seconds while the member is desynced or catching up. A backup
/// ends with such a pause, during which the member also rejects DDL.
inline constexpr const char* kAwaitSynced = R"(SET SESSION wsrep_sync_wait = 0;
DELIMITER //
WHILE (@polls := IFNULL(@polls, 0) + 1) <= 100 AND (SELECT VARIABLE_VALUE IN (2, 3)
  FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'WSREP_LOCAL_STATE')
DO SET @slept = SLEEP(0.1); END WHILE //
DELIMITER ;
)";

/// What a node's own tools reported.
struct Observation {
  NodeId node;
  std::string address;                          // The private address.
  std::string error;                            // Set if the node was unreachable.
  std::map<std::string, std::string> sections;  // The output of observe_script(), by topic.
  std::optional<Duration> clock_offset;         // How far the node's clock is ahead of ours.
  std::string rows;  // The number of test rows that it read, such as "3".
  /// The round trip to each peer in milliseconds, by address. nullopt means unreachable.
  std::map<std::string, std::optional<double>> peer_latencies;

  bool arbitrator = false;  // The node runs no MariaDB.

  /// Returns the text of a section, or "".
  std::string section(const std::string& name) const;
  /// Returns a status variable such as "wsrep_cluster_size", or "".
  std::string status(const std::string& name) const;
  /// Returns the address of the node's container for testing Docker's overlay network, or "".
  std::string probe_address() const;
};

/// Returns a read-only script that prints one section per topic. Run it as root with `sh -s`.
std::string observe_script(const Config& config, const NodeId& node);

/// The steps of the replication test, in order. `run_id` makes the table name unique.
/// count_script() also connects to `probes`, the overlay addresses of the other nodes.
std::string create_script(const NodeId& node, const std::string& run_id);
std::string insert_script(const NodeId& node, const std::string& run_id);
std::string count_script(const NodeId& node, const std::string& run_id,
                         const std::vector<std::string>& probes);
std::string drop_script(const NodeId& node, const std::string& run_id);

/// Splits `text` at "--skep:NAME--" lines and returns each section by name, without empty lines.
std::map<std::string, std::string> parse_sections(std::string_view text);

/// Returns how far a "clockNANOSECONDS" line is ahead of `now`, or nullopt for any other line.
std::optional<Duration> clock_offset(std::string_view line, Utc now);

/// Parses lines such as "reachable 10.78.0.5 0.123" and "unreachable 10.78.0.6". Returns the round
/// trip in milliseconds by address, with nullopt for an unreachable peer.
std::map<std::string, std::optional<double>> parse_peer_latencies(std::string_view text);

}  // namespace skep::coordinator::verify
