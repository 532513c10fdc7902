#include "coordinator/providers/softlayer/placement.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "common/log.h"
#include "common/reasons/providers.h"
#include "coordinator/model/errors.h"
#include "coordinator/providers/softlayer/config.h"
#include "coordinator/providers/softlayer/request.h"

namespace skep::coordinator::softlayer {
namespace {

/// The operator may have chosen a group or a dedicated host with softlayer.extra.
bool is_placed_by_operator(const SoftLayerConfig& settings) {
  return std::ranges::any_of(settings.extra, [](const auto& property) {
    return property.first.starts_with("placementGroup") || property.first.starts_with("dedicated");
  });
}

}  // namespace

Result<std::int64_t> Placement::choose_group(const NodeConfig& node, bool has_guests) {
  const SoftLayerConfig& settings = softlayer_config(config_);
  if (settings.placement == PlacementPolicy::Off || is_placed_by_operator(settings)) return 0;
  const bool required = settings.placement == PlacementPolicy::Required;

  const std::lock_guard guard(mutex_);
  auto group = find_or_create_group(node, has_guests && !required);
  if (group) return chosen_[node.name] = *group;
  if (group.error().code != Code::Refused) return group;
  if (required) return with_fix(group.error(), {"Or set softlayer.placement_group to `auto`."});
  log::warn("no_placement_group", {{"node", node.name.value}, {"error", group.error().message}});
  return 0;
}

Result<Json> Placement::call(const Request& request) {
  ApiResponse response = api_.call(request);
  if (!response.ok()) return to_error(response, request.action);
  return std::move(response.value);
}

Result<std::int64_t> Placement::find_or_create_group(const NodeConfig& node, bool has_guests) {
  const std::string prefix = "skep " + config_.cluster + " ";
  ASSIGN_OR_RETURN(const Json listed, call(list_placement_groups()));
  std::vector<Json> groups;
  for (const Json& group : json_array(listed)) {
    if (json_string(group, "name").starts_with(prefix)) groups.push_back(group);
  }
  if (groups.empty() && has_guests) return 0;

  ASSIGN_OR_RETURN(const Router router, choose_router(node, groups));
  for (int number = 1;; ++number) {
    const std::string name = prefix + router.hostname + " " + std::to_string(number);
    const auto group = std::ranges::find_if(
        groups, [&](const Json& entry) { return json_string(entry, "name") == name; });
    if (group == groups.end()) return create_group(name, router);
    if (has_space(*group, node.name)) return json_int(*group, "id");
  }
}

/// A private VLAN determines the router. Otherwise the guests of a datacenter stay behind one.
Result<Placement::Router> Placement::choose_router(const NodeConfig& node,
                                                   const std::vector<Json>& groups) {
  const GuestShape& shape = guest_shape(node);
  std::string required;
  if (shape.private_vlan != 0) {
    ASSIGN_OR_RETURN(const Json vlans, call(list_vlans(std::span(&shape.private_vlan, 1))));
    for (const Json& vlan : json_array(vlans)) {
      if (std::cmp_equal(json_int(vlan, "id"), shape.private_vlan))
        required = json_string(vlan, "primaryRouter.hostname");
    }
  }
  ASSIGN_OR_RETURN(const Json routers, call(list_placement_routers()));
  Router chosen;
  for (const Json& entry : json_array(routers)) {
    const Router router{json_int(entry, "id"), json_string(entry, "hostname")};
    if (json_string(entry, "topLevelLocation.name") != shape.datacenter) continue;
    if (shape.private_vlan != 0 && router.hostname != required) continue;
    const bool in_use = std::ranges::any_of(
        groups, [&](const Json& group) { return json_int(group, "backendRouterId") == router.id; });
    if (chosen.id == 0 || in_use) chosen = router;
  }
  if (chosen.id != 0) return chosen;
  return refusal(Reason::ProviderRejectedRequest, "SoftLayer offers no placement group for " +
                                                      node.name.value + " in " + shape.datacenter);
}

Result<std::int64_t> Placement::create_group(const std::string& name, const Router& router) {
  ASSIGN_OR_RETURN(const Json rules, call(list_placement_rules()));
  for (const Json& rule : json_array(rules)) {
    if (json_string(rule, "keyName") != "SPREAD") continue;
    ASSIGN_OR_RETURN(const Json group,
                     call(create_placement_group(name, router.id, json_int(rule, "id"))));
    return json_int(group, "id");
  }
  return refusal(Reason::ProviderRejectedRequest, "SoftLayer has no placement rule SPREAD");
}

bool Placement::has_space(const Json& group, const NodeId& node) const {
  std::multiset<std::string> guests;
  for (const Json& guest : json_array(group, "guests"))
    guests.insert(json_string(guest, "hostname"));
  for (const auto& [other, id] : chosen_) {
    if (id == json_int(group, "id") && other != node && !guests.contains(other.value))
      guests.insert(other.value);
  }
  return guests.size() < kMaxGuestsPerGroup;
}

}  // namespace skep::coordinator::softlayer
