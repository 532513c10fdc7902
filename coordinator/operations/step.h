// The interface between the engine and the steps of an operation.
//
// A step is a pure function. The engine calls it repeatedly, also after a crash, so it must work
// out from the ledger and the nodes' reports what is left to do. It affects a node by recording
// facts, from which the node's spec is derived.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "coordinator/model/ledger/operation.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator::operations {

struct StepInput : PolicyInput {
  const Operation& operation;
  const NodeId& name;     // The step's node.
  const NodeState* node;  // Null if that node is not part of the cluster.
  Duration elapsed;       // Since the step began, last recorded something, or this run started.
};

/// Work at the provider. It is idempotent, and is retried for as long as a step asks for it.
struct MachineEffect {
  enum class Kind : std::uint8_t {
    Provision,  // Create or start the machine, and install its agent.
    Destroy,
    CheckSsh,  // Fill in NodeState::ssh_access of all machines.
  };
  Kind kind{};
  NodeId node{};
  std::string machine_id{};  // Destroy: only the machine with this Machine::id is affected.
  bool operator==(const MachineEffect&) const = default;
};

/// The step is complete. `entries` are written in the transaction that records this.
struct Done {
  std::vector<Entry> entries{};
  std::vector<OperationId> superseded{};  // Suspended operations that end without unwinding.
  StepState state = StepState::Done;      // Failed or Skipped if the operation can do without it.
  std::string cause{};                    // Of that state, for the event log.
  std::string summary{};                  // If not empty, it becomes Operation::summary.
  bool drops_later_steps = false;
};
/// Write `entries` to the ledger, then call the step again.
struct Record {
  std::vector<Entry> entries;
};
/// Something is in progress.
struct Wait {
  std::string activity{};  // For display.
};
/// Like Wait, and carry out `effect` in the meantime.
struct Perform {
  MachineEffect effect;
  std::string activity{};
};
/// The step cannot continue for now. A command that follows the operation exits with `error`.
struct Blocked {
  Error error;
  std::optional<MachineEffect> effect{};  // Keeps being retried.
};
/// The cluster needs the node again: end its maintenance, and go back to its Reserve step.
struct Release {
  std::string cause;
};
/// Withdraw the task of the step's node, and continue the step on `node`, which may be the same.
struct Reassign {
  NodeId node;
  std::string cause;
};
/// The step cannot succeed. The operation unwinds.
struct Failed {
  Error error;
};

using Outcome = std::variant<Done, Record, Wait, Perform, Blocked, Release, Reassign, Failed>;

// The steps. Each is documented at its definition in steps/.
#define STEP(kind, function, title, reversibility) Outcome function(const StepInput& input);
#include "coordinator/model/ledger/steps.def"
#undef STEP

}  // namespace skep::coordinator::operations
