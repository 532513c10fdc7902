// Size limits and timeouts of the agent protocol.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::protocol {

/// The size limit of a message. A spec for fifty nodes with certificates is about 20 KiB.
constexpr Bytes kMaxMessageSize = mib(1);
/// The bytes that CURVE adds to each message: command name, nonce, MAC and flags (RFC 26).
constexpr Bytes kCurveOverhead{33};
/// Decoding limits: levels of nesting, elements in one array or map, and the size of one string.
constexpr std::size_t kMaxNestingDepth = 16;
constexpr std::size_t kMaxElements = 4'096;
constexpr Bytes kMaxStringSize = kib(64);

/// The total number of values in one message. A one-byte value takes about 40 bytes once unpacked,
/// so 1 MiB of input could otherwise allocate 40 MiB.
constexpr std::size_t kMaxValues = 16'384;

/// The number of build id digits in Hello::agent_version.
constexpr std::size_t kBuildIdDigits = 12;

/// The largest magnitude of a duration on the wire. It keeps sums of durations from overflowing.
constexpr Duration kMaxDuration{std::chrono::hours(24 * 365)};
/// The latest time on the wire, for the same reason. The earliest is the start of 1970.
constexpr Utc kMaxTime{std::chrono::years(250)};

/// Transport heartbeats. A connection is closed if the peer does not respond for kPeerTimeout.
constexpr Duration kPeerHeartbeatInterval{2'000};
constexpr Duration kPeerTimeout{6'000};

/// The number of connections that may wait for the coordinator to accept them. Connecting 10,000
/// peers at once takes 5 s with this backlog, and 35 s with the default of 100.
constexpr int kListenBacklog = 4'096;

/// The delay before reconnecting doubles between these bounds.
constexpr Duration kInitialReconnectDelay{100};
constexpr Duration kMaxReconnectDelay{1'000};

/// How long the coordinator waits for a peer's handshake before it closes the connection.
constexpr Duration kServerHandshakeTimeout{10'000};

/// How long an agent waits for the handshake before it reconnects. An unknown key gets no reply.
/// It allows for 5,000 handshakes at once.
constexpr Duration kClientHandshakeTimeout{3'000};

/// The time limit of a connection attempt. TCP alone would try a powered-off host for minutes.
constexpr Duration kConnectTimeout{3'000};

/// The capacity of the message queue for each peer and direction. After reconnecting, an agent
/// sends at most 1,024 reports, a hello and a health sample.
constexpr int kMaxQueuedMessages = 2'048;

/// How long a closing socket keeps sending its queued messages.
constexpr Duration kLingerTimeout{200};

/// The number of connection events that one transport call handles, and of unacceptable messages
/// that it discards. The limits keep a flood from stalling the event loop.
constexpr int kMaxMonitorEventsPerCall = 256;
constexpr int kMaxDropsPerCall = 256;

}  // namespace skep::protocol
