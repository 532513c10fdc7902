// What clients and the other nodes have recently experienced, whatever the cause.
//
// The agent keeps this history, so that one health sample is enough to judge it.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/report/stall.h"

namespace skep::protocol {

/// An uninterrupted time in which something was wrong.
struct Episode {
  Duration age{0};  // The time from its end until the sample. About zero while it lasts.
  Duration length{0};
  bool operator==(const Episode&) const = default;
};

/// Oldest first. It has the latest kMaxEpisodes that ended within kEpisodeMemory.
using Episodes = std::vector<Episode>;
inline constexpr std::size_t kMaxEpisodes = 24;
inline constexpr Duration kEpisodeMemory = std::chrono::minutes(10);

/// How long a commit takes, as the upper quartile of the probes. Each is zero while it is unknown.
struct CommitLatency {
  Duration recent{0};  // In about the last half minute.
  Duration usual{0};   // The median of such figures over about the last day.
  bool operator==(const CommitLatency&) const = default;
};

/// An error that a valid statement has got. An application can forge it with SIGNAL, so it is only
/// for display.
struct ServerError {
  std::uint32_t number = 0;
  std::string message{};    // Empty if it might quote the application's data.
  std::string statement{};  // As in RunningStatement::text. Empty if unknown.
  bool operator==(const ServerError&) const = default;
};

/// The client that holds the most of the connections whose limit has been reached.
struct ConnectionHolder {
  std::string user;
  std::string address;
  std::uint32_t connections = 0;
  std::uint32_t idle = 0;  // Of `connections`.
  bool operator==(const ConnectionHolder&) const = default;
};

/// What this node has seen of another one, or of its own member.
struct PeerHistory {
  NodeId node;
  Episodes lapses{};       // Its member was down or did not answer, although it was not drained.
  Episodes packet_loss{};  // Packets to it or from it were lost on the overlay network.
  bool operator==(const PeerHistory&) const = default;
};

struct Outcomes {
  Episodes commit_pauses{};  // A commit on this member would have waited for a second or more.
  CommitLatency commit_latency{};
  Episodes disk_waits{};  // A small write was slow. This is measured only while commits pause.
  Episodes lock_waits{};  // A client had been waiting for a row or a table for over a second.
  std::optional<Blocker> last_lock_holder{};  // It may have released its locks since.
  Episodes server_errors{};                   // Clients' statements failed with a ServerError.
  std::optional<ServerError> last_error{};
  std::vector<PeerHistory> peers{};                     // Only those with an episode.
  std::optional<ConnectionHolder> connection_holder{};  // Only while logins are refused.
  bool operator==(const Outcomes&) const = default;
};

}  // namespace skep::protocol
