#include "coordinator/providers/softlayer/request.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {
namespace {

constexpr const char* kGet = "GET";
constexpr const char* kPost = "POST";

std::string guest_path(GuestId id, std::string_view method) {
  return "SoftLayer_Virtual_Guest/" + std::to_string(id) + "/" + std::string(method) + ".json";
}

/// Returns the request body for an API method that takes one argument.
std::string parameters(Json argument) {
  return dump_json({{"parameters", Json::array({std::move(argument)})}});
}

Json operation(Json value) {
  return {{"operation", std::move(value)}};
}

Json one_of(Json values) {
  const Json data = {{"name", "data"}, {"value", std::move(values)}};
  return {{"operation", "in"}, {"options", Json::array({data})}};
}

Json ascending() {
  const Json sort = {{"name", "sort"}, {"value", Json::array({"ASC"})}};
  return {{"operation", "orderBy"}, {"options", Json::array({sort})}};
}

Json named(const char* key, Json value) {
  return Json{{key, std::move(value)}};
}

Json disk(const std::string& device, std::uint32_t gb) {
  return {{"device", device}, {"diskImage", named("capacity", gb)}};
}

Json vlan(std::uint64_t id) {
  return named("networkVlan", named("id", id));
}

/// Sets a nested property, given a dotted path such as "a.b".
void set_path(Json& out, std::string_view path, const Json& value) {
  const auto dot = path.find('.');
  const std::string key(path.substr(0, dot));
  if (dot == std::string_view::npos) {
    out[key] = value;
    return;
  }
  if (!out[key].is_object()) out[key] = Json::object();
  set_path(out[key], path.substr(dot + 1), value);
}

Request make_request(std::string action, RequestKind kind, const char* method, std::string path,
                     std::string body = "") {
  return {.action = std::move(action),
          .kind = kind,
          .method = method,
          .path = std::move(path),
          .query = {},
          .body = std::move(body)};
}

}  // namespace

std::string percent_encode(std::string_view text) {
  constexpr std::string_view kUpperHex = "0123456789ABCDEF";
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '.' || c == '_' || c == '~';
  };
  std::string encoded;
  for (const char c : text) {
    if (plain(c)) {
      encoded += c;
      continue;
    }
    const auto byte = static_cast<unsigned char>(c);
    encoded += '%';
    encoded += kUpperHex[byte >> 4U];
    encoded += kUpperHex[byte & 15U];
  }
  return encoded;
}

std::string request_url(const std::string& base, const Request& request) {
  std::string url = base + request.path;
  char separator = '?';
  for (const auto& [key, value] : request.query) {
    url += separator + key + '=' + percent_encode(value);
    separator = '&';
  }
  return url;
}

Request list_guests(const std::string& domain, std::span<const NodeId> hostnames,
                    std::size_t offset) {
  Json guests = {{"domain", operation(domain)}};
  if (!hostnames.empty()) {
    Json names = Json::array();
    for (const NodeId& item : hostnames) names.push_back(item.value);
    guests["hostname"] = one_of(std::move(names));
  }
  guests["id"] = ascending();
  Request request = make_request("list the guests of " + domain, RequestKind::Read, kGet,
                                 "SoftLayer_Account/getVirtualGuests.json");
  request.query = {{"objectMask", std::string(kGuestMask)},
                   {"objectFilter", dump_json(named("virtualGuests", std::move(guests)))},
                   {"resultLimit", std::to_string(offset) + "," + std::to_string(kPageSize)}};
  return request;
}

Request get_guest(GuestId id) {
  Request request = make_request("fetch guest " + std::to_string(id), RequestKind::Read, kGet,
                                 guest_path(id, "getObject"));
  request.query = {{"objectMask", std::string(kGuestMask)}};
  return request;
}

Request list_pending_orders() {
  Json orders = named("status", one_of(Json::array({"PENDING_APPROVAL", "PENDING_AUTO_APPROVAL"})));
  orders["id"] = ascending();
  Request request = make_request("list the pending orders", RequestKind::Read, kGet,
                                 "SoftLayer_Account/getOrders.json");
  request.query = {{"objectMask", "mask[id,status,createDate,items[hostName,domainName]]"},
                   {"objectFilter", dump_json(named("orders", std::move(orders)))},
                   {"resultLimit", "0," + std::to_string(kPageSize)}};
  return request;
}

