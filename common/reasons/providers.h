// Reason codes of providers.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline providers_codes {

constexpr int kList = 14;

// clang-format off
REASON(CredentialsUnavailable)  // The provider credentials are missing or malformed.
REASON(CredentialsRejected)  // The provider does not accept the credentials.
REASON(MachineNotInLedger)  // A guest is marked for this cluster, but is not in the ledger.
REASON(MachineNameConflict)  // A guest of another owner has the node's name.
REASON(MachineOwnerUnknown)  // A guest has the node's name, and its user data cannot be read.
REASON(MachineStartTimedOut)  // A provisioned guest did not power on in time.
REASON(MachineProvisioningTimedOut)  // An ordered guest did not become ready in time.
REASON(LocalFormatUnsupported)  // The local machines were created by an incompatible version.
REASON(OrderNotApproved)  // The operator has not approved this order at this price.
REASON(NoRouteToMachines)  // Nothing is ordered, because the private network cannot be reached.
REASON(OrderOutcomeUnknown)  // The provider may or may not have filled an order.
REASON(NoOrderToSettle)  // The node has no order with an unknown outcome.
REASON(WrongAccount)  // The credentials are not those of the account that owns the machines.
REASON(ProviderPermissionDenied)  // The provider's API user lacks a permission.
REASON(ProviderRejectedRequest)  // The provider rejected a request.
REASON(MachineNotFound)  // The machine does not exist.
REASON(MachineMismatch)  // The machine does not belong to this node.
REASON(MachineInUse)  // The machine is in use, or could not be shown to be unused.
REASON(DuplicateMachine)  // Two machines are labeled as the same node.
REASON(StateDirectoryCopied)  // The local machines belong to another copy of the state.
// clang-format on

}  // namespace skep::Reason::inline providers_codes
