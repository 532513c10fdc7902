// LastView: the Primary's last view, and whether anybody served in it.
//
// After an outage mariadbd forms the last view again by itself, from gvwstate.dat, and goes on from
// the highest position among its members.  Three things may be wrong with that, and rows be lost:
//
// A member that the group went on without is heard.  Galera takes its word for where the history
// stands, and drops what was committed since (seen at the first try: sixty rows;
// tests/e2e/walks/loss/42-left-behind). So it must learn that there was a later view, end, and
// begin as one that only joins; and who was in that view does not begin again before.
//
// A member outlived that view, without a majority.  Its word counts alone, too, and it drops what
// was on its way when the majority went, which another may have committed (seen at the third try;
// tests/e2e/walks/loss/44-survivor).  So where one of a view has ended, all end before any begins.
//
// Nobody served in that view: its only member that stood as high as the group left it before
// another had its rows (simulation, 700466).  So the members that serve tell Consul of each view,
// and a smaller group of which nobody told does not form again; a recovery looks at all positions.
//
// And Galera forms it only where exactly its members hear each other: whoever else is there by then
// keeps them from it for as long as it waits for a Primary (seen: 75 s).  So that one comes later.
//
// Views are ordered by the number in their id, which rises with every view of one group and begins
// again with each seed (seen: 13 before, and 2 after).  What Consul has may be old, so it counts
// only beside what the member itself saved.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/position.h"

namespace skep::agent::galera {

constexpr std::string_view kViewKey = "/v1/kv/skep/galera/view";
/// In the data folder, from a member's first Primary view until it stops in order.
constexpr std::string_view kSavedView = "gvwstate.dat";
/// A view that was served in while Consul had no leader to be told.
constexpr std::string_view kPendingViewPath = "/var/lib/skep/view";

/// A member that is parted from its group and from Consul's leader ends after so long.
constexpr Duration kIsolationTimeout{30'000};
/// By then it has, counted from when others find it silent: its loss was noticed before, and both
/// look every second.
constexpr Duration kIsolatedPeerTimeout{2 * kIsolationTimeout};

/// So many that were left behind are remembered, the latest first.
constexpr std::size_t kMaxEvicted = 16;

using protocol::SavedView;

/// Of kSavedView; nothing: cut.
std::optional<SavedView> parse_saved_view(std::string_view text);

/// One in which somebody served.
struct View {
  Epoch epoch = 0;  // numbers begin again with each seed
  std::uint64_t number = 0;
  std::string uuid;
  std::vector<std::string> addresses;  // "10.77.0.11:3306", where clients reach its members
  /// Where members of views before it live, or lived, that have not come back: skep.yaml may have
  /// lost their names meanwhile.
  std::vector<std::string> evicted;

  bool has(const std::string& address) const;
  bool matches(const SavedView& saved) const { return number == saved.number && uuid == saved.uuid; }
  bool is_after(const View& other) const;
  bool operator==(const View&) const = default;
};

/// "EPOCH NUMBER UUID ADDRESS... -BEHIND..."; nothing: not written by this, or by nobody yet.
std::optional<View> parse_view(std::string_view text);
std::string serialize(const View& view);

/// What this member and Consul know, held together.
struct LastView {
  std::string self;  // its address
  Epoch epoch = 0;
  Epoch started_epoch = 0;  // the last in which it seeded or joined (start.cc)
  std::optional<SavedView> saved;
  std::optional<View> pending;  // here
  bool consul_available = false;  // whether there was one, which only its leader knows
  std::optional<View> published;

  /// There was a later one, without this member.
  bool is_evicted() const;
  /// It is in the last one that anybody told of.
  bool is_current() const;
  /// It can only join: it has none, and is not in the last that anybody told of.
  bool can_only_join() const;
  /// Somebody served in the one that this member saved.
  bool was_served() const;
  /// Who is left behind by `next`: of what was told, all who are not in it.
  std::vector<std::string> evicted_by(const View& next) const;
};

}  // namespace skep::agent::galera