Request get_options() {
  return make_request("fetch the catalog", RequestKind::Read, kGet,
                      "SoftLayer_Virtual_Guest/getCreateObjectOptions.json");
}

Request list_vlans(std::span<const std::uint64_t> ids) {
  Json values = Json::array();
  for (const std::uint64_t id : ids) values.push_back(id);
  Request request = make_request("list the VLANs", RequestKind::Read, kGet,
                                 "SoftLayer_Account/getNetworkVlans.json");
  request.query = {
      {"objectMask", "mask[id,vlanNumber,primaryRouter[hostname,datacenter[name]]]"},
      {"objectFilter", dump_json(named("networkVlans", named("id", one_of(std::move(values)))))},
      {"resultLimit", "0," + std::to_string(kPageSize)}};
  return request;
}

Request list_keys() {
  Request request = make_request("list the SSH keys", RequestKind::Read, kGet,
                                 "SoftLayer_Account/getSshKeys.json");
  request.query = {{"objectMask", "mask[id,label,fingerprint]"},
                   {"objectFilter", dump_json(named("sshKeys", named("id", ascending())))},
                   {"resultLimit", "0," + std::to_string(kPageSize * kMaxPages)}};
  return request;
}

Request create_key(const std::string& label, const std::string& text) {
  Json key = {{"label", label}, {"key", text}, {"notes", "created by skep"}};
  return make_request("add the SSH key", RequestKind::Change, kPost,
                      "SoftLayer_Security_Ssh_Key/createObject.json", parameters(std::move(key)));
}

Request delete_key(std::int64_t id) {
  return make_request("remove the SSH key", RequestKind::Change, kGet,
                      "SoftLayer_Security_Ssh_Key/" + std::to_string(id) + "/deleteObject.json");
}

Request list_placement_groups() {
  Request request = make_request("list the placement groups", RequestKind::Read, kGet,
                                 "SoftLayer_Account/getPlacementGroups.json");
  request.query = {{"objectMask", "mask[id,name,backendRouterId,guests[hostname]]"},
                   {"resultLimit", "0," + std::to_string(kPageSize * kMaxPages)}};
  return request;
}

Request list_placement_routers() {
  Request request = make_request("list the routers for placement groups", RequestKind::Read, kGet,
                                 "SoftLayer_Virtual_PlacementGroup/getAvailableRouters.json");
  request.query = {{"objectMask", "mask[id,hostname,topLevelLocation[name]]"}};
  return request;
}

Request list_placement_rules() {
  return make_request("list the rules for placement groups", RequestKind::Read, kGet,
                      "SoftLayer_Virtual_PlacementGroup_Rule/getAllObjects.json");
}

Request create_placement_group(const std::string& name, std::int64_t router, std::int64_t rule) {
  Json group = {{"name", name}, {"backendRouterId", router}, {"ruleId", rule}};
  return make_request("create the placement group " + name, RequestKind::Change, kPost,
                      "SoftLayer_Virtual_PlacementGroup/createObject.json",
                      parameters(std::move(group)));
}

GuestOrder make_order(const Config& config, const NodeConfig& node) {
  return {.node = node.name,
          .shape = guest_shape(node),
          .domain = softlayer_config(config).domain,
          .user_data = {},
          .post_install = softlayer_config(config).post_install,
          .keys = {},
          .extra = softlayer_config(config).extra};
}

