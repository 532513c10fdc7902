// Chooses the placement group of a new guest. SoftLayer runs the guests of one group on different
// hypervisors.
//
// A group belongs to one backend router, and is found by its name: "skep CLUSTER ROUTER NUMBER". It
// costs nothing, and cannot be deleted until its last guest has been reclaimed, so it is left
// behind.

#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/config/config.h"
#include "coordinator/providers/softlayer/api_client.h"

namespace skep::coordinator::softlayer {

/// SoftLayer's limit. Further guests go into another group on the same router.
inline constexpr std::size_t kMaxGuestsPerGroup = 5;

/// Thread-safe. All calls block.
class Placement {
 public:
  /// The referenced objects must outlive this one.
  Placement(const Config& config, ApiClient& api) : config_(config), api_(api) {}

  /// Returns the ID of a group that has space for the node, and creates one if necessary. Returns 0
  /// if softlayer.placement_group says so. A cluster that `has_guests` but no group gets none
  /// either, because a group could put the new guest behind another router than theirs.
  Result<std::int64_t> choose_group(const NodeConfig& node, bool has_guests);

 private:
  struct Router {
    std::int64_t id = 0;
    std::string hostname;
  };
  Result<Json> call(const Request& request);
  Result<std::int64_t> find_or_create_group(const NodeConfig& node, bool has_guests);
  Result<Router> choose_router(const NodeConfig& node, const std::vector<Json>& groups);
  Result<std::int64_t> create_group(const std::string& name, const Router& router);
  bool has_space(const Json& group, const NodeId& node) const;

  const Config& config_;
  ApiClient& api_;
  std::mutex mutex_;
  std::map<NodeId, std::int64_t> chosen_;  // These guests may not be in their groups yet.
};

}  // namespace skep::coordinator::softlayer
