#include "tests/fakes/softlayer/fake_softlayer_guest.h"

#include <algorithm>
#include <array>

namespace skep::fakes {
namespace {

using Json = nlohmann::json;
using FakeGuest = FakeSoftLayer::FakeGuest;

struct Phase {
  int from;  // thousandths of the provisioning time
  int to;
  const char* name;
};
// With gaps: right after the order there is none, and in the middle, too.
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
  const auto whole = std::max<std::int64_t>(guest.fortune.provisioning.count(), 1);
  auto done =
      static_cast<int>(std::clamp<std::int64_t>((now - guest.at).count() * 1000 / whole, 0, 1000));
  return guest.fortune.stuck ? std::min(done, kStuck) : done;
}

std::string transaction(const FakeGuest& guest, Tick now) {
  if (guest.cancelled) return "CLOUD_INSTANCE_NETWORK_RECLAIM";
  if (guest.busy_until && now < *guest.busy_until) return guest.busy_with;
  const int done = progress(guest, now);
  if (done >= 1000) return "";
  for (const Phase& phase : kPhases) {
    if (done >= phase.from && done < phase.to) return phase.name;
  }
  return "";
}

Json status(const char* key) {
  return {{"keyName", key}, {"name", key}};
}

/// A list is asked for every few seconds, and for a third of what there is: the rest is not made.
struct Telling {
  explicit Telling(const query::Names& names) : wanted(names) {}

  template <typename Make>
  void operator()(const char* name, const Make& make) {
    if (wanted.empty() || wanted.contains(name)) value[name] = make();
  }

  const query::Names& wanted;
  Json value = Json::object();
};

void tell_identity(Telling& tell, const FakeGuest& guest) {
  tell("id", [&] { return guest.id; });
  tell("accountId", [] { return 1; });
  tell("hostname", [&] { return guest.hostname(); });
  tell("domain", [&] { return guest.domain(); });
  tell("fullyQualifiedDomainName", [&] { return guest.hostname() + "." + guest.domain(); });
  tell("globalIdentifier",
       [&] { return "b0e5a2c4-0000-4000-8000-" + std::to_string(100'000'000'000 + guest.id); });
  tell("createDate", [] { return "2026-11-25T08:00:00-06:00"; });
  tell("modifyDate", [] { return nullptr; });
}

Json vlan(const FakeGuest& guest, const char* side, const char* space, std::int64_t otherwise) {
  const Json& component = guest.order.value(side, Json::object());
  const std::int64_t id = component.contains("networkVlan")
                              ? component["networkVlan"].value("id", otherwise)
                              : otherwise;
  return {{"networkSpace", space}, {"vlanNumber", id % 1000}, {"id", id}};
}

/// As it was ordered.
void tell_order(Telling& tell, const FakeGuest& guest) {
  const auto ordered = [&](const char* name, const char* in_order, const Json& otherwise) {
    tell(name, [&] { return guest.order.value(in_order, otherwise); });
  };
  ordered("startCpus", "startCpus", 1);
  ordered("maxCpu", "startCpus", 1);
  tell("maxCpuUnits", [] { return "CORE"; });
  ordered("maxMemory", "maxMemory", 1024);
  ordered("hourlyBillingFlag", "hourlyBillingFlag", true);
  ordered("privateNetworkOnlyFlag", "privateNetworkOnlyFlag", false);
  ordered("localDiskFlag", "localDiskFlag", false);
  tell("dedicatedAccountHostOnlyFlag", [] { return false; });
  tell("placementGroupId", [] { return nullptr; });
  tell("datacenter", [&] {
    return Json{{"id", 448994},
                {"name", guest.order["datacenter"].value("name", "")},
                {"longName", "Toronto 1"}};
  });
  tell("operatingSystem", [&] {
    return Json{{"softwareLicense",
                 {{"softwareDescription",
                   {{"name", "CentOS"},
                    {"version", "7"},
                    {"referenceCode", guest.order.value("operatingSystemReferenceCode", "")}}}}},
                {"passwords", Json::array()}};
  });
  tell("networkComponents", [&] {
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
  tell("networkVlans", [&] {
    Json all = Json::array();
    all.push_back(vlan(guest, "primaryBackendNetworkComponent", "PRIVATE", 2222222));
    if (guest.order.value("privateNetworkOnlyFlag", false)) return all;
    all.push_back(vlan(guest, "primaryNetworkComponent", "PUBLIC", 1111111));
    return all;
  });
  tell("users", [] { return Json::array(); });
}

void tell_state(Telling& tell, const FakeGuest& guest, Tick now) {
  const int done = progress(guest, now);
  tell("statusId", [] { return 1001; });
  tell("status", [] { return status("ACTIVE"); });
  tell("deviceStatus", [] { return Json{{"id", 1}, {"name", "Active"}}; });
  tell("provisionDate",
       [&] { return done >= kProvisioned ? Json("2026-11-25T08:14:00-06:00") : Json(); });
  tell("powerState", [&] { return status(done >= kPower && guest.on ? "RUNNING" : "HALTED"); });
  if (const std::string active = transaction(guest, now); !active.empty()) {
    const auto running = [&] {
      return Json{{"id", guest.id * 10},
                  {"transactionStatus",
                   {{"name", active}, {"friendlyName", active}, {"averageDuration", ".1"}}}};
    };
    tell("activeTransaction", running);
    tell("activeTransactions", [&] { return Json::array({running()}); });
  }
  if (done >= kPrivateAddress) {
    tell("primaryBackendIpAddress", [&] { return guest.private_address; });
  }
  if (done >= kPublicAddress && !guest.order.value("privateNetworkOnlyFlag", false)) {
    tell("primaryIpAddress", [&] { return guest.public_address; });
  }
  if (guest.cancelled) return;
  tell("billingItem", [&] {
    return Json{{"id", guest.id + 1},
                {"recurringFee", ".05"},
                {"nextInvoiceTotalRecurringAmount", ".05"},
                {"nextInvoiceChildren", Json::array({{{"description", "Computing Instance"},
                                                      {"categoryCode", "guest_core"},
                                                      {"recurringFee", ".05"}}})},
                {"orderItem", {{"order", {{"userRecord", {{"username", "skep"}}}}}}}};
  });
}

void tell_marks(Telling& tell, const FakeGuest& guest) {
  tell("notes", [&] { return guest.note.empty() ? Json() : Json(guest.note); });
  tell("tagReferences", [&] {
    Json tags = Json::array();
    for (const std::string& tag : guest.tags) tags.push_back({{"tag", {{"name", tag}}}});
    return tags;
  });
  tell("userData", [&] { return Json::array({{{"value", guest.user_data}}}); });
}

}  // namespace

bool is_gone(const FakeGuest& guest, Tick now) {
  if (guest.cancelled && now - *guest.cancelled >= guest.fortune.reclaim) return true;
  return guest.fortune.dies && progress(guest, now) >= kDies;
}

bool is_listed(const FakeGuest& guest, Tick now) {
  return !is_gone(guest, now) && now - guest.at >= guest.fortune.hidden;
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

Json described(const FakeGuest& guest, Tick now, const query::Names& wanted) {
  Telling told(wanted);
  tell_identity(told, guest);
  tell_order(told, guest);
  tell_state(told, guest, now);
  tell_marks(told, guest);
  return std::move(told.value);
}

}  // namespace skep::fakes
