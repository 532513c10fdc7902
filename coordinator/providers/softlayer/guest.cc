#include "coordinator/providers/softlayer/guest.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"

namespace skep::coordinator::softlayer {
namespace {

std::string power_state(const Json& value) {
  return json_string(value, "powerState.keyName");
}

/// Limits the length of an API string and removes control characters, so that it is safe to show.
std::string printable(const Json& value) {
  constexpr std::size_t kMaxLength = 255;
  std::string text = json_string(value).substr(0, kMaxLength);
  std::erase_if(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; });
  return text;
}

std::optional<std::string> parse_user_data(const Json& value) {
  const Json& list = json_at(value, "userData");
  // There is one entry, which may or may not be wrapped in a list.
  const Json& item = list.is_array() && !list.empty() ? list.front() : list;
  if (!item.is_object() || json_at(item, "value").is_null()) return std::nullopt;
  return json_string(item, "value");
}

}  // namespace

Result<Guest> parse_guest(const Json& value) {
  Guest guest;
  guest.id = json_int(value, "id");
  if (guest.id <= 0) return Error{Code::Corrupt, "SoftLayer returned a guest without an ID"};
  guest.hostname = printable(json_at(value, "hostname"));
  guest.domain = printable(json_at(value, "domain"));
  guest.datacenter = printable(json_at(value, "datacenter.name"));
  guest.provisioned = !json_string(value, "provisionDate").empty();
  guest.running = power_state(value) == "RUNNING";
  guest.halted = power_state(value) == "HALTED";
  if (const Json& active = json_at(value, "activeTransaction"); active.is_object()) {
    guest.transaction = printable(json_at(active, "transactionStatus.name"));
    if (guest.transaction.empty()) guest.transaction = "unnamed transaction";
  }
  guest.public_address = printable(json_at(value, "primaryIpAddress"));
  guest.private_address = printable(json_at(value, "primaryBackendIpAddress"));
  for (const Json& tag : json_array(value, "tagReferences")) {
    guest.tags.push_back(printable(json_at(tag, "tag.name")));
  }
  guest.note = printable(json_at(value, "notes"));
  guest.user_data = parse_user_data(value);
  if (const Json& billing = json_at(value, "billingItem"); billing.is_object()) guest.billed = true;
  return guest;
}

Result<std::vector<Guest>> parse_guests(const Json& value) {
  std::vector<Guest> guests;
  if (value.is_object()) {
    ASSIGN_OR_RETURN(auto guest, parse_guest(value));
    guests.push_back(std::move(guest));
    return guests;
  }
  if (!value.is_array()) return Error{Code::Corrupt, "SoftLayer did not return a list of guests"};
  for (const Json& item : json_array(value)) {
    ASSIGN_OR_RETURN(auto guest, parse_guest(item));
    guests.push_back(std::move(guest));
  }
  return guests;
}

bool is_idle(const Guest& guest, bool private_only) {
  return describe_not_idle(guest, private_only).empty();
}

std::string describe_not_idle(const Guest& guest, bool private_only) {
  if (!guest.transaction.empty()) return guest.transaction;
  if (!guest.provisioned) return "waiting for provisioning";
  if (guest.private_address.empty() || (!private_only && guest.public_address.empty())) {
    return "waiting for IP addresses";
  }
  if (!guest.running) return guest.halted ? "powered off" : "not running";
  return "";
}

}  // namespace skep::coordinator::softlayer
