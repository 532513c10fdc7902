// The steps that concern a node's operating system and disks.

#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/bringup/plan_disk.h"

namespace skep::coordinator::operations {
namespace {

/// The agent allows 30 minutes for a package transaction.
constexpr Duration kUpdateStepTimeout{2'400'000};

}  // namespace

Outcome update_packages(const StepInput& input) {
  return run_task(input, {.kind = protocol::TaskKind::UpdatePackages}, kUpdateStepTimeout);
}

Outcome reboot_machine(const StepInput& input) {
  Outcome outcome = run_task(input, {.kind = protocol::TaskKind::Reboot}, kEnrollTimeout);
  // An operation that is unwinding only waits for a reboot that is already under way.
  if (input.operation.failure && !std::holds_alternative<Wait>(outcome)) return Done{};
  return outcome;
}

/// Records the approval. The agent claims the disk when it receives its next spec.
Outcome grant_disk(const StepInput& input) {
  const auto& params = std::get<GiveDiskParams>(input.operation.params);
  DiskGrantIntent grant{params.disk};
  // The grant must not carry over to a later machine of this name, whose disk nobody has approved.
  // Until the machine is enrolled, only its ID tells the two apart (see end_disk_grant()).
  const bool is_awaiting_enrollment = input.node != nullptr && input.node->machine &&
                                      !input.state.has(fact::kAgentKey.of(input.name));
  if (is_awaiting_enrollment) grant.machine_id = input.node->machine->id;
  return Done{disk_grant_entries(input.state, input.name, grant, input.now.utc)};
}

}  // namespace skep::coordinator::operations
