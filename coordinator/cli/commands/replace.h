// Replace: another machine in the place of a node's own, as `replace` begins it and any `up` goes
// on with it.
//
// The intent `replace` (detail: the machine that ends) is on record from a person's word until that
// machine is gone and the ledger has forgotten it; only then another is ordered.  The fact
// fact::kReplaced stands until the other one serves: so long `replace` goes on without a
// question.

#pragma once

#include <optional>

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// The machines of every replacement on record end, where the others still go on without them;
/// where not, it is called off.  The exit status where it ends here, told.
std::optional<int> resume_replacements(const Invocation& invocation, const UpOptions& options,
                                const ClusterContext& context);

/// Of nodes that serve: whoever says `replace` now means the new machine.
void finish_replacements(const ClusterContext& context, const View& view);

}  // namespace skep::coordinator
