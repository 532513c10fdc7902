// Compares the members' accounts and schemas, and reports tables that are unsafe with Galera.
//
// Members apply a statement at different times. Two digests therefore count as different only if
// both were valid at the same seqno (agent/catalog/README.md).

#pragma once

#include <set>
#include <utility>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

class CatalogChecker {
 public:
  /// Adds AccountsDiffer and SchemasDiffer for each member that differs from the most credible one,
  /// except for those in `exempt`. Adds TablesNotReplicated and TablesWithoutPrimaryKey for the
  /// cluster, which is also the node of `conditions` afterwards.
  void evaluate(const PolicyInput& input, const std::set<NodeId>& exempt, Conditions& conditions);

 private:
  /// A known difference lasts until the digests are equal, even while DDL prevents a comparison.
  std::set<std::pair<NodeId, ReasonCode>> differing_;
};

}  // namespace skep::coordinator
