// Parses SoftLayer URLs and applies their object masks and filters.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace skep::fakes::query {

using Json = nlohmann::json;
using Names = std::set<std::string, std::less<>>;

/// The selected properties, each with a nested mask. An empty mask selects all except relations.
struct Mask {
  std::map<std::string, Mask, std::less<>> members;
};

/// A parsed URL, such as "/rest/v3.1/SoftLayer_Virtual_Guest/123/getObject.json?objectMask=id".
struct Target {
  std::string service;  // Without the "SoftLayer_" prefix. Empty if missing.
  std::int64_t id = 0;
  std::string method;  // If empty, the HTTP method implies it.
  Mask mask;
  Json filter;
  std::string limit;
};
Target parse_target(std::string_view address);

/// Returns whether the mask names a non-relational property, which excludes all unnamed ones.
bool has_local_property(const Mask& mask, const Names& relations);

/// Returns the top-level properties that the mask or filter needs. An empty set means all.
Names referenced_members(const Target& target, const std::string& root, const Names& relations);

/// Returns what the mask selects from `value`. `relations` are dropped unless the mask names them.
Json apply_mask(Json value, const Mask& mask, const Names& relations);

/// Filters and sorts `all`. Like the real API, ignores a filter that is malformed or lacks `root`.
std::vector<Json> apply_filter(std::vector<Json> all, const Json& filter, const std::string& root);

}  // namespace skep::fakes::query
