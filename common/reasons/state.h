// Reason codes for stored state and the protocol.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline state_codes {

constexpr int kList = 12;

// clang-format off
REASON(NodesDisagree)  // The nodes' stored states contradict each other, so none is adopted.
REASON(PassphraseRequired)  // An encrypted export needs a passphrase, and no usable one was given.
REASON(DecryptionFailed)  // The passphrase of an export is wrong, or the file was modified.
REASON(NoStoredSpec)  // No node has a readable spec to adopt the cluster from.
REASON(LedgerCorrupt)        // The ledger is damaged or holds a malformed value.
REASON(LedgerFormatTooOld)   // Skep 0.1 wrote the ledger or state export.
REASON(LedgerFormatTooNew)   // A later version of Skep wrote the ledger or state export.
REASON(ProtocolVersionUnsupported)  // The peer uses an incompatible protocol version.
REASON(NodeStateUnsupported)  // A node's files were written by an incompatible version of Skep.
REASON(NotPromoted)  // This machine is a standby, and the command needs `skep promote` first.
REASON(StandbyNotSetUp)  // The cluster or this directory is not prepared for a standby.
REASON(StandbyNotReady)  // The standby could not take over safely at the moment.
REASON(StandbyMissing)  // Alert: skep.yaml expects a standby, and none is watching the nodes.
REASON(StandbyTookOver)  // The service is gone, and its standby monitors the cluster.
// clang-format on

}  // namespace skep::Reason::inline state_codes
