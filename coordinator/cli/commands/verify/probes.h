// Looks: what `skep verify` asks a node over ssh, and how the answers read.  Pure.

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

/// Everything of one node, as its own tools said it.
struct Observation {
  NodeId node;
  std::string address;  // private
  std::string error;  // not empty: it was not reached
  std::map<std::string, std::string> sections;
  std::optional<Duration> clock_offset;  // of this machine's; the least of several tries
  std::string rows;                     // "3", what it counts after every member has written
  std::map<std::string, std::optional<double>> peer_latencies;  // peer's probe -> milliseconds; none: silent

  std::string section(const std::string& name) const;
  /// One value of the member's status, "wsrep_cluster_size".
  std::string status(const std::string& name) const;
  /// Of its probe in the overlay.
  std::string probe_address() const;
};

/// For `sh -s`, as root.  `run` makes the table's name this run's own.
std::string observe_script(const Config& config, const NodeId& node);
std::string create_script(const NodeId& node, const std::string& run_id);
std::string insert_script(const NodeId& node, const std::string& run_id);
std::string count_script(const NodeId& node, const std::string& run_id,
                         const std::vector<std::string>& probes);
std::string drop_script(const NodeId& node, const std::string& run_id);

/// Text between "--skep:NAME--" lines, without the empty lines around it.
std::map<std::string, std::string> parse_sections(std::string_view text);

/// A line of the clock's part as it came: how far the node's clock is ahead of `now`.
std::optional<Duration> clock_offset(std::string_view line, Utc now);

/// "answers 10.78.0.5 0.123" and "silent 10.78.0.6".
std::map<std::string, std::optional<double>> parse_peer_latencies(std::string_view text);

}  // namespace skep::coordinator::verify
