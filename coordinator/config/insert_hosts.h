// Puts the host list (host_list.h) into the tree of skep.yaml, as if the operator had written it
// there. The readers of `nodes`, `host_keys` and `auto_replace.spares` then apply their usual
// rules.

#pragma once

#include <string>
#include <vector>

#include "coordinator/config/hosts_from.h"
#include "coordinator/config/section.h"
#include "coordinator/config/tree.h"

namespace skep::coordinator::config {

/// Adds `list`, which may be empty, to `file`. Reports a key that both have. Pointers to the values
/// in `file` become invalid.
void insert_hosts(Diagnostics& errors, const HostsFrom& source, const std::string& list,
                  Tree& file);

/// Makes the diagnostics about the inserted values name the source, and the node instead of its
/// index. `nodes` is the value of that key, or null.
void name_host_source(const HostsFrom& source, const Tree* nodes,
                      std::vector<Diagnostic>& diagnostics);

}  // namespace skep::coordinator::config
