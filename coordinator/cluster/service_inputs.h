// Gives the installed service the provider's files and credential.
//
// The service's user cannot read the operator's files, environment or password manager. Files are
// therefore copied into the state directory, and the credential goes to systemd. Commands then use
// the same copies, so that they act on the same account as the service. See account_inputs.h for
// passwords and init scripts.

#pragma once

#include <string>

#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Returns whether `skep serve --install` has moved `state_dir` to the service's directory.
bool belongs_to_service(const std::string& cluster, const std::string& state_dir);

/// Copies the provider's files and the jump host's key into the state directory `target`, for the
/// owner of that directory. If an original is gone, keeps its earlier copy, or else fails with
/// Code::NotFound. Fails with Reason::SshKeyMissing for a key that needs ssh-agent.
Result<void> copy_provider_files(const ClusterContext& context, const std::string& target);

/// Updates those copies, if the service is installed and this user may write them.
Result<void> refresh_provider_files(const ClusterContext& context);

/// Stores the provider's credential for systemd, and returns whether there is one. Fails with
/// Reason::CredentialsUnavailable, unless the service already has a copy, which is then kept.
Result<bool> store_provider_credential(const ClusterContext& context);

/// Points `config`, whose paths must still be as written, to the copies that exist.
void use_service_inputs(Config& config, const std::string& state_dir);

}  // namespace skep::coordinator
