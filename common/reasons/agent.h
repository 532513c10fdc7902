// Reason codes of the reconcile loop, and of messages that an agent refuses.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline agent_codes {

constexpr int kList = 1;

// clang-format off
// Waits, refusals and failures of reconcilers.
REASON(ObservationFailed)  // A reconciler could not read the current state.
REASON(ChangeFailed)  // A change failed, and no more specific reason is known.
REASON(VerificationFailed)  // The final check of a reconciler failed.
REASON(TooManyChanges)  // A reconciler keeps making changes without converging.
REASON(PermitRequired)  // A disruptive change on a serving node is waiting for a permit.
REASON(AwaitingFirstProbe)  // A disruptive change is held until the member has been probed.
REASON(HeldForStartingMember)  // A disruptive change is held while the member starts or joins.
REASON(HeldForFrozenMember)  // A disruptive change is held while the member's container is paused.
REASON(HeldForPausedNode)  // A change is held because the node is paused.
REASON(DriftNotRepaired)  // A manual change stays in place because of `drift: report`.

// Refused messages.
REASON(MalformedMessage)  // A message cannot be decoded, or lacks a valid required field.
REASON(UnexpectedMessage)  // The receiver does not accept this kind of message.
REASON(WrongNode)  // The spec is for another node.
REASON(WrongCluster)  // The node belongs to another cluster.
REASON(StaleTerm)  // The node has seen a higher coordinator term.
REASON(TermConflict)  // Another ledger instance uses the same term.
REASON(StaleGeneration)  // The node already has a newer spec.
REASON(AgentStateUnreadable)  // The agent cannot read its persistent state.
REASON(InvalidSpec)  // A field of the spec is not safe to use in a path, file or command.
REASON(SpecNotStored)  // The agent could not write the spec to disk.
REASON(LogRequestBusy)  // The agent is still answering another log request.
// clang-format on

}  // namespace skep::Reason::inline agent_codes
