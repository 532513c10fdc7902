// Keys: SSH keys of the account.  One that is there is used, whoever made it; only what Skep made
// is removed.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/providers/softlayer/order_journal.h"
#include "coordinator/providers/softlayer/api_client.h"

namespace skep::coordinator::softlayer {

struct PublicKey {
  std::string text;         // "ssh-ed25519 AAAA... comment"
  std::string fingerprint;  // MD5, as the service has it: "c2:1f:..."
};

/// "256 MD5:c2:1f:... comment (ED25519)", as ssh-keygen -l -E md5 prints.  Pure.
Result<std::string> parse_fingerprint(const std::string& output);

/// Its id at the service: found by its fingerprint, else made under `label`.
Result<std::int64_t> ensure_key(ApiClient& api, OrderJournal& journal, const PublicKey& key,
                               const std::string& label);

/// Where it is of our making.
Result<void> remove_key(ApiClient& api, OrderJournal& journal, const std::string& fingerprint);

}  // namespace skep::coordinator::softlayer
