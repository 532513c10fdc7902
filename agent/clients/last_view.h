// Tracks the last view (membership) of the Primary Component, and whether a member served in it.
//
// After an outage, MariaDB restores the view in gvwstate.dat and continues from the highest
// position among its members. That loses committed rows in three cases:
//
// 1. An evicted member is still running. Galera adopts its old position. It must therefore learn of
//    the newer view and stop before the members of that view restart.
//
// 2. A member survived without quorum. Galera adopts its position too, although it has dropped
//    write sets that another member may have committed. All members must stop before any restarts.
//
// 3. No member served in the view: the only one with the newest rows left before passing them on.
//    Serving members therefore publish each view in Consul. An unpublished view that lacks some
//    nodes is not restored; the coordinator compares all positions instead.
//
// Galera also restores a view only if exactly its members are connected. An extra joiner delayed
// that by 75 s in a test, so other members start later.
//
// View numbers restart at each bootstrap, so views are ordered by epoch and then by number.
// Consul's copy can be outdated, and is always compared with the member's own.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/mariadb/position.h"

namespace skep::agent::galera {

/// The Consul key under which serving members publish their view.
constexpr std::string_view kViewKey = "/v1/kv/skep/galera/view";
/// Asks Consul for the serving members.
constexpr std::string_view kServingPath = "/v1/health/service/galera?passing=true";
/// Holds a served view that could not be published because Consul had no leader.
constexpr std::string_view kPendingViewPath = "/var/lib/skep/view";

/// A member with neither Galera quorum nor a Consul leader is killed after this long.
constexpr Duration kIsolationTimeout{30'000};
/// How long to wait for an unreachable peer to be killed by its own agent. Doubling leaves a margin
/// for the time that either side takes to notice.
constexpr Duration kIsolatedPeerTimeout{2 * kIsolationTimeout};
/// How much later an agent may notice its isolation if Docker has a cluster store. Requests to
/// Docker block until the local Consul gives up on the servers, which took a client 40 s.
constexpr Duration kClusterStoreDelay{60'000};

/// The number of evicted members that a view records.
constexpr std::size_t kMaxEvicted = 16;
/// Limits how many addresses a view can make the agent probe.
constexpr std::size_t kMaxViewMembers = 255;
/// A serving member cannot have missed this many bootstraps.
constexpr Epoch kMaxEpochLead = 50;

using protocol::SavedView;

/// Parses gvwstate.dat. Returns nullopt if it is truncated or malformed.
std::optional<SavedView> parse_saved_view(std::string_view text);

/// A view in which a member served.
struct View {
  /// The number of the bootstrap attempt from which the view descends.
  Epoch epoch = 0;
  std::uint64_t number = 0;
  std::string uuid;
  std::vector<std::string> addresses;  // The data members' client addresses: "10.77.0.11:3306".
  /// The addresses of former members that have not rejoined, most recent first. They may have been
  /// removed from skep.yaml since.
  std::vector<std::string> evicted;

  /// Returns whether the view is within the limits above, and all addresses are routable IPv4 ones.
  bool is_well_formed() const;
  bool has(const std::string& address) const;
  bool matches(const SavedView& saved) const {
    return number == saved.number && uuid == saved.uuid;
  }
  bool is_after(const View& other) const;
  bool operator==(const View&) const = default;
};

/// Parses "EPOCH NUMBER UUID ADDRESS... -EVICTED...". Returns nullopt unless it is well formed.
std::optional<View> parse_view(std::string_view text);
std::string serialize(const View& view);

/// The member's saved view together with the one in Consul.
struct LastView {
  std::string self;  // This member's client address.
  /// The cluster's current epoch, according to the coordinator.
  Epoch epoch = 0;
  /// The last epoch in which this member bootstrapped or joined.
  Epoch started_epoch = 0;
  std::optional<SavedView> saved;
  std::optional<View> pending;    // From kPendingViewPath.
  bool consul_available = false;  // Consul's leader responded, so `published` is known.
  std::optional<View> published;

  /// Returns whether a view newer than the saved one was published without this member.
  bool is_evicted() const;
  /// Returns whether the saved view is the published one and includes this member.
  bool is_current() const;
  /// Returns whether the member has no saved view and is not in this epoch's published view.
  bool can_only_join() const;
  /// Returns whether any member is known to have served in the saved view.
  bool was_served() const;
  /// Returns the published view's current and evicted members that are not in `next`.
  std::vector<std::string> evicted_by(const View& next) const;
};

}  // namespace skep::agent::galera
