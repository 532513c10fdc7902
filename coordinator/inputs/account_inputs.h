// Reads the passwords and init scripts that skep.yaml refers to, with the operator's permissions
// and environment. Errors have Reason::AccountInputUnavailable, and never contain a password.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "coordinator/pki/account_store.h"

namespace skep::coordinator {

/// Returns the first line of the file or of the command's output. `key` is its place in skep.yaml.
Result<Secret> read_password(const std::string& key, const PasswordSource& source);

/// Reads the files and runs the commands.
Result<AccountInputs> read_account_inputs(const AccountsConfig& accounts);

/// Copies the inputs to the state directory for `skep up`. If this user may only talk to the
/// service, prints a warning and leaves the earlier copies in place.
Result<void> copy_account_inputs(const ClusterContext& context);

/// Appends a line for each supplied password that differs from the one in effect. Does nothing if
/// this user cannot read the state directory.
Result<void> add_password_changes(const ClusterContext& context, std::vector<PlanLine>& lines);

}  // namespace skep::coordinator
