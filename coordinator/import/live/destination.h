// Describes the cluster for an import.

#pragma once

#include <set>
#include <string>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/import/live/compatibility.h"
#include "coordinator/import/live/member.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator::live_import {

/// The cluster that receives the import.
struct Destination {
  Members members{};
  Machine writer{};
  std::string state_uuid{};
  protocol::ServerSettings server{};
  protocol::SiteNumber site = 0;
  std::set<std::string> declared_users{};
  FreeSpace free_space{};
};

/// Asks the provider for the machines. `context` must outlive the result.
Result<Destination> find_destination(const ClusterContext& context, const View& view);

}  // namespace skep::coordinator::live_import
