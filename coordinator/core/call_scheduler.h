// Decides which provider and installer calls are due, and when to retry a failed one. Each node has
// at most one call in flight, independently of the other nodes.

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// How often a machine that is still provisioning is polled. Providers answer from a cache.
inline constexpr Duration kMachinePollInterval{5'000};

/// The calls that set up a node: obtain its machine, check that SSH works, and install the agent.
enum class CallKind : std::uint8_t { Order, CheckSsh, Install };

struct DueCall {
  CallKind kind = CallKind::Order;
  NodeId node;
};

/// Returns the next call for each node that needs one and is neither busy nor waiting to retry.
std::vector<DueCall> due_calls(const Fleet& fleet, Tick now);

/// Returns whether `skep up` or `skep recover` may make `call` without an operation asking for it.
bool may_bring_up(const PolicyInput& input, const DueCall& call);

/// Returns true if the provider should list all machines: when the coordinator starts, and while an
/// agent is silent or SSH fails. `in_flight` says that a listing is under way, and `last` is when
/// the previous one completed. With `monitoring`, the interval is longer, and machines that are off
/// are polled too.
bool is_describe_due(const Fleet& fleet, bool in_flight, std::optional<Tick> last, Tick now,
                     bool monitoring = false);

/// Returns the delay after `failures` consecutive failures: exponential backoff, plus up to 25% of
/// jitter derived from `node` so that nodes do not retry together.
Duration retry_delay(std::uint32_t failures, std::string_view node);

/// Records that the machine is still provisioning, and schedules the next poll.
void mark_call_pending(CallState& calls, Tick now);

/// Counts a failure and schedules a retry after retry_delay().
void mark_call_failed(CallState& calls, std::string_view node, const std::string& message,
                      Tick now);
/// Resets the failure count.
void mark_call_succeeded(CallState& calls);

}  // namespace skep::coordinator
