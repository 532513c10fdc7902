#include "tests/fakes/softlayer/fake_softlayer_guest.h"

#include <algorithm>
#include <array>

namespace skep::fakes {
namespace {

using Json = nlohmann::json;
using FakeGuest = FakeSoftLayer::FakeGuest;

struct Phase {
  int from;  // In thousandths of the provisioning time.
  int to;
  const char* name;
};
// There are deliberate gaps without a transaction, right after the order and in the middle.
constexpr std::array kPhases{
    Phase{40, 150, "ASSIGN_HOST"},
    Phase{150, 350, "CLONE_CLOUD_TEMPLATE"},
    Phase{400, 500, "ATTACH_PRIMARY_DISK"},
    Phase{500, 650, "CLOUD_PROVISION_SETUP"},
    Phase{650, 720, "POWER_ON"},
    Phase{720, 1000, "SERVICE_SETUP"},
};
constexpr int kPrivateAddress = 420;
constexpr int kPublicAddress = 600;
constexpr int kPower = 680;
constexpr int kProvisioned = 850;
constexpr int kDies = 500;
constexpr int kStuck = 560;

int progress(const FakeGuest& guest, Tick now) {
  const auto total = std::max<std::int64_t>(guest.behavior.provisioning.count(), 1);
  auto permille =
      static_cast<int>(std::clamp<std::int64_t>((now - guest.at).count() * 1000 / total, 0, 1000));
  return guest.behavior.stuck ? std::min(permille, kStuck) : permille;
}

std::string transaction(const FakeGuest& guest, Tick now) {
  if (guest.cancelled) return "CLOUD_INSTANCE_NETWORK_RECLAIM";
  if (guest.busy_until && now < *guest.busy_until) return guest.busy_with;
  const int permille = progress(guest, now);
  if (permille >= 1000) return "";
  for (const Phase& phase : kPhases) {
    if (permille >= phase.from && permille < phase.to) return phase.name;
  }
  return "";
}

Json status(const char* key) {
  return {{"keyName", key}, {"name", key}};
}

/// Builds only the requested properties, because simulations poll very often.
struct JsonBuilder {
  explicit JsonBuilder(const query::Names& names) : requested(names) {}

  template <typename Make>
  void operator()(const char* name, const Make& make) {
    if (requested.empty() || requested.contains(name)) value[name] = make();
  }

