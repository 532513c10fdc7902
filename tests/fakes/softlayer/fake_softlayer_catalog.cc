#include "tests/fakes/softlayer/fake_softlayer_catalog.h"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "common/strings.h"

namespace skep::fakes {
namespace {

using Json = nlohmann::json;

const std::vector<std::string> kDatacenters{"dal09", "dal13", "mon01", "tor01"};
const std::vector<std::string> kSystems{"CENTOSSTREAM_10_64", "DEBIAN_12_64",    "DEBIAN_13_64",
                                        "REDHAT_9_64",        "ROCKYLINUX_8_64", "ROCKYLINUX_9_64",
                                        "ROCKYLINUX_10_64",   "UBUNTU_22_64",    "UBUNTU_24_64",
                                        "UBUNTU_LATEST_64",   "WIN_2022-STD_64"};
const std::vector<int> kCores{1, 2, 4, 8, 16, 32};
/// A limit of one datacenter that the catalog does not show.
constexpr int kCoresInMontreal = 16;
const std::vector<int> kMemory{1024, 2048, 4096, 6144, 8192, 16384, 32768, 65536};
const std::vector<int> kSanDisks{10,  20,  25,  30,  40,  50,  75,   100, 125,
                                 150, 200, 250, 300, 400, 500, 1000, 2000};
const std::vector<int> kLocalDisks{25, 100, 150, 200, 300};
const std::vector<int> kSpeeds{10, 100, 1000};
const std::map<std::string, std::pair<int, int>> kFlavors{{"B1_1X2X25", {1, 2048}},
                                                          {"B1_2X4X25", {2, 4096}},
                                                          {"B1_4X8X25", {4, 8192}},
                                                          {"C1_1X1X100", {1, 1024}}};
struct FakeVlan {
  std::int64_t id;
  const char* router;
};
constexpr std::array kVlans{FakeVlan{1111111, "fcr01a.tor01"}, FakeVlan{2222222, "bcr01a.tor01"},
                            FakeVlan{3333333, "bcr02a.tor01"}, FakeVlan{4444444, "bcr01a.mon01"}};

template <typename T>
bool is_offered(const std::vector<T>& all, const T& item) {
  return std::ranges::find(all, item) != all.end();
}

/// Formats an amount as SoftLayer does: as a string without a leading zero.
std::string money(int tenths_of_a_cent) {
  std::string text = std::to_string(tenths_of_a_cent / 1000) + "." +
                     std::to_string(1000 + tenths_of_a_cent % 1000).substr(1);
  return text.starts_with("0.") ? text.substr(1) : text;
}

Json option(Json shape) {
  return {{"template", std::move(shape)}, {"itemPrice", {{"hourlyRecurringFee", ".01"}}}};
}

}  // namespace

ApiReply json_reply(const Json& value, int status) {
  return {.status = status, .body = value.dump(), .headers = {}};
}

ApiReply error_reply(int status, const std::string& message, const std::string& code) {
  return json_reply(Json{{"error", message}, {"code", code}}, status);
}

int number(const Json& value) {
  if (value.is_number()) return value.get<int>();
  if (!value.is_string()) return 0;
  return parse_leading_integer<int>(value.get<std::string>()).value_or(0);
}

Json options() {
  Json all{{"datacenters", Json::array()},  {"operatingSystems", Json::array()},
           {"processors", Json::array()},   {"memory", Json::array()},
           {"blockDevices", Json::array()}, {"networkComponents", Json::array()},
           {"flavors", Json::array()}};
  for (const auto& item : kDatacenters)
    all["datacenters"].push_back(option({{"datacenter", {{"name", item}}}}));
  for (const auto& item : kSystems)
    all["operatingSystems"].push_back(option({{"operatingSystemReferenceCode", item}}));
  for (const int item : kCores) all["processors"].push_back(option({{"startCpus", item}}));
  for (const int item : kMemory) all["memory"].push_back(option({{"maxMemory", item}}));
  for (const int item : kSpeeds) {
    all["networkComponents"].push_back(
        option({{"networkComponents", Json::array({{{"maxSpeed", item}}})}}));
  }
  for (const bool local : {false, true}) {
    for (const int item : local ? kLocalDisks : kSanDisks) {
      for (const char* device : {"0", "2", "3", "4", "5"}) {
        all["blockDevices"].push_back(
            option({{"localDiskFlag", local},
                    {"blockDevices",
                     Json::array({{{"device", device}, {"diskImage", {{"capacity", item}}}}})}}));
      }
    }
  }
  for (const auto& [name, size] : kFlavors) {
    all["flavors"].push_back(
        {{"flavor", {{"keyName", name}}},
         {"template", {{"supplementalCreateObjectOptions", {{"flavorKeyName", name}}}}}});
  }
  return all;
}

std::vector<Json> vlans() {
  std::vector<Json> all;
  for (const FakeVlan& item : kVlans) {
    const std::string router = item.router;
    all.push_back(
        {{"id", item.id},
         {"vlanNumber", item.id % 1000},
         {"primaryRouter", {{"hostname", router}, {"datacenter", {{"name", router.substr(7)}}}}}});
  }
  return all;
}

Json backend_routers() {
  Json all = Json::array();
  for (const FakeVlan& item : kVlans) {
    const std::string router = item.router;
    if (!router.starts_with("bcr")) continue;
    all.push_back({{"id", item.id % 1000},
                   {"hostname", router},
                   {"topLevelLocation", {{"name", router.substr(7)}}}});
  }
  return all;
}

Json expand_flavor(Json order) {
  const std::string flavor =
      order.value("supplementalCreateObjectOptions", Json::object()).value("flavorKeyName", "");
  if (const auto size = kFlavors.find(flavor); size != kFlavors.end()) {
    order["startCpus"] = size->second.first;
    order["maxMemory"] = size->second.second;
  }
  return order;
}

std::optional<ApiReply> validate_order(const Json& order) {
  const auto property = [](const char* name) {
    return error_reply(500,
                       std::string("Property '") + name +
                           "' must be set to create an instance of 'SoftLayer_Virtual_Guest'.",
                       "SoftLayer_Exception_MissingCreationProperty");
  };
  const auto invalid = [](const std::string& name, const std::string& value) {
    return error_reply(500, "Invalid value provided for '" + name + "'. '" + value + "' was given.",
                       kPublic);
  };
  for (const char* needed : {"hostname", "domain"}) {
    if (order.value(needed, "").empty()) return property(needed);
  }
  const std::string datacenter =
      order.contains("datacenter") ? order["datacenter"].value("name", "") : "";
  if (datacenter.empty()) return property("datacenter.name");
  if (!is_offered(kDatacenters, datacenter)) return invalid("datacenter.name", datacenter);
  const std::string system = order.value("operatingSystemReferenceCode", "");
  if (!order.contains("blockDeviceTemplateGroup") && !is_offered(kSystems, system)) {
    return invalid("operatingSystemReferenceCode", system);
  }
  const Json more = order.value("supplementalCreateObjectOptions", Json::object());
  const std::string flavor = more.value("flavorKeyName", "");
  if (!flavor.empty() && !kFlavors.contains(flavor))
    return invalid("supplementalCreateObjectOptions.flavorKeyName", flavor);
  const int cores = number(order.value("startCpus", Json()));
  const bool too_many = datacenter == "mon01" && cores > kCoresInMontreal;
  if (flavor.empty() && (!is_offered(kCores, cores) || too_many)) {
    return error_reply(500,
                       "Unable to find price for core capacity of " +
                           order.value("startCpus", Json()).dump() + ".",
                       "SoftLayer_Exception_NotFound");
  }
  if (flavor.empty() && !is_offered(kMemory, number(order.value("maxMemory", Json())))) {
    return error_reply(500, "Unable to find price for memory capacity.",
                       "SoftLayer_Exception_NotFound");
  }
  for (const Json& device : order.value("blockDevices", Json::array())) {
    const int size = number(device["diskImage"].value("capacity", Json()));
    if (!is_offered(order.value("localDiskFlag", false) ? kLocalDisks : kSanDisks, size)) {
      return error_reply(
          500, "Unable to find price for block device capacity of " + std::to_string(size) + ".",
          "SoftLayer_Exception_NotFound");
    }
  }
  const bool front = order.contains("primaryNetworkComponent");
  if (front && !order.contains("primaryBackendNetworkComponent")) {
    return error_reply(
        500, "Only the frontend VLAN was specified. Please specify the backend VLAN as well.",
        kPublic);
  }
  for (const char* side : {"primaryNetworkComponent", "primaryBackendNetworkComponent"}) {
    if (!order.contains(side)) continue;
    const int id = number(order[side]["networkVlan"].value("id", Json()));
    if (std::ranges::find(kVlans, id, &FakeVlan::id) == kVlans.end()) {
      return error_reply(500, "Could not obtain network VLAN with id #" + std::to_string(id) + ".",
                         kPublic);
    }
  }
  return std::nullopt;
}

Json priced_container(const Json& order) {
  const std::string flavor =
      order.value("supplementalCreateObjectOptions", Json::object()).value("flavorKeyName", "");
  int cores = number(order.value("startCpus", Json(1)));
  int memory = number(order.value("maxMemory", Json(1024)));
  if (const auto size = kFlavors.find(flavor); size != kFlavors.end())
    std::tie(cores, memory) = size->second;
  int disks = 0;
  for (const Json& item : order.value("blockDevices", Json::array()))
    disks += number(item["diskImage"]["capacity"]);
  const bool hourly = order.value("hourlyBillingFlag", true);
  const int fee = cores * 25 + memory / 1024 * 10 + disks / 25;
  const auto price = [&](int id, const std::string& what, int item) {
    return Json{{"id", id},
                {"hourlyRecurringFee", money(item)},
                {"recurringFee", money(item * 640)},
                {"laborFee", "0"},
                {"setupFee", "0"},
                {"oneTimeFee", "0"},
                {"item", {{"description", what}, {"id", id}, {"keyName", what}}}};
  };
  Json host{{"hostname", order["hostname"]}, {"domain", order["domain"]}};
  for (const char* side : {"primaryNetworkComponent", "primaryBackendNetworkComponent"}) {
    if (order.contains(side)) host[side] = order[side];
  }
  return {{"complexType", "SoftLayer_Container_Product_Order_Virtual_Guest"},
          {"packageId", flavor.empty() ? 46 : 835},
          {"location", "448994"},
          {"quantity", 1},
          {"useHourlyPricing", hourly},
          {"prices",
           Json::array({price(1640, std::to_string(cores) + " x 2.0 GHz Cores", cores * 25),
                        price(1644, std::to_string(memory / 1024) + " GB", memory / 1024 * 10),
                        price(2202, std::to_string(disks) + " GB disks", disks / 25)})},
          {"virtualGuests", Json::array({host})},
          {"skepOrder", order},
          {hourly ? "postTaxRecurringHourly" : "postTaxRecurringMonthly",
           money(hourly ? fee : fee * 640)}};
}

}  // namespace skep::fakes
