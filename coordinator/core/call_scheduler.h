// Scheduler: which calls to provider and installer are due now, and when a failed one is tried
// again.
//
// Pure.  One call at a time for a node; nodes do not wait for one another.

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/fleet.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// A machine that is being made: the provider answers from what it saw last.
inline constexpr Duration kMachinePollInterval{5'000};

enum class CallKind : std::uint8_t { Order, CheckSsh, Install };

struct DueCall {
  CallKind kind = CallKind::Order;
  NodeId node;
};

/// Of one node now; nothing while it is busy, waits to be tried again, or needs none.
std::vector<DueCall> due_calls(const Fleet& fleet, Tick now);

/// All machines are described in one call: at first, and while a node is lost.  `watches`: for
/// good, so less often, and those that are off are looked at, too.
bool is_describe_due(const Fleet& fleet, bool in_flight, std::optional<Tick> last, Tick now,
                     bool monitoring = false);

/// After so many failures in a row: kRetryFirst doubling to kRetryMost, and up to
/// a quarter more, which differs by name, so that nodes do not try in step.
Duration retry_delay(std::uint32_t failures, std::string_view node);

/// Nothing failed, it is not there yet: asked after again at kAskMachineEvery.
void mark_call_pending(CallState& calls, Tick now);

/// A call failed; or succeeded, and the count begins anew.
void mark_call_failed(CallState& calls, std::string_view node, const std::string& message, Tick now);
void mark_call_succeeded(CallState& calls);

}  // namespace skep::coordinator
