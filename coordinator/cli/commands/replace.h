// The steps of `skep replace` that any `skep up` resumes.
//
// When the operator confirms, a Replace intent (a record of an action in progress) is stored in the
// ledger, the coordinator's database. It stays open until the old machine is destroyed and removed
// from the ledger. Only then is a new machine ordered. The ledger's flag fact::kReplaced stays set
// until the new machine is serving; meanwhile `skep replace` resumes without a prompt.

#pragma once

#include <optional>

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Destroys the old machine of each open replacement, or aborts the replacement if that has become
/// unsafe. On failure, prints the error and returns the exit status.
std::optional<int> resume_replacements(const Invocation& invocation, const UpOptions& options,
                                       const ClusterContext& context);

/// Clears fact::kReplaced for serving nodes, so that another `replace` targets the new machine.
void finish_replacements(const ClusterContext& context, const View& view);

}  // namespace skep::coordinator
