// The ledger's record of an operation: a change with a beginning and an end, such as replacing a
// node. coordinator/operations/README.md explains how operations run.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/model/ledger/operation_params.h"

namespace skep::coordinator {

/// Counts a cluster's operations from 1.
using OperationId = std::uint64_t;

/// For each machine that the operator agreed to pay for, a digest of its order and price.
using OrderApproval = std::map<NodeId, std::string>;

enum class StepKind : std::uint8_t {
#define STEP(kind, function, title, reversibility) kind,
#include "coordinator/model/ledger/steps.def"
#undef STEP
};

constexpr auto enum_names(StepKind) {
  return std::to_array<std::string_view>({
#define STEP(kind, function, title, reversibility) #function,
#include "coordinator/model/ledger/steps.def"
#undef STEP
  });
}

/// A step is Running from its first ledger write or effect on. Until then it has changed nothing.
enum class StepState : std::uint8_t { Pending, Running, Done, Failed, Canceled, Skipped };

constexpr protocol::EnumNames<6> enum_names(StepState) {
  return {"pending", "running", "done", "failed", "canceled", "skipped"};
}

struct Step {
  StepKind kind{};
  NodeId node{};  // Empty if the step concerns the whole cluster.
  StepState state = StepState::Pending;
  Duration duration{0};  // Set when the step ends.
  bool operator==(const Step&) const = default;
};

/// A Blocked operation continues by itself once the obstacle is gone. The last three are final.
enum class OperationState : std::uint8_t { Running, Blocked, Succeeded, Failed, Aborted };

constexpr protocol::EnumNames<5> enum_names(OperationState) {
  return {"running", "blocked", "succeeded", "failed", "aborted"};
}

constexpr bool is_final(OperationState state) {
  return state >= OperationState::Succeeded;
}

struct Operation {
  OperationId id = 0;
  OperationParams params{};
  std::string title{};          // For display: "Replace sw2".
  std::string request_token{};  // Request::token of the request that started or resumed it.
  OrderApproval approved_orders{};
  OperationState state = OperationState::Running;
  std::vector<Step> steps{};
  std::size_t current = 0;  // The index of the first step that has not ended.
  Utc started_at{};
  Utc step_started_at{};  // Once the operation is final: when it ended.
  /// Set while the state is Blocked.
  std::optional<Error> obstacle{};
  /// Set after a failure or an abort (Reason::OperationAborted). The remaining steps then unwind.
  std::optional<Error> failure{};
  std::string summary{};  // For display: what it has found or done. Usually empty.
  bool operator==(const Operation&) const = default;
};

/// How far an operation has taken a node out of service. While any node is in maintenance, no
/// other node gets a permit for a disruptive change.
enum class Maintenance : std::uint8_t {
  None,
  Reserved,  // The member is still serving.
  Drained,   // From here on, the member and the proxy get no new clients.
  Stopped,   // The member must shut down cleanly and stay stopped.
  Starting,  // The member may run again.
  Leaving,   // The node leaves Galera, the swarm and Consul permanently.
};

constexpr protocol::EnumNames<6> enum_names(Maintenance) {
  return {"none", "reserved", "drained", "stopped", "starting", "leaving"};
}

void fields(protocol::Is<Step> auto& m, auto&& f) {
  f("kind", m.kind);
  f("node", m.node);
  f("state", m.state);
  f("duration_ms", m.duration);
}

void fields(protocol::Is<Operation> auto& m, auto&& f) {
  f("id", m.id);
  f("params", m.params);
  f("title", m.title);
  f("request_token", m.request_token);
  f("approved_orders", m.approved_orders);
  f("state", m.state);
  f("steps", m.steps);
  f("current", m.current);
  f("started_at_ms", m.started_at);
  f("step_started_at_ms", m.step_started_at);
  f("obstacle", m.obstacle);
  f("failure", m.failure);
  f("summary", m.summary);
}

/// Returns the text that progress output shows for a step: "Drain client connections".
std::string_view step_title(StepKind kind);

/// Returns whether the step is irreversible and has started.
bool is_committed(const Step& step);

/// Returns whether the steps of a restore have switched the cluster to the restored data.
bool has_switched_data(const std::vector<Step>& steps);

/// Returns whether the operation changes the site's role, or how it follows as a replica.
bool concerns_site_role(const OperationParams& params);

/// Returns the kName of the parameters' type.
std::string_view operation_kind(const OperationParams& params);

}  // namespace skep::coordinator
