#include "coordinator/providers/softlayer/guest.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"

namespace skep::coordinator::softlayer {
namespace {

std::string power(const Json& value) {
  return json_string(value, "powerState.keyName");
}

/// Words of the service are shown: one line, bounded.
std::string word(const Json& value) {
  constexpr std::size_t kMost = 255;
  std::string text = json_string(value).substr(0, kMost);
  std::erase_if(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; });
  return text;
}

std::optional<std::string> user_data_of(const Json& value) {
  const Json& list = json_at(value, "userData");
  // One entry, as a list or bare.
  const Json& one = list.is_array() && !list.empty() ? list.front() : list;
  if (!one.is_object() || json_at(one, "value").is_null()) return std::nullopt;
  return json_string(one, "value");
}

}  // namespace

Result<Guest> read_guest(const Json& value) {
  Guest guest;
  guest.id = json_int(value, "id");
  if (guest.id <= 0) return Error{Code::Corrupt, "SoftLayer names a guest without an id"};
  guest.hostname = word(json_at(value, "hostname"));
  guest.domain = word(json_at(value, "domain"));
  guest.datacenter = word(json_at(value, "datacenter.name"));
  guest.provisioned = !json_string(value, "provisionDate").empty();
  guest.running = power(value) == "RUNNING";
  guest.halted = power(value) == "HALTED";
  if (const Json& active = json_at(value, "activeTransaction"); active.is_object()) {
    guest.transaction = word(json_at(active, "transactionStatus.name"));
    if (guest.transaction.empty()) guest.transaction = "a transaction without a name";
  }
  guest.public_address = word(json_at(value, "primaryIpAddress"));
  guest.private_address = word(json_at(value, "primaryBackendIpAddress"));
  for (const Json& tag : json_array(value, "tagReferences")) {
    guest.tags.push_back(word(json_at(tag, "tag.name")));
  }
  guest.note = word(json_at(value, "notes"));
  guest.user_data = user_data_of(value);
  if (const Json& billing = json_at(value, "billingItem"); billing.is_object()) guest.billed = true;
  return guest;
}

Result<std::vector<Guest>> read_guests(const Json& value) {
  std::vector<Guest> guests;
  if (value.is_object()) {
    auto one = read_guest(value);
    if (!one) return std::move(one).error();
    guests.push_back(std::move(*one));
    return guests;
  }
  if (!value.is_array()) return Error{Code::Corrupt, "SoftLayer answers no list of guests"};
  for (const Json& item : json_array(value)) {
    auto one = read_guest(item);
    if (!one) return std::move(one).error();
    guests.push_back(std::move(*one));
  }
  return guests;
}

bool quiet(const Guest& guest, bool private_only) {
  return hindrance(guest, private_only).empty();
}

std::string hindrance(const Guest& guest, bool private_only) {
  if (!guest.transaction.empty()) return guest.transaction;
  if (!guest.provisioned) return "is not provisioned yet, no transaction under way";
  if (guest.private_address.empty() || (!private_only && guest.public_address.empty())) {
    return "waits for its addresses";
  }
  if (!guest.running) return guest.halted ? "is switched off" : "does not run";
  return "";
}

}  // namespace skep::coordinator::softlayer
