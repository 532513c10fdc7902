// A SoftLayer guest (virtual server) as the API reports it. Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/providers/softlayer/marker.h"

namespace skep::coordinator::softlayer {

using GuestId = std::int64_t;  // 0 means no guest.

struct Guest {
  GuestId id = 0;
  std::string hostname;
  std::string domain;
  std::string datacenter;
  bool provisioned = false;  // provisionDate is set.
  bool running = false;      // powerState is RUNNING.
  bool halted = false;       // powerState is HALTED.
  std::string transaction;   // The job SoftLayer is running on it, such as "SERVICE_SETUP", or "".
  std::string public_address;
  std::string private_address;
  std::vector<std::string> tags;
  std::string note;
  std::optional<std::string> user_data;  // nullopt if the API did not return it.
  std::optional<bool> billed;            // nullopt if the API returned no billing item.

  /// Returns the line of the user data that ties the guest to one of Skep's orders, if it has one.
  std::optional<OwnerMarker> marker() const {
    return user_data ? parse_marker(*user_data) : std::nullopt;
  }
  std::string name() const { return hostname + "." + domain; }
};

/// The properties to request. Keep this short: a large mask on a long list makes the call fail.
inline constexpr std::string_view kGuestMask =
    "mask[id,hostname,domain,notes,provisionDate,datacenter[name],powerState[keyName],"
    "activeTransaction[id,transactionStatus[name]],primaryIpAddress,primaryBackendIpAddress,"
    "tagReferences[tag[name]],userData[value],billingItem[id]]";

/// Fails with Code::Corrupt unless `value` is an object with an ID.
Result<Guest> parse_guest(const Json& value);

/// Parses a list, or a single object in place of a list of one. Any invalid entry fails the whole
/// list with Code::Corrupt, because skipping it could hide a guest.
Result<std::vector<Guest>> parse_guests(const Json& value);

/// Returns whether the guest is provisioned, running, has its addresses and has no active
/// transaction. It is ready once this holds for kIdlePollsForReady consecutive polls.
bool is_idle(const Guest& guest, bool private_only);

/// Returns why the guest is not idle, such as the transaction's name, or "" if it is idle.
std::string describe_not_idle(const Guest& guest, bool private_only);

}  // namespace skep::coordinator::softlayer
