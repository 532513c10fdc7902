// What a SoftLayer call asks for: its address, masks, filters and pages.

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

/// Members by name, each with a mask of its own.  Empty: all but relations.
struct Mask {
  std::map<std::string, Mask, std::less<>> members;
};

/// An address, read: "/rest/v3.1/SoftLayer_Virtual_Guest/123/getObject.json?objectMask=id".
struct Target {
  std::string service;  // without "SoftLayer_"; empty: none is named
  std::int64_t id = 0;
  std::string method;  // empty: the verb says it
  Mask mask;
  Json filter;
  std::string limit;
};
Target parse_target(std::string_view address);

/// Whether a mask names a member that is no relation: then it drops all other such members.
bool has_local_property(const Mask& mask, const Names& relations);

/// Members at the top that mask or filter name, so that others need not be there.  Empty: all are
/// seen.
Names referenced_members(const Target& target, const std::string& root, const Names& relations);

/// What the mask leaves of `whole`; relations are dropped unless it names them.  `relations`: which
/// of its members are.
Json apply_mask(Json value, const Mask& mask, const Names& relations);

/// Keeps what the filter lets pass, and sorts where it says so.  One that is no JSON, or has
/// another root, lets everything pass.
std::vector<Json> apply_filter(std::vector<Json> all, const Json& filter, const std::string& root);

}  // namespace skep::fakes::query