Json order_template(const GuestOrder& order) {
  const GuestShape& shape = order.shape;
  Json guest = {{"hostname", order.node.value},
                {"domain", order.domain},
                {"datacenter", named("name", shape.datacenter)},
                {"hourlyBillingFlag", shape.hourly},
                {"localDiskFlag", shape.local_disks},
                {"networkComponents", Json::array({named("maxSpeed", shape.nic_mbps)})}};
  // Fail immediately instead of waiting hours for manual approval.
  Json supplement = named("immediateApprovalOnlyFlag", true);
  Json disks = Json::array();
  if (shape.flavor.empty()) {
    guest["startCpus"] = shape.cores;
    guest["maxMemory"] = shape.memory.count / mib(1).count;
    disks.push_back(disk("0", shape.boot_disk_gb));
  } else {
    supplement["flavorKeyName"] = shape.flavor;
  }
  // Device 1 is reserved for swap.
  for (std::size_t i = 0; i < shape.disks_gb.size(); ++i) {
    disks.push_back(disk(std::to_string(i + 2), shape.disks_gb[i]));
  }
  guest["blockDevices"] = std::move(disks);
  if (shape.image.empty()) {
    guest["operatingSystemReferenceCode"] = shape.os;
  } else {
    guest["blockDeviceTemplateGroup"] = named("globalIdentifier", shape.image);
  }
  if (order.placement_group != 0) guest["placementGroupId"] = order.placement_group;
  if (shape.private_only) guest["privateNetworkOnlyFlag"] = true;
  if (shape.public_vlan != 0) guest["primaryNetworkComponent"] = vlan(shape.public_vlan);
  if (shape.private_vlan != 0) {
    guest["primaryBackendNetworkComponent"] = vlan(shape.private_vlan);
  }
  Json keys = Json::array();
  for (const std::int64_t id : order.keys) keys.push_back(named("id", id));
  if (!order.keys.empty()) guest["sshKeys"] = std::move(keys);
  if (!order.user_data.empty()) {
    guest["userData"] = Json::array({named("value", order.user_data)});
  }
  if (!order.post_install.empty()) supplement["postInstallScriptUri"] = order.post_install;
  guest["supplementalCreateObjectOptions"] = std::move(supplement);
  for (const auto& [path, json] : order.extra) {
    if (auto value = parse_json(json)) set_path(guest, path, *value);
  }
  return guest;
}

Request create_guest(const GuestOrder& order) {
  return make_request("order " + order.node.value, RequestKind::Order, kPost,
                      "SoftLayer_Virtual_Guest/createObject.json",
                      parameters(order_template(order)));
}

Request generate_template(const GuestOrder& order) {
  return make_request("prepare the order for " + order.node.value, RequestKind::Read, kPost,
                      "SoftLayer_Virtual_Guest/generateOrderTemplate.json",
                      parameters(order_template(order)));
}

Request verify_order(const Json& container) {
  return make_request("price the order", RequestKind::Read, kPost,
                      "SoftLayer_Product_Order/verifyOrder.json", parameters(container));
}

Request set_tags(GuestId id, std::span<const std::string> tags) {
  std::string all;
  for (const std::string& tag : tags) all += (all.empty() ? "" : ",") + tag;
  return make_request("tag guest " + std::to_string(id), RequestKind::Change, kPost,
                      guest_path(id, "setTags"), parameters(all));
}

Request set_note(GuestId id, const std::string& note) {
  return make_request("set the note of guest " + std::to_string(id), RequestKind::Change, kPost,
                      guest_path(id, "editObject"), parameters(named("notes", note)));
}

Request power_on(GuestId id) {
  return make_request("power on guest " + std::to_string(id), RequestKind::Change, kGet,
                      guest_path(id, "powerOn"));
}

Request power_off(GuestId id) {
  return make_request("power off guest " + std::to_string(id), RequestKind::Change, kGet,
                      guest_path(id, "powerOff"));
}

Request cancel_guest(GuestId id) {
  return make_request("cancel guest " + std::to_string(id), RequestKind::Change, kGet,
                      guest_path(id, "deleteObject"));
}

Request token_for_key(const Secret& key) {
  Request request =
      make_request("get a token", RequestKind::Read, kPost, "",
                   "grant_type=urn%3Aibm%3Aparams%3Aoauth%3Agrant-type%3Aapikey&apikey=" +
                       percent_encode(key.reveal()));
  request.is_token_request = true;
  return request;
}

Request refresh_token(const Secret& refresh) {
  Request request =
      make_request("renew the token", RequestKind::Read, kPost, "",
                   "grant_type=refresh_token&refresh_token=" + percent_encode(refresh.reveal()));
  request.is_token_request = true;
  return request;
}

}  // namespace skep::coordinator::softlayer
