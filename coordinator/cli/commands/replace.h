// Replace: another machine in the place of a node's own, as `replace` begins it and any `up` goes
// on with it.
//
// The intent `replace` (detail: the machine that ends) is on record from a person's word until that
// machine is gone and the ledger has forgotten it; only then another is ordered.  The fact
// `node/NAME/replaced` stands until the other one serves: so long `replace` goes on without a
// question.

#pragma once

#include <optional>

#include "coordinator/cli/commands/call.h"
#include "coordinator/cli/commands/place.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// The machines of every replacement on record end, where the others still go on without them;
/// where not, it is called off.  The exit status where it ends here, told.
std::optional<int> end_replaced(const Call& call, const Place& place);

/// Of nodes that serve: whoever says `replace` now means the new machine.
void close_replaced(const Place& place, const View& view);

}  // namespace skep::coordinator