  const query::Names& requested;
  Json value = Json::object();
};

void add_identity(JsonBuilder& add, const FakeGuest& guest) {
  add("id", [&] { return guest.id; });
  add("accountId", [] { return 1; });
  add("hostname", [&] { return guest.hostname(); });
  add("domain", [&] { return guest.domain(); });
  add("fullyQualifiedDomainName", [&] { return guest.hostname() + "." + guest.domain(); });
  add("globalIdentifier",
      [&] { return "b0e5a2c4-0000-4000-8000-" + std::to_string(100'000'000'000 + guest.id); });
  add("createDate", [] { return "2026-11-25T08:00:00-06:00"; });
  add("modifyDate", [] { return nullptr; });
}

Json vlan(const FakeGuest& guest, const char* side, const char* space, std::int64_t fallback) {
  const Json& component = guest.order.value(side, Json::object());
  const std::int64_t id =
      component.contains("networkVlan") ? component["networkVlan"].value("id", fallback) : fallback;
  return {{"networkSpace", space}, {"vlanNumber", id % 1000}, {"id", id}};
}

/// Adds the properties that come from the order.
void add_order(JsonBuilder& add, const FakeGuest& guest) {
  const auto ordered = [&](const char* name, const char* in_order, const Json& fallback) {
    add(name, [&] { return guest.order.value(in_order, fallback); });
  };
  ordered("startCpus", "startCpus", 1);
  ordered("maxCpu", "startCpus", 1);
  add("maxCpuUnits", [] { return "CORE"; });
  ordered("maxMemory", "maxMemory", 1024);
  ordered("hourlyBillingFlag", "hourlyBillingFlag", true);
  ordered("privateNetworkOnlyFlag", "privateNetworkOnlyFlag", false);
  ordered("localDiskFlag", "localDiskFlag", false);
  add("dedicatedAccountHostOnlyFlag", [] { return false; });
  ordered("placementGroupId", "placementGroupId", nullptr);
  add("datacenter", [&] {
    return Json{{"id", 448994},
                {"name", guest.order["datacenter"].value("name", "")},
                {"longName", "Toronto 1"}};
  });
  add("operatingSystem", [&] {
    return Json{{"softwareLicense",
                 {{"softwareDescription",
                   {{"name", "CentOS"},
                    {"version", "7"},
                    {"referenceCode", guest.order.value("operatingSystemReferenceCode", "")}}}}},
                {"passwords", Json::array()}};
  });
  add("networkComponents", [&] {
    const Json& asked = guest.order.value("networkComponents", Json::array());
    const Json speed = asked.empty() ? Json(10) : asked[0].value("maxSpeed", Json(10));
    Json all = Json::array();
    for (const int port : {0, 1}) {
      all.push_back({{"name", "eth"},
                     {"port", port},
                     {"maxSpeed", speed},
                     {"speed", speed},
                     {"securityGroupBindings", Json::array()}});
    }
    return all;
  });
  add("networkVlans", [&] {
    Json all = Json::array();
    all.push_back(vlan(guest, "primaryBackendNetworkComponent", "PRIVATE", 2222222));
    if (guest.order.value("privateNetworkOnlyFlag", false)) return all;
    all.push_back(vlan(guest, "primaryNetworkComponent", "PUBLIC", 1111111));
    return all;
  });
  add("users", [] { return Json::array(); });
}

void add_state(JsonBuilder& add, const FakeGuest& guest, Tick now) {
  const int permille = progress(guest, now);
  add("statusId", [] { return 1001; });
  add("status", [] { return status("ACTIVE"); });
  add("deviceStatus", [] { return Json{{"id", 1}, {"name", "Active"}}; });
  add("provisionDate",
      [&] { return permille >= kProvisioned ? Json("2026-11-25T08:14:00-06:00") : Json(); });
  add("powerState", [&] { return status(permille >= kPower && guest.on ? "RUNNING" : "HALTED"); });
  if (const std::string active = transaction(guest, now); !active.empty()) {
    const auto running = [&] {
      return Json{{"id", guest.id * 10},
                  {"transactionStatus",
                   {{"name", active}, {"friendlyName", active}, {"averageDuration", ".1"}}}};
    };
    add("activeTransaction", running);
    add("activeTransactions", [&] { return Json::array({running()}); });
  }
  if (permille >= kPrivateAddress) {
    add("primaryBackendIpAddress", [&] { return guest.private_address; });
  }
  if (permille >= kPublicAddress && !guest.order.value("privateNetworkOnlyFlag", false)) {
    add("primaryIpAddress", [&] { return guest.public_address; });
  }
  if (guest.cancelled) return;
  add("billingItem", [&] {
    return Json{{"id", guest.id + 1},
                {"recurringFee", ".05"},
                {"nextInvoiceTotalRecurringAmount", ".05"},
                {"nextInvoiceChildren", Json::array({{{"description", "Computing Instance"},
                                                      {"categoryCode", "guest_core"},
                                                      {"recurringFee", ".05"}}})},
                {"orderItem", {{"order", {{"userRecord", {{"username", "skep"}}}}}}}};
  });
}

void add_labels(JsonBuilder& add, const FakeGuest& guest) {
  add("notes", [&] { return guest.note.empty() ? Json() : Json(guest.note); });
  add("tagReferences", [&] {
    Json tags = Json::array();
    for (const std::string& tag : guest.tags) tags.push_back({{"tag", {{"name", tag}}}});
    return tags;
  });
  add("userData", [&] { return Json::array({{{"value", guest.user_data}}}); });
}

}  // namespace

bool is_gone(const FakeGuest& guest, Tick now) {
  if (guest.cancelled && now - *guest.cancelled >= guest.behavior.reclaim) return true;
  return guest.behavior.dies && progress(guest, now) >= kDies;
}

bool is_listed(const FakeGuest& guest, Tick now) {
  return !is_gone(guest, now) && now - guest.at >= guest.behavior.listing_delay;
}

bool is_busy(const FakeGuest& guest, Tick now) {
  return !transaction(guest, now).empty();
}

bool is_ready(const FakeGuest& guest, Tick now) {
  return !is_gone(guest, now) && progress(guest, now) >= 1000 && !is_busy(guest, now);
}

const query::Names& guest_relations() {
  static const query::Names kRelations{"activeTransaction",
                                       "activeTransactions",
                                       "billingItem",
                                       "blockDevices",
                                       "datacenter",
                                       "deviceStatus",
                                       "hourlyBillingFlag",
                                       "lastOperatingSystemReload",
                                       "maxMemory",
                                       "networkComponents",
                                       "networkVlans",
                                       "operatingSystem",
                                       "powerState",
                                       "primaryBackendIpAddress",
                                       "primaryBackendNetworkComponent",
                                       "primaryIpAddress",
                                       "primaryNetworkComponent",
                                       "privateNetworkOnlyFlag",
                                       "softwareComponents",
                                       "sshKeys",
                                       "status",
                                       "tagReferences",
                                       "transientGuestFlag",
                                       "type",
                                       "userData",
                                       "users"};
  return kRelations;
}

Json guest_json(const FakeGuest& guest, Tick now, const query::Names& requested) {
  JsonBuilder builder(requested);
  add_identity(builder, guest);
  add_order(builder, guest);
  add_state(builder, guest, now);
  add_labels(builder, guest);
  return std::move(builder.value);
}

}  // namespace skep::fakes
