// Limits of the wire; each with its reason.  README.md names them for others who speak it.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "common/time.h"
#include "common/units.h"

namespace skep::protocol {

/// The largest message of ours, a NodeSpec of fifty nodes with certificates, has about 20 KiB.
constexpr Bytes kMaxMessageSize = mib(1);
/// CURVE wraps a message in a command of its own: name, nonce, MAC, flags (RFC 26).
constexpr Bytes kCurveOverhead{33};
constexpr std::size_t kMaxNestingDepth = 16;
constexpr std::size_t kMaxElements = 4'096;
constexpr Bytes kMaxStringSize = kib(64);

/// Values in one message, all containers together: an unpacked value takes about
/// 40 times the byte it may stand on, so that 1 MiB could become 40.
constexpr std::size_t kMaxValues = 16'384;

/// Hello: as many digits of the bundle's build id as tell two builds apart.
constexpr std::size_t kBuildIdDigits = 12;

/// A duration on the wire, either way: sums of a few stay far from overflow.
constexpr Duration kMaxDuration{std::chrono::hours(24 * 365)};

/// Heartbeats of the connection itself (README.md, liveness): a peer that says nothing for
/// kPeerSilent is lost, and its connection is closed.
constexpr Duration kPeerHeartbeatInterval{2'000};
constexpr Duration kPeerTimeout{6'000};

/// 10,000 peers that connect at once take 5 s with 4,096 places and 35 s with the default of 100.
constexpr int kListenBacklog = 4'096;

/// Redial after a lost connection; doubling to the most.
constexpr Duration kInitialReconnectDelay{100};
constexpr Duration kMaxReconnectDelay{1'000};

/// A handshake that has not ended by then is dropped: a peer that connects and
/// says nothing holds a descriptor.
constexpr Duration kServerHandshakeTimeout{10'000};

/// The dialling end gives up sooner, as a key that is not known is met with silence (README.md) and
/// may be admitted a moment later.  Of 10,000 peers at once the last is through after 5.5 s, the
/// first 5,000 by now.
constexpr Duration kClientHandshakeTimeout{3'000};

/// A host that is off drops what is sent to it; TCP alone would try for minutes.
constexpr Duration kConnectTimeout{3'000};

/// Messages waiting for one peer, each way.  An agent has 1,024 reports at most
/// to send after a silence, Hello and health beside them.
constexpr int kMaxQueuedMessages = 2'048;

/// Time given to queued messages when an end closes.
constexpr Duration kLingerTimeout{200};

/// Monitor events handled in one go, messages handled in one receive(): the loop
/// is not held by one door.
constexpr int kMaxMonitorEventsPerCall = 256;
constexpr int kMaxDropsPerCall = 256;

}  // namespace skep::protocol
