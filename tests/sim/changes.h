// The changes that an operator can make to a cluster. Runs with faults pick them at random, and the
// operation test tries every one.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "coordinator/model/request.h"
#include "tests/sim/models/fault_profile.h"

namespace skep::sim {

class World;

/// What a completed change has done to the machines that existed before it.
enum class Impact {
  None,
  MovesWriter,
  RestartsOne,  ///< Each of these three counts only members with data.
  RestartsAll,
  RebootsAll,
  DestroysOne,
  DestroysAll,
  RebuildsAll,  ///< Stops the cluster, and erases Docker on each machine exactly once.
  RestoresAll,  ///< Stops the cluster. Each member that serves again has set its old data aside.
  DiscardsAll,  ///< Likewise, but no such member has its old data any more.
};

struct Change {
  std::string_view name;
  std::string_view kind;       ///< Of the operation that it starts. Empty if it needs none.
  std::optional<Fault> fault;  ///< The fault that makes the operator choose it.
  /// Edits skep.yaml if necessary, and returns the command. Returns nullopt if it does not apply.
  std::optional<coordinator::Request> (*prepare)(World& world);
  Impact impact = Impact::None;
  /// Failed for a mistake, which Skep must reject or roll back.
  coordinator::OperationState result = coordinator::OperationState::Succeeded;
  /// Whether a node can be missing afterwards, until the next `up`.
  bool needs_up = false;
  std::string_view follows{};  ///< A change without which Skep refuses this one.
};

/// Selects every change on the command line.
inline constexpr std::string_view kAllChanges = "all";

std::span<const Change> all_changes();
/// Returns null for an unknown name.
const Change* find_change(std::string_view name);

/// Returns a request that starts an operation, or that resumes the current one without `params`.
coordinator::OperateRequest operate(World& world,
                                    std::optional<coordinator::OperationParams> params = {});

/// Returns a key of Statistics::operations.
std::string operation_result(std::string_view kind, coordinator::OperationState state);

}  // namespace skep::sim
