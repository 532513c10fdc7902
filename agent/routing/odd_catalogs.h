// Finds the members whose accounts or schemas differ from a majority's, without a coordinator.

#pragma once

#include <map>
#include <set>
#include <vector>

#include "agent/routing/records.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::routing {

/// Returns the data members whose row of skep.catalog contradicts that of a majority of them.
///
/// The nodes scan their members at different times, so for some seconds after DDL, the result can
/// name a member that is only the first or last to be scanned. It must therefore only rank members.
/// While there is no majority, the members that are `known` to differ stay so.
std::set<NodeId> find_odd_catalogs(const std::vector<protocol::Peer>& peers,
                                   const std::map<NodeId, CatalogRecord>& catalogs,
                                   const std::set<NodeId>& known);

}  // namespace skep::agent::routing
