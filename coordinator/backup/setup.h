// What `up`, `plan`, `check` and `adopt` do about the repository's password and login.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/view/view.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

/// Copies the inputs (backup_inputs.h) to the state directory, from where they reach the nodes.
/// Generates the password if there is none. If this user may only talk to the service, leaves the
/// earlier copy in place.
///
/// Fails with Reason::RepositoryPasswordWrong rather than replace a password with a wrong one.
Result<void> copy_backup_inputs(const ClusterContext& context);

/// Appends a line for each input that differs from its copy. Does nothing if this user cannot read
/// the state directory.
Result<void> add_backup_input_changes(const ClusterContext& context, std::vector<PlanLine>& lines);

/// Reads the inputs and tries to open the repository from this computer. Changes nothing.
protocol::CheckResult check_backups(const ClusterContext& context);

/// Fetches a lost password from one of `machines`. Otherwise a generated one would replace its last
/// copies, and all backups would be unreadable. Fails with Reason::RepositoryPasswordWrong if the
/// password file exists, but differs.
Result<void> recover_backup_password(const ClusterContext& context,
                                     const std::vector<Machine>& machines);

}  // namespace skep::coordinator
