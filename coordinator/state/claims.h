// Lists what a node says about the whole cluster. Every such value that `skep state adopt` takes
// from one snapshot must be listed here, so that it is compared with the others.

#pragma once

#include <map>
#include <string>

#include "coordinator/state/node_snapshot.h"

namespace skep::coordinator {

/// Maps a subject, such as "swarm ID", to a printable value. A secret appears as its digest.
using Claims = std::map<std::string, std::string>;

/// `snapshot` must have a spec. Subjects that a node of its role is not told are left out.
Claims list_claims(const NodeSnapshot& snapshot);

}  // namespace skep::coordinator
