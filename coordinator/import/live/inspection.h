// Checks a source before anything is changed. Each function fails like incompatible().

#pragma once

#include <string>

#include "coordinator/import/live/definitions.h"
#include "coordinator/import/live/destination.h"
#include "coordinator/import/live/record.h"

namespace skep::coordinator::live_import {

struct BothSides {
  ServerFacts source;
  ServerFacts cluster;
};

/// Reads the facts, provided that the source's version and the account's privileges allow it.
Result<BothSides> read_both_sides(const Destination& destination, const Source& source);

/// Returns what keeps the cluster from following the source.
Result<Obstacles> check_can_follow(const Destination& destination, const BothSides& sides,
                                   const Record& record);

/// Converts the catalog. A definition that is refused joins `obstacles`, and so does one of MySQL
/// that fails on a scratch server. Fails if there is any obstacle.
Result<Definitions> check_definitions(const ClusterContext& context, const Destination& destination,
                                      const Source& source, const Catalog& catalog, bool is_mysql,
                                      Obstacles obstacles = {});

}  // namespace skep::coordinator::live_import
