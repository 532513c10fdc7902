#include "tests/fakes/softlayer/fake_softlayer.h"

#include <algorithm>

#include "common/base64.h"
#include "tests/fakes/softlayer/fake_softlayer_catalog.h"
#include "tests/fakes/softlayer/fake_softlayer_guest.h"

namespace skep::fakes {
namespace {

using Json = FakeSoftLayer::Json;

ApiReply not_found(std::int64_t id) {
  return error_reply(404, "Unable to find object with id of '" + std::to_string(id) + "'.",
                     "SoftLayer_Exception_ObjectNotFound");
}

}  // namespace

struct FakeSoftLayer::Call : query::Target {
  Json arguments = Json::array();
  ApiFault fault = ApiFault::None;

  const Json& argument(std::size_t n) const {
    static const Json kNone;
    return n < arguments.size() ? arguments[n] : kNone;
  }
  std::string text(std::size_t n) const {
    return argument(n).is_string() ? argument(n).get<std::string>() : "";
  }
};

const char* to_string(ApiFault fault) {
  switch (fault) {
    case ApiFault::None:
      return "none";
    case ApiFault::Unreachable:
      return "unreachable";
    case ApiFault::LostBefore:
      return "lost-before";
    case ApiFault::LostAfter:
      return "lost-after";
    case ApiFault::ErrorBefore:
      return "error-before";
    case ApiFault::ErrorAfter:
      return "error-after";
    case ApiFault::EmptyBefore:
      return "empty-before";
    case ApiFault::EmptyAfter:
      return "empty-after";
    case ApiFault::InternalBefore:
      return "internal-before";
    case ApiFault::InternalAfter:
      return "internal-after";
    case ApiFault::Html:
      return "html";
    case ApiFault::RateLimited:
      return "rate-limited";
    case ApiFault::FilterIgnored:
      return "filter-ignored";
    case ApiFault::PageRepeats:
      return "page-repeats";
    case ApiFault::NoUserData:
      return "no-user-data";
    case ApiFault::TokenExpired:
      return "token-expired";
  }
  return "";
}

FakeSoftLayer::FakeSoftLayer(std::string user, std::string key)
    : user_(std::move(user)), key_(std::move(key)) {}

void FakeSoftLayer::count_call(Tick now) {
  ++calls_;
  std::erase_if(last_second_, [&](Tick at) { return now - at >= Duration{1000}; });
  last_second_.push_back(now);
}

/// Polling repeats the same URL, so caching saves most of the parsing.
const query::Target& FakeSoftLayer::cached_target(const std::string& address) {
  constexpr std::size_t kMaxCached = 100;
  if (targets_.size() > kMaxCached) targets_.clear();
  const auto [known, fresh] = targets_.try_emplace(address);
  if (fresh) known->second = query::parse_target(address);
  return known->second;
}

ApiReply FakeSoftLayer::handle(const ApiRequest& request, Tick now) {
  const ApiFault fault = inject_fault ? inject_fault(request) : ApiFault::None;
  if (fault == ApiFault::Unreachable) return {.unreachable = true};
  if (fault == ApiFault::LostBefore) return {.lost = true};
  count_call(now);
  if (fault == ApiFault::Html) return {.status = 502, .body = "<html>Bad Gateway</html>"};
  if (fault == ApiFault::ErrorBefore) return json_reply(Json{{"error", "Internal Error"}}, 500);
  if (fault == ApiFault::EmptyBefore) return {.status = 200};
  if (fault == ApiFault::InternalBefore) return error_reply(200, "Internal Error", kPublic);
  const bool too_many = max_calls_per_second > 0 && last_second_.size() > max_calls_per_second;
  if (fault == ApiFault::RateLimited || too_many) {
    return error_reply(500, "Rate limit of 50 requests for every 1 second(s) exceeded.",
                       "SoftLayer_Exception_WebService_RateLimitExceeded");
  }
  if (fault == ApiFault::TokenExpired) {
    return error_reply(500, "Access token has expired.",
                       "SoftLayer_Exception_Account_Authentication_AccessTokenValidation");
  }
  const bool authorized = request.authorization == "Basic " + encode_base64(user_ + ":" + key_) ||
                          (!bearer.empty() && request.authorization == "Bearer " + bearer);
  if (!authorized) return error_reply(401, "Invalid API token.", kPublic);

  Call call{cached_target(request.target)};
  call.fault = fault;
  if (fault == ApiFault::FilterIgnored) call.filter = Json();
  if (call.service.empty()) return error_reply(404, "Service does not exist", kPublic);
  if (call.method.empty()) {
    call.method = request.method == "POST"     ? "createObject"
                  : request.method == "PUT"    ? "editObject"
                  : request.method == "DELETE" ? "deleteObject"
                                               : "getObject";
  }
  const Json body = Json::parse(request.body, nullptr, false);
  if (body.is_object() && body.contains("parameters")) call.arguments = body["parameters"];
  if (forbidden.contains(call.method)) {
    return error_reply(500, "You do not have permission to " + call.method + ".",
                       "SoftLayer_Exception_User_Customer_InvalidUserPermission");
  }
  ApiReply reply = dispatch(call, now);
  if (fault == ApiFault::LostAfter) reply.lost = true;
  if (fault == ApiFault::ErrorAfter) return json_reply(Json{{"error", "Internal Error"}}, 500);
  if (fault == ApiFault::EmptyAfter) return {.status = 200};
  if (fault == ApiFault::InternalAfter) return error_reply(200, "Internal Error", kPublic);
  return reply;
}

ApiReply FakeSoftLayer::dispatch(const Call& call, Tick now) {
  if (call.service == "Account") return handle_account(call, now);
  if (call.service == "Security_Ssh_Key") return handle_keys(call);
  if (call.service == "Virtual_Guest") return handle_guests(call, now);
  if (call.service == "Product_Order") return handle_orders(call, now);
  if (call.service.starts_with("Virtual_PlacementGroup")) return handle_placement(call);
  if (call.service == "Tag") return handle_tags(call);
  if (call.service == "Network_Pod") return json_reply(Json::array());
  return error_reply(404, "Service does not exist", kPublic);
}

ApiReply FakeSoftLayer::list(const Call& call, const std::string& root,
                             std::vector<Json> all) const {
  all = query::apply_filter(std::move(all), call.filter, root);
  const std::size_t total = all.size();
  std::size_t offset = 0;
  std::size_t limit = total;
  if (!call.limit.empty()) {
    const auto comma = call.limit.find(',');
    if (comma != std::string::npos) offset = std::stoull(call.limit.substr(0, comma));
    limit = std::stoull(comma == std::string::npos ? call.limit : call.limit.substr(comma + 1));
  }
  Json page = Json::array();
  const std::size_t end = std::min(total, offset + limit);
  // The entry to overwrite with its predecessor: the page's first, or its last on the first page.
  const std::size_t repeated = offset > 0 ? offset : end - 1;
  if (call.fault == ApiFault::PageRepeats && repeated > 0 && repeated < end) {
    all[repeated] = all[repeated - 1];
  }
  for (std::size_t i = offset; i < end; ++i) {
    page.push_back(query::apply_mask(std::move(all[i]), call.mask, guest_relations()));
  }
  ApiReply reply = json_reply(page);
  reply.headers["SoftLayer-Total-Items"] = std::to_string(total);
  return reply;
}

ApiReply FakeSoftLayer::handle_account(const Call& call, Tick now) {
  std::vector<Json> all;
  if (call.method.starts_with("get") && call.method.ends_with("VirtualGuests")) {
    const query::Names requested =
        query::referenced_members(call, "virtualGuests", guest_relations());
    for (const auto& [id, guest] : guests_) {
      if (!is_listed(guest, now)) continue;
      const bool hourly = guest.order.value("hourlyBillingFlag", true);
      if (call.method == "getHourlyVirtualGuests" && !hourly) continue;
      if (call.method == "getMonthlyVirtualGuests" && hourly) continue;
      all.push_back(guest_json(guest, now, requested));
      if (call.fault == ApiFault::NoUserData) all.back().erase("userData");
    }
    return list(call, "virtualGuests", std::move(all));
  }
  if (call.method == "getSshKeys") {
    for (const auto& [id, key] : keys_) {
      all.push_back({{"id", id},
                     {"label", key.label},
                     {"key", key.text},
                     {"fingerprint", key.fingerprint},
                     {"notes", key.notes},
                     {"createDate", "2026-11-25T08:00:00-06:00"},
                     {"modifyDate", nullptr}});
    }
    return list(call, "sshKeys", std::move(all));
  }
  if (call.method == "getPlacementGroups") {
    for (const auto& [id, group] : groups_) {
      all.push_back({{"id", id},
                     {"name", group.name},
                     {"backendRouterId", group.router},
                     {"guests", guests_in_group(id)}});
    }
    return list(call, "placementGroups", std::move(all));
  }
  if (call.method == "getNetworkVlans") {
    return list(call, "networkVlans", vlans());
  }
  if (call.method == "getOrders" || call.method == "getVirtualDedicatedRackOrders")
    return list(call, "orders", {});
  if (call.method == "getObject") return json_reply(Json{{"id", 1}, {"companyName", "Example"}});
  return error_reply(
      404, "Function (\"" + call.method + "\") is not a valid method for this service.", kPublic);
}

ApiReply FakeSoftLayer::create_key(const Json& given) {
  FakeKey key{.id = next_, .label = given.value("label", "")};
  key.text = given.value("key", "");
  if (given.contains("notes") && given["notes"].is_string()) key.notes = given["notes"];
  if (!key.text.starts_with("ssh-")) {
    return error_reply(
        500,
        "Unable to generate a fingerprint. Please ensure the key provided is a valid public key.",
        kPublic);
  }
  // FNV-1a formatted like MD5. Tests that need real fingerprints set `fingerprint`.
  std::uint64_t hash = 1469598103934665603U;
  const std::string material = key.text.substr(0, key.text.find(' ', 9));
  for (const char c : material) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211U;
  for (int i = 0; i < 16; ++i) {
    constexpr std::string_view kHex = "0123456789abcdef";
    if (i > 0) key.fingerprint += ':';
    const std::uint64_t byte = hash >> (4 * (i % 15)) & 255U;
    key.fingerprint += kHex[byte >> 4U];
    key.fingerprint += kHex[byte & 15U];
  }
  if (fingerprint) key.fingerprint = fingerprint(key.text);
  for (const auto& [id, other] : keys_) {
    if (other.fingerprint == key.fingerprint)
      return error_reply(500, "SSH key already exists.", kPublic);
  }
  ++next_;
  keys_[key.id] = key;
  return json_reply(Json{{"id", key.id},
                         {"label", key.label},
                         {"key", key.text},
                         {"fingerprint", key.fingerprint},
                         {"notes", key.notes},
                         {"createDate", "2026-11-25T08:00:00-06:00"},
                         {"modifyDate", nullptr}});
}

ApiReply FakeSoftLayer::handle_keys(const Call& call) {
  if (call.method == "createObject") return create_key(call.argument(0));
  const auto key = keys_.find(call.id);
  if (key == keys_.end()) return not_found(call.id);
  if (call.method == "deleteObject") {
    keys_.erase(key);
    return json_reply(true);
  }
  if (call.method == "editObject") {
    key->second.label = call.argument(0).value("label", key->second.label);
    key->second.notes = call.argument(0).value("notes", key->second.notes);
    return json_reply(true);
  }
  if (call.method == "getObject") {
    return json_reply(Json{{"id", call.id},
                           {"label", key->second.label},
                           {"key", key->second.text},
                           {"fingerprint", key->second.fingerprint},
                           {"notes", key->second.notes}});
  }
  return error_reply(
      404, "Function (\"" + call.method + "\") is not a valid method for this service.", kPublic);
}

ApiReply FakeSoftLayer::handle_placement(const Call& call) {
  if (call.service.ends_with("_Rule"))
    return json_reply(Json::array({{{"id", 1}, {"keyName", "SPREAD"}, {"name", "SPREAD"}}}));
  if (call.method == "getAvailableRouters") return json_reply(backend_routers());
  if (call.method != "createObject") {
    return error_reply(
        404, "Function (\"" + call.method + "\") is not a valid method for this service.", kPublic);
  }
  const FakePlacementGroup group{call.argument(0).value("name", ""),
                                 number(call.argument(0).value("backendRouterId", Json()))};
  for (const auto& [id, other] : groups_) {
    if (other.name == group.name) return error_reply(500, "The name is already in use.", kPublic);
  }
  // Counted apart from the guests, whose IDs many tests know.
  const auto id = static_cast<std::int64_t>(groups_.size()) + 1;
  groups_[id] = group;
  return json_reply(Json{{"id", id}, {"name", group.name}});
}

Json FakeSoftLayer::guests_in_group(std::int64_t id) const {
  Json members = Json::array();
  for (const auto& [guest_id, guest] : guests_) {
    if (!guest.cancelled && number(guest.order.value("placementGroupId", Json())) == id)
      members.push_back({{"id", guest_id}, {"hostname", guest.hostname()}});
  }
  return members;
}

std::optional<ApiReply> FakeSoftLayer::check_order(const Json& order) const {
  if (const int group = number(order.value("placementGroupId", Json())); group != 0) {
    if (!groups_.contains(group) || guests_in_group(group).size() >= 5)
      return error_reply(500, "Invalid value provided for 'placementGroupId'.", kPublic);
  }
  for (const Json& key : order.value("sshKeys", Json::array())) {
    const Json id = key.value("id", Json());
    if (keys_.contains(number(id))) continue;
    return error_reply(
        500, "Invalid value provided for 'sshKeys.id'. '" + id.dump() + "' was given.", kPublic);
  }
  return validate_order(order);
}

ApiReply FakeSoftLayer::create(const Json& order, Tick now) {
  if (auto rejection = check_order(order)) return *rejection;
  const std::int64_t id =
      add_guest(order.value("hostname", ""), order.value("domain", ""), "", now);
  ++orders_;
  FakeGuest& guest = guests_.at(id);
  guest.order = expand_flavor(order);
  if (order.contains("userData") && !order["userData"].empty())
    guest.user_data = order["userData"][0].value("value", "");
  if (choose_behavior) guest.behavior = choose_behavior(guest.hostname());
  if (on_created) on_created(guest);
  return json_reply(query::apply_mask(guest_json(guest, now, {}), {}, guest_relations()), 201);
}

std::int64_t FakeSoftLayer::add_guest(const std::string& hostname, const std::string& domain,
                                      const std::string& user_data, Tick now) {
  const std::int64_t id = next_++;
  FakeGuest guest{
      .id = id,
      .order = {{"hostname", hostname}, {"domain", domain}, {"datacenter", {{"name", "tor01"}}}},
      .at = now,
      .user_data = user_data};
  const std::string last = std::to_string(id % 250 + 2);
  guest.public_address = "169.50.1." + last;
  guest.private_address = "10.114." + std::to_string(id / 250 % 250) + "." + last;
  guests_[id] = std::move(guest);
  return id;
}

ApiReply FakeSoftLayer::handle_guests(const Call& call, Tick now) {
  if (call.method == "getCreateObjectOptions") return json_reply(options());
  if (call.method == "generateOrderTemplate") {
    if (auto rejection = check_order(call.argument(0))) return *rejection;
    return json_reply(priced_container(call.argument(0)));
  }
  if (call.method == "createObject") return create(call.argument(0), now);
  if (call.method == "createObjects") {
    Json all = Json::array();
    for (const Json& item : call.argument(0)) {
      if (auto rejection = check_order(item)) return *rejection;
    }
    for (const Json& item : call.argument(0)) all.push_back(Json::parse(create(item, now).body));
    return json_reply(all);
  }
  FakeGuest* guest = find(call.id);
  if (guest == nullptr || is_gone(*guest, now)) return not_found(call.id);
  return handle_guest(call, *guest, now);
}

/// Replaces all tags with the comma-separated list in `text`, converted to lower case.
void FakeSoftLayer::set_tags(FakeGuest& guest, std::string text) {
  guest.tags.clear();
  while (!text.empty()) {
    std::string tag = text.substr(0, text.find(','));
    text.erase(0, std::min(text.size(), tag.size() + 1));
    while (tag.starts_with(' ')) tag.erase(0, 1);
    std::ranges::transform(tag, tag.begin(), [](char c) {
      return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    });
    if (!tag.empty()) guest.tags.push_back(tag);
  }
}

ApiReply FakeSoftLayer::handle_tags(const Call& call) {
  if (call.method == "getUnattachedTagsForCurrentUser") return list(call, "tags", {});
  if (call.method == "getAttachedTagsForCurrentUser") {
    std::map<std::string, int> counts;
    for (const auto& [id, guest] : guests_) {
      for (const std::string& tag : guest.tags) ++counts[tag];
    }
    std::vector<Json> all;
    for (const auto& [name, count] : counts) {
      all.push_back({{"id", all.size() + 1}, {"name", name}, {"referenceCount", count}});
    }
    return list(call, "tags", std::move(all));
  }
  if (call.method != "setTags") {
    return error_reply(
        404, "Function (\"" + call.method + "\") is not a valid method for this service.", kPublic);
  }
  const Json& id = call.argument(2);
  FakeGuest* guest = find(id.is_number() ? id.get<std::int64_t>() : number(id));
  if (guest == nullptr) return not_found(0);
  set_tags(*guest, call.text(0));
  return json_reply(true);
}

ApiReply FakeSoftLayer::handle_guest(const Call& call, FakeGuest& guest, Tick now) {
  const std::string& method = call.method;
  const auto busy = [&](const char* with, std::int64_t seconds) {
    guest.busy_until = now + Duration(seconds * 1000);
    guest.busy_with = with;
    return json_reply(true);
  };
  if (method == "getObject") {
    Json all = guest_json(guest, now, query::referenced_members(call, "", guest_relations()));
    if (call.fault == ApiFault::NoUserData) all.erase("userData");
    return json_reply(query::apply_mask(std::move(all), call.mask, guest_relations()));
  }
  if (method == "deleteObject") {
    if (guest.cancelled) {
      return error_reply(500, "Cannot find the billing item for this virtual server.", kPublic);
    }
    if (is_busy(guest, now)) {
      return error_reply(500, "A current transaction is preventing this action.", kPublic);
    }
    guest.cancelled = now;
    if (on_cancelled) on_cancelled(guest);
    return json_reply(true);
  }
  if (method == "setTags") {
    set_tags(guest, call.text(0));
    return json_reply(true);
  }
  if (method == "editObject") {
    const Json& edit = call.argument(0);
    if (edit.contains("notes") && edit["notes"].is_string()) guest.note = edit["notes"];
    for (const char* name : {"hostname", "domain"}) {
      if (edit.contains(name) && edit[name].is_string()) guest.order[name] = edit[name];
    }
    return json_reply(true);
  }
  if (method == "getUserData") return json_reply(Json::array({{{"value", guest.user_data}}}));
  if (method == "setUserMetadata") {
    guest.user_data = call.argument(0).is_array() && !call.argument(0).empty()
                          ? call.argument(0)[0].get<std::string>()
                          : "";
    return json_reply(true);
  }
  if (method == "setPublicNetworkInterfaceSpeed" || method == "setPrivateNetworkInterfaceSpeed") {
    guest.order["networkComponents"] = Json::array({{{"maxSpeed", call.argument(0)}}});
    return json_reply(true);
  }
  if (method == "powerOff" || method == "powerOffSoft" || method == "pause") guest.on = false;
  if (method == "powerOn" || method == "resume") guest.on = true;
  if (method.starts_with("power") && on_power_changed) on_power_changed(guest);
  if (method.starts_with("power") || method == "pause" || method == "resume")
    return json_reply(true);
  if (method.starts_with("reboot")) return busy("REBOOT", 20);
  if (method == "reloadOperatingSystem") {
    busy("CLOUD_RELOAD", 40);
    return json_reply("1");
  }
  if (method == "configureMetadataDisk") return busy("CLOUD_CONFIGURE_METADATA_DISK", 20);
  if (method == "getBlockDevices") {
    Json devices = Json::array();
    for (const Json& item : guest.order.value("blockDevices", Json::array())) {
      devices.push_back({{"device", item["device"]},
                         {"mountType", "Disk"},
                         {"diskImage",
                          {{"capacity", number(item["diskImage"]["capacity"])},
                           {"units", "GB"},
                           {"description", guest.hostname() + " - disk"}}}});
    }
    return json_reply(devices);
  }
  if (method == "getBandwidthAllotmentDetail") return json_reply(nullptr);
  if (method == "getBillingCycleBandwidthUsage" || method == "getReverseDomainRecords")
    return json_reply(Json::array());
  return error_reply(404, "Function (\"" + method + "\") is not a valid method for this service.",
                     kPublic);
}

ApiReply FakeSoftLayer::handle_orders(const Call& call, Tick now) {
  Json container = call.argument(0);
  if (!container.is_object() || container.value("complexType", "").empty()) {
    return error_reply(500, "Invalid order container.",
                       "SoftLayer_Exception_Order_InvalidContainer");
  }
  if (call.method == "verifyOrder") {
    container["currencyShortName"] = "USD";
    container["postTaxSetup"] = "0";
    return json_reply(container);
  }
  if (call.method != "placeOrder") {
    return error_reply(
        404, "Function (\"" + call.method + "\") is not a valid method for this service.", kPublic);
  }
  Json order = container.value("skepOrder", Json::object());
  const Json host = container["virtualGuests"][0];
  for (const auto& [name, value] : host.items()) order[name] = value;
  if (host.contains("userData")) order["userData"] = host["userData"];
  for (const Json& keys : container.value("sshKeys", Json::array())) {
    for (const Json& id : keys.value("sshKeyIds", Json::array()))
      order["sshKeys"].push_back(Json{{"id", id}});
  }
  const ApiReply created = create(order, now);
  if (created.status != 201) return created;
  const Json guest = Json::parse(created.body);
  container["virtualGuests"] = Json::array({guest});
  return json_reply({{"orderId", guest["id"].get<std::int64_t>() + 500'000},
                     {"orderDate", "2026-11-25T08:00:00-06:00"},
                     {"orderDetails", container},
                     {"placedOrder",
                      {{"id", guest["id"].get<std::int64_t>() + 500'000},
                       {"status", "APPROVED"},
                       {"items", Json::array()}}}});
}

std::vector<FakeSoftLayer::FakeGuest> FakeSoftLayer::billed(Tick now) const {
  std::vector<FakeGuest> all;
  for (const auto& [id, guest] : guests_) {
    if (!guest.cancelled && !is_gone(guest, now)) all.push_back(guest);
  }
  return all;
}

FakeSoftLayer::FakeGuest* FakeSoftLayer::find(std::int64_t id) {
  const auto found = guests_.find(id);
  return found == guests_.end() ? nullptr : &found->second;
}

}  // namespace skep::fakes
