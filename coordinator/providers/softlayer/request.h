// Builds SoftLayer API requests without sending them. Pure.

#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/json.h"
#include "coordinator/providers/softlayer/config.h"
#include "coordinator/providers/softlayer/guest.h"
#include "coordinator/providers/softlayer/http_client.h"

namespace skep::coordinator::softlayer {

/// Encodes every byte except the unreserved characters of RFC 3986, section 2.3.
std::string percent_encode(std::string_view text);
/// Returns `base` followed by the request's path and encoded query.
std::string request_url(const std::string& base, const Request& request);

/// Requests kPageSize guests of `domain`, sorted by ID and starting at `offset`. An empty
/// `hostnames` matches all guests.
Request list_guests(const std::string& domain, std::span<const NodeId> hostnames,
                    std::size_t offset);
Request get_guest(GuestId id);
/// Requests the orders that are awaiting approval, with their host names.
Request list_pending_orders();

/// Requests the catalog of datacenters, operating systems and sizes.
Request get_options();
/// Requests the given VLANs, with their routers and datacenters.
Request list_vlans(std::span<const std::uint64_t> ids);

Request list_keys();
Request create_key(const std::string& label, const std::string& text);
Request delete_key(std::int64_t id);

/// Requests the account's placement groups, with the host names of their guests.
Request list_placement_groups();
Request list_placement_routers();
Request list_placement_rules();
Request create_placement_group(const std::string& name, std::int64_t router, std::int64_t rule);

/// Everything that goes into an order. `user_data` includes the owner marker, and `keys` are the
/// IDs of SSH keys.
struct GuestOrder {
  NodeId node;
  GuestShape shape;
  std::string domain;
  std::string user_data;
  std::string post_install;
  std::vector<std::int64_t> keys;
  std::map<std::string, std::string> extra;
  std::int64_t placement_group = 0;  // Its ID, or 0.
};
/// Returns the order that skep.yaml describes. The caller adds user data and keys.
GuestOrder make_order(const Config& config, const NodeConfig& node);
Json order_template(const GuestOrder& order);

/// The only request that costs money.
Request create_guest(const GuestOrder& order);
/// Together these price an order without placing it: the first returns the order container that the
/// second takes.
Request generate_template(const GuestOrder& order);
Request verify_order(const Json& container);

/// Replaces all of the guest's tags.
Request set_tags(GuestId id, std::span<const std::string> tags);
Request set_note(GuestId id, const std::string& note);
Request power_on(GuestId id);
Request power_off(GuestId id);
Request cancel_guest(GuestId id);

/// IAM token requests. Their bodies contain the secret and must not be logged.
Request token_for_key(const Secret& key);
Request refresh_token(const Secret& refresh);

}  // namespace skep::coordinator::softlayer
