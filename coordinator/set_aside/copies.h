// Finds and changes, over SSH, the copies of old data that nodes have set aside.

#pragma once

#include <string>
#include <vector>

#include "common/units.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator::set_aside {

struct Copy {
  Machine machine;
  std::string name;  // "inconsistent.1-shop.orders"
  std::string path;  // Absolute, on the node.
  Bytes size;
  std::string created_at;  // "2026-01-31T09:30:00Z"
  bool needs_acknowledgement = false;
};

struct Inventory {
  std::vector<Copy> copies;
  std::vector<std::string> unreachable;  // For each node that could not be asked, the error.
};

void inventory_fields(Fields& f, const Inventory& inventory);

/// Lists the copies on `node`, or on all nodes if it is empty. Fails for an unknown node.
Result<Inventory> list_copies(const ClusterContext& context, const std::string& node);

/// Returns the copy with this name or path. Fails with Code::Invalid if the node has none. The data
/// directory counts as a copy named "data" while its member waits for space to set it aside.
Result<Copy> find_copy(const ClusterContext& context, const std::string& node,
                       const std::string& name);

/// Both are durable. They then give the agent a few seconds to report the change.
Result<void> acknowledge_copy(const ClusterContext& context, const Copy& copy);
Result<void> delete_copy(const ClusterContext& context, const Copy& copy);

}  // namespace skep::coordinator::set_aside
