// The edits of skep.yaml, and of the files that it names, that have not been applied yet.
//
// Only `skep up` exists to apply them. Any other command that could do so shows them first.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Appends a line to `view.plan` for each setting, account and input file that differs from what
/// the cluster has. `context` is that of the current skep.yaml. Fails if an input cannot be read.
Result<void> add_edits_to_plan(const ClusterContext& context, View& view);

/// Returns a paragraph that lists the edits, or "" if there are none. `view` is a recent status.
std::string edits_text(const Invocation& invocation, const ClusterContext& context, View view);

/// The warning of a command that has found edits, and goes on without them.
inline constexpr const char* kEditsNotAppliedWarning =
    "Warning: continuing with the applied settings. Run `skep up` to apply the edits.\n";

}  // namespace skep::coordinator
