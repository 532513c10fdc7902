// Gives the clients of a node time to disconnect before it is disrupted.

#pragma once

#include <cstdint>
#include <optional>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

/// Waits until the member has none of the connections that it had at the start, and the node's
/// proxy has none at all, unless TaskSpec::keeps_proxy. The coordinator assigns the task once no
/// proxy sends clients here, so later ones connect directly and would keep coming.
///
/// After EndpointSpec::drain_timeout, it closes the member's connections between transactions, and
/// routing does the same for the proxy's. It gives up after transaction_timeout more. Never fails.
class DrainTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  enum class Polling : std::uint8_t { Nothing, Closing, Member, Proxy };

  void on_member_result(const EffectResult& result);
  Step on_proxy_result(const TaskInput& input);

  Polling polling_ = Polling::Nothing;
  std::optional<std::uint64_t> member_connections_;  // Nullopt if the query has failed.
  std::optional<std::uint64_t> highest_id_;          // Of the connections to wait for.
  std::string activity_ = "waiting for clients to disconnect";
};

}  // namespace skep::agent::tasks
