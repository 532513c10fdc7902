// Adds existing SoftLayer guests (virtual machines) to the state that `skep adopt` rebuilds after
// the coordinator's database was lost.

#pragma once

#include <span>
#include <string>

#include "common/result.h"
#include "coordinator/providers/softlayer/cancel.h"
#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {

/// Records each guest as ordered and ready, under the nonce (unique ID) of its original order.
/// `key_fingerprint` identifies the SSH key that Skep created in the account, or is empty.
Result<void> adopt_guests(StateFile& state, std::span<const softlayer::CancelTarget> guests,
                          const std::string& key_fingerprint);

}  // namespace skep::coordinator
