// Adds existing SoftLayer guests to the rebuilt state of an adopted cluster.

#pragma once

#include <span>
#include <string>

#include "common/result.h"
#include "coordinator/providers/softlayer/cancel.h"
#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {

/// Records each guest as ordered and ready, under its original nonce. `key_fingerprint` identifies
/// the SSH key that Skep created in the account, and is empty if there is none.
Result<void> adopt_guests(StateFile& state, std::span<const softlayer::CancelTarget> guests,
                          const std::string& key_fingerprint);

}  // namespace skep::coordinator
