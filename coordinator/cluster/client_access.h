// What an application needs from the state directory: a declared user's password, and the CA.

#pragma once

#include <string>

#include "common/result.h"
#include "common/secret.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/operation_params.h"

namespace skep::coordinator {

/// Returns the parameters of the user's unfinished rotation, or else those of a new one.
/// Fails with Reason::PasswordNotGenerated if skep.yaml supplies the password.
Result<RotatePasswordParams> next_rotation(const ClusterContext& context, const std::string& user);

/// Returns the password that the members have. Fails with Reason::PasswordUnknown.
Result<Secret> working_password(const ClusterContext& context, const std::string& user);

/// Writes the CA file, which is missing after `skep state import` until a coordinator has run.
/// Returns the path to trust, which is `copy` unless that is empty.
Result<std::string> refresh_client_ca(const ClusterContext& context, const std::string& copy);

}  // namespace skep::coordinator
