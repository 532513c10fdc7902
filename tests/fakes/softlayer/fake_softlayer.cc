#include "tests/fakes/softlayer/fake_softlayer.h"

#include <algorithm>

#include "common/base64.h"
#include "tests/fakes/softlayer/fake_softlayer_guest.h"
#include "tests/fakes/softlayer/fake_softlayer_sold.h"

namespace skep::fakes {
namespace {

using Json = FakeSoftLayer::Json;

Say not_found(std::int64_t id) {
  return error(404, "Unable to find object with id of '" + std::to_string(id) + "'.",
               "SoftLayer_Exception_ObjectNotFound");
}

}  // namespace

struct FakeSoftLayer::Called : query::Target {
  Json arguments = Json::array();
  Fate fate = Fate::Well;

  const Json& argument(std::size_t n) const {
    static const Json kNone;
    return n < arguments.size() ? arguments[n] : kNone;
  }
  std::string text(std::size_t n) const {
    return argument(n).is_string() ? argument(n).get<std::string>() : "";
  }
};

const char* word_of(Fate fate) {
  switch (fate) {
    case Fate::Well:
      return "well";
    case Fate::Unreached:
      return "unreached";
    case Fate::LostBefore:
      return "lost-before";
    case Fate::LostAfter:
      return "lost-after";
    case Fate::ErrorBefore:
      return "error-before";
    case Fate::ErrorAfter:
      return "error-after";
    case Fate::EmptyBefore:
      return "empty-before";
    case Fate::EmptyAfter:
      return "empty-after";
    case Fate::InternalBefore:
      return "internal-before";
    case Fate::InternalAfter:
      return "internal-after";
    case Fate::Html:
      return "html";
    case Fate::RateLimited:
      return "rate-limited";
    case Fate::FilterIgnored:
      return "filter-ignored";
    case Fate::PageRepeats:
      return "page-repeats";
    case Fate::NoUserData:
      return "no-user-data";
    case Fate::TokenExpired:
      return "token-expired";
  }
  return "";
}

FakeSoftLayer::FakeSoftLayer(std::string user, std::string key)
    : user_(std::move(user)), key_(std::move(key)) {}

void FakeSoftLayer::count(Tick now) {
  ++calls_;
  std::erase_if(last_second_, [&](Tick at) { return now - at >= Duration{1000}; });
  last_second_.push_back(now);
  busiest_ = std::max<std::uint64_t>(busiest_, last_second_.size());
}

/// Who looks asks with the same address again and again.
const query::Target& FakeSoftLayer::target_of(const std::string& address) {
  constexpr std::size_t kKept = 100;
  if (targets_.size() > kKept) targets_.clear();
  const auto [known, fresh] = targets_.try_emplace(address);
  if (fresh) known->second = query::read_target(address);
  return known->second;
}

Say FakeSoftLayer::answer(const Ask& ask, Tick now) {
  const Fate what = fate ? fate(ask) : Fate::Well;
  if (what == Fate::Unreached) return {.unreached = true};
  if (what == Fate::LostBefore) return {.lost = true};
  count(now);
  if (what == Fate::Html) return {.status = 502, .body = "<html>Bad Gateway</html>"};
  if (what == Fate::ErrorBefore) return well(Json{{"error", "Internal Error"}}, 500);
  if (what == Fate::EmptyBefore) return {.status = 200};
  if (what == Fate::InternalBefore) return error(200, "Internal Error", kPublic);
  const bool too_many = most_a_second > 0 && last_second_.size() > most_a_second;
  if (what == Fate::RateLimited || too_many) {
    return error(500, "Rate limit of 50 requests for every 1 second(s) exceeded.",
                 "SoftLayer_Exception_WebService_RateLimitExceeded");
  }
  if (what == Fate::TokenExpired) {
    return error(500, "Access token has expired.",
                 "SoftLayer_Exception_Account_Authentication_AccessTokenValidation");
  }
  const bool known = ask.authorization == "Basic " + encode_base64(user_ + ":" + key_) ||
                     (!bearer.empty() && ask.authorization == "Bearer " + bearer);
  if (!known) return error(401, "Invalid API token.", kPublic);

  Called call{target_of(ask.target)};
  call.fate = what;
  if (what == Fate::FilterIgnored) call.filter = Json();
  if (call.service.empty()) return error(404, "Service does not exist", kPublic);
  if (call.method.empty()) {
    call.method = ask.method == "POST"     ? "createObject"
                  : ask.method == "PUT"    ? "editObject"
                  : ask.method == "DELETE" ? "deleteObject"
                                           : "getObject";
  }
  const Json body = Json::parse(ask.body, nullptr, false);
  if (body.is_object() && body.contains("parameters")) call.arguments = body["parameters"];
  if (forbidden.contains(call.method)) {
    return error(500, "You do not have permission to " + call.method + ".",
                 "SoftLayer_Exception_User_Customer_InvalidUserPermission");
  }
  Say say = dispatch(call, now);
  if (what == Fate::LostAfter) say.lost = true;
  if (what == Fate::ErrorAfter) return well(Json{{"error", "Internal Error"}}, 500);
  if (what == Fate::EmptyAfter) return {.status = 200};
  if (what == Fate::InternalAfter) return error(200, "Internal Error", kPublic);
  return say;
}

Say FakeSoftLayer::dispatch(const Called& call, Tick now) {
  if (call.service == "Account") return of_account(call, now);
  if (call.service == "Security_Ssh_Key") return of_keys(call);
  if (call.service == "Virtual_Guest") return of_guests(call, now);
  if (call.service == "Product_Order") return of_orders(call, now);
  if (call.service == "Tag") return of_tags(call);
  if (call.service == "Network_Pod") return well(Json::array());
  return error(404, "Service does not exist", kPublic);
}

Say FakeSoftLayer::list(const Called& call, const std::string& root, std::vector<Json> all) const {
  all = query::filtered(std::move(all), call.filter, root);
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
  // The entry before its first, or on the only page the one before its last.
  const std::size_t repeated = offset > 0 ? offset : end - 1;
  if (call.fate == Fate::PageRepeats && repeated > 0 && repeated < end) {
    all[repeated] = all[repeated - 1];
  }
  for (std::size_t i = offset; i < end; ++i) {
    page.push_back(query::masked(std::move(all[i]), call.mask, guest_relations()));
  }
  Say say = well(page);
  say.headers["SoftLayer-Total-Items"] = std::to_string(total);
  return say;
}

Say FakeSoftLayer::of_account(const Called& call, Tick now) {
  std::vector<Json> all;
  if (call.method.starts_with("get") && call.method.ends_with("VirtualGuests")) {
    const query::Names wanted = query::members_seen(call, "virtualGuests", guest_relations());
    for (const auto& [id, guest] : guests_) {
      if (!is_listed(guest, now)) continue;
      const bool hourly = guest.order.value("hourlyBillingFlag", true);
      if (call.method == "getHourlyVirtualGuests" && !hourly) continue;
      if (call.method == "getMonthlyVirtualGuests" && hourly) continue;
      all.push_back(described(guest, now, wanted));
      if (call.fate == Fate::NoUserData) all.back().erase("userData");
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
  if (call.method == "getNetworkVlans") {
    return list(call, "networkVlans", vlans());
  }
  if (call.method == "getOrders" || call.method == "getVirtualDedicatedRackOrders")
    return list(call, "orders", {});
  if (call.method == "getObject") return well(Json{{"id", 1}, {"companyName", "Example"}});
  return error(404, "Function (\"" + call.method + "\") is not a valid method for this service.",
               kPublic);
}

Say FakeSoftLayer::make_key(const Json& given) {
  FakeKey key{.id = next_, .label = given.value("label", "")};
  key.text = given.value("key", "");
  if (given.contains("notes") && given["notes"].is_string()) key.notes = given["notes"];
  if (!key.text.starts_with("ssh-")) {
    return error(
        500,
        "Unable to generate a fingerprint. Please ensure the key provided is a valid public key.",
        kPublic);
  }
  // Not MD5, but as unlike for two keys and in the same form; tests plant real ones.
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
    if (other.fingerprint == key.fingerprint) return error(500, "SSH key already exists.", kPublic);
  }
  ++next_;
  keys_[key.id] = key;
  return well(Json{{"id", key.id},
                   {"label", key.label},
                   {"key", key.text},
                   {"fingerprint", key.fingerprint},
                   {"notes", key.notes},
                   {"createDate", "2026-11-25T08:00:00-06:00"},
                   {"modifyDate", nullptr}});
}

Say FakeSoftLayer::of_keys(const Called& call) {
  if (call.method == "createObject") return make_key(call.argument(0));
  const auto key = keys_.find(call.id);
  if (key == keys_.end()) return not_found(call.id);
  if (call.method == "deleteObject") {
    keys_.erase(key);
    return well(true);
  }
  if (call.method == "editObject") {
    key->second.label = call.argument(0).value("label", key->second.label);
    key->second.notes = call.argument(0).value("notes", key->second.notes);
    return well(true);
  }
  if (call.method == "getObject") {
    return well(Json{{"id", call.id},
                     {"label", key->second.label},
                     {"key", key->second.text},
                     {"fingerprint", key->second.fingerprint},
                     {"notes", key->second.notes}});
  }
  return error(404, "Function (\"" + call.method + "\") is not a valid method for this service.",
               kPublic);
}

Say FakeSoftLayer::create(const Json& order, Tick now) {
  if (auto wrong = wrong_with(order)) return *wrong;
  const std::int64_t id = plant(order.value("hostname", ""), order.value("domain", ""), "", now);
  ++orders_;
  FakeGuest& guest = guests_.at(id);
  guest.order = with_size(order);
  if (order.contains("userData") && !order["userData"].empty())
    guest.user_data = order["userData"][0].value("value", "");
  if (fortune) guest.fortune = fortune(guest.hostname());
  if (born) born(guest);
  return well(query::masked(described(guest, now, {}), {}, guest_relations()), 201);
}

std::int64_t FakeSoftLayer::plant(const std::string& hostname, const std::string& domain,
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

Say FakeSoftLayer::of_guests(const Called& call, Tick now) {
  if (call.method == "getCreateObjectOptions") return well(options());
  if (call.method == "generateOrderTemplate") {
    if (auto wrong = wrong_with(call.argument(0))) return *wrong;
    return well(container_of(call.argument(0)));
  }
  if (call.method == "createObject") return create(call.argument(0), now);
  if (call.method == "createObjects") {
    Json all = Json::array();
    for (const Json& one : call.argument(0)) {
      if (auto wrong = wrong_with(one)) return *wrong;
    }
    for (const Json& one : call.argument(0)) all.push_back(Json::parse(create(one, now).body));
    return well(all);
  }
  FakeGuest* guest = find(call.id);
  if (guest == nullptr || is_gone(*guest, now)) return not_found(call.id);
  return of_one_guest(call, *guest, now);
}

/// All of them anew, in lower case.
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

Say FakeSoftLayer::of_tags(const Called& call) {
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
    return error(404, "Function (\"" + call.method + "\") is not a valid method for this service.",
                 kPublic);
  }
  const Json& id = call.argument(2);
  FakeGuest* guest = find(id.is_number() ? id.get<std::int64_t>() : number(id));
  if (guest == nullptr) return not_found(0);
  set_tags(*guest, call.text(0));
  return well(true);
}

Say FakeSoftLayer::of_one_guest(const Called& call, FakeGuest& guest, Tick now) {
  const std::string& method = call.method;
  const auto busy = [&](const char* with, std::int64_t seconds) {
    guest.busy_until = now + Duration(seconds * 1000);
    guest.busy_with = with;
    return well(true);
  };
  if (method == "getObject") {
    Json all = described(guest, now, query::members_seen(call, "", guest_relations()));
    if (call.fate == Fate::NoUserData) all.erase("userData");
    return well(query::masked(std::move(all), call.mask, guest_relations()));
  }
  if (method == "deleteObject") {
    if (guest.cancelled) {
      return error(500, "Cannot find the billing item for this virtual server.", kPublic);
    }
    if (is_busy(guest, now)) {
      return error(500, "A current transaction is preventing this action.", kPublic);
    }
    guest.cancelled = now;
    if (gone) gone(guest);
    return well(true);
  }
  if (method == "setTags") {
    set_tags(guest, call.text(0));
    return well(true);
  }
  if (method == "editObject") {
    const Json& edit = call.argument(0);
    if (edit.contains("notes") && edit["notes"].is_string()) guest.note = edit["notes"];
    for (const char* name : {"hostname", "domain"}) {
      if (edit.contains(name) && edit[name].is_string()) guest.order[name] = edit[name];
    }
    return well(true);
  }
  if (method == "getUserData") return well(Json::array({{{"value", guest.user_data}}}));
  if (method == "setUserMetadata") {
    guest.user_data = call.argument(0).is_array() && !call.argument(0).empty()
                          ? call.argument(0)[0].get<std::string>()
                          : "";
    return well(true);
  }
  if (method == "setPublicNetworkInterfaceSpeed" || method == "setPrivateNetworkInterfaceSpeed") {
    guest.order["networkComponents"] = Json::array({{{"maxSpeed", call.argument(0)}}});
    return well(true);
  }
  if (method == "powerOff" || method == "powerOffSoft" || method == "pause") guest.on = false;
  if (method == "powerOn" || method == "resume") guest.on = true;
  if (method.starts_with("power") || method == "pause" || method == "resume") return well(true);
  if (method.starts_with("reboot")) return busy("REBOOT", 20);
  if (method == "reloadOperatingSystem") {
    busy("CLOUD_RELOAD", 40);
    return well("1");
  }
  if (method == "configureMetadataDisk") return busy("CLOUD_CONFIGURE_METADATA_DISK", 20);
  if (method == "getBlockDevices") {
    Json devices = Json::array();
    for (const Json& one : guest.order.value("blockDevices", Json::array())) {
      devices.push_back({{"device", one["device"]},
                         {"mountType", "Disk"},
                         {"diskImage",
                          {{"capacity", number(one["diskImage"]["capacity"])},
                           {"units", "GB"},
                           {"description", guest.hostname() + " - disk"}}}});
    }
    return well(devices);
  }
  if (method == "getBandwidthAllotmentDetail") return well(nullptr);
  if (method == "getBillingCycleBandwidthUsage" || method == "getReverseDomainRecords")
    return well(Json::array());
  return error(404, "Function (\"" + method + "\") is not a valid method for this service.",
               kPublic);
}

Say FakeSoftLayer::of_orders(const Called& call, Tick now) {
  Json container = call.argument(0);
  if (!container.is_object() || container.value("complexType", "").empty()) {
    return error(500, "Invalid order container.", "SoftLayer_Exception_Order_InvalidContainer");
  }
  if (call.method == "verifyOrder") {
    container["currencyShortName"] = "USD";
    container["postTaxSetup"] = "0";
    return well(container);
  }
  if (call.method != "placeOrder") {
    return error(404, "Function (\"" + call.method + "\") is not a valid method for this service.",
                 kPublic);
  }
  Json order = container.value("skepOrder", Json::object());
  const Json host = container["virtualGuests"][0];
  for (const auto& [name, value] : host.items()) order[name] = value;
  if (host.contains("userData")) order["userData"] = host["userData"];
  const Say made = create(order, now);
  if (made.status != 201) return made;
  const Json guest = Json::parse(made.body);
  container["virtualGuests"] = Json::array({guest});
  return well({{"orderId", guest["id"].get<std::int64_t>() + 500'000},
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
