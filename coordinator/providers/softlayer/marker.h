// The owner marker, a comment in the cloud-init user data of a SoftLayer guest (virtual server)
// that ties the guest to one of our orders. Pure.
//
// cloud-init requires "#cloud-config" on the first line, so the marker is the second: "# skep
// CLUSTER NODE NONCE". A matching host name alone never makes a guest ours.

#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "common/random.h"
#include "common/result.h"

namespace skep::coordinator::softlayer {

/// Identifies one order and the guest that it created. It has 32 random lower-case hex digits.
using Nonce = Id<struct NonceKind>;

struct OwnerMarker {
  std::string cluster;  // The cluster's name.
  NodeId node;
  Nonce nonce;
  auto operator<=>(const OwnerMarker&) const = default;
};

Nonce generate_nonce(Random& random);

/// Inserts the marker into the operator's `user_data`, which may be empty. Fails with Code::Invalid
/// if the data does not start with "#cloud-config" or the result is too large.
Result<std::string> add_marker(const OwnerMarker& marker, std::string_view user_data);

/// Returns nullopt if the marker is missing or malformed.
std::optional<OwnerMarker> parse_marker(std::string_view user_data);

}  // namespace skep::coordinator::softlayer
