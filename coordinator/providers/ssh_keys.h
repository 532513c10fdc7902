// The SSH key files that providers create and delete.

#pragma once

#include <string>
#include <vector>

#include "common/ids.h"
#include "common/result.h"

namespace skep::coordinator {

/// Runs ssh-keygen and returns its output. Fails with Code::Unavailable if it does not succeed.
Result<std::string> run_ssh_keygen(std::vector<std::string> arguments);

/// Generates an Ed25519 key pair at `path` and `path`.pub, unless it exists.
Result<void> ensure_ssh_key(const std::string& path, const std::string& comment);

/// Fails with Reason::SshKeyMissing if logging in with the key at `path` needs the operator's
/// ssh-agent or default keys, which the service does not have. `owner` is whom the key is for.
/// Succeeds if neither half of the key exists, because the service may have an earlier copy.
Result<void> check_service_can_use_key(const std::string& path, const std::string& owner);

/// Deletes the node's pinned host key, which would lock Skep out of its next machine. Idempotent.
Result<void> forget_host_key(const std::string& state_directory, const NodeId& node);

}  // namespace skep::coordinator
