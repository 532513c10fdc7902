// Manages the cluster's SSH key in the SoftLayer account. The `journal` arguments record which keys
// Skep added, so that it never removes one that the account already had.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/providers/softlayer/api_client.h"
#include "coordinator/providers/softlayer/order_journal.h"

namespace skep::coordinator::softlayer {

struct PublicKey {
  std::string text;         // Such as "ssh-ed25519 AAAA... comment".
  std::string fingerprint;  // MD5, as SoftLayer reports it: "c2:1f:...".
};

/// Extracts the fingerprint from the output of `ssh-keygen -l -E md5`, or fails with Code::Invalid.
Result<std::string> parse_fingerprint(const std::string& output);

/// Returns the key's ID in the account. If no key has this fingerprint, adds it under `label`.
Result<std::int64_t> ensure_key(ApiClient& api, OrderJournal& journal, const PublicKey& key,
                                const std::string& label);

/// Removes the key from the account, but only if Skep added it. Idempotent.
Result<void> remove_key(ApiClient& api, OrderJournal& journal, const std::string& fingerprint);

}  // namespace skep::coordinator::softlayer
