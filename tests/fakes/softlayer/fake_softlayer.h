// An in-memory SoftLayer account that implements the REST API for guests and their transactions,
// prices, SSH keys, tags and user data.
//
// The caller supplies the time. `inject_fault` chooses a fault for each call, and `choose_behavior`
// the behavior of each guest.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/time.h"
#include "tests/fakes/softlayer/fake_softlayer_query.h"

namespace skep::fakes {

struct ApiRequest {
  std::string method;  // "GET"
  std::string target;  // "/rest/v3.1/SoftLayer_Account/getVirtualGuests.json?objectMask=..."
  std::string authorization;
  std::string body;
};

struct ApiReply {
  int status = 200;
  std::string body;
  std::map<std::string, std::string> headers;
  bool unreachable = false;  // The connection could not be established.
  bool lost = false;         // The connection broke before the reply arrived.
};

/// A fault in one call. With a *Before fault the call has no effect; with an *After fault it does.
enum class ApiFault : std::uint8_t {
  None,
  Unreachable,  // The request never arrives.
  LostBefore,   // The connection is reset.
  LostAfter,
  ErrorBefore,  // Status 500 without an exception code.
  ErrorAfter,
  EmptyBefore,  // Status 200 with an empty body.
  EmptyAfter,
  InternalBefore,  // Status 200 with {"error": "Internal Error"}.
  InternalAfter,
  Html,           // A proxy's error page. No effect.
  RateLimited,    // No effect.
  FilterIgnored,  // The object filter is ignored.
  PageRepeats,    // A page contains one entry twice and omits another.
  NoUserData,     // The reply omits user data.
  TokenExpired,   // No effect.
};
inline constexpr ApiFault kLastApiFault = ApiFault::TokenExpired;
/// Returns a name such as "lost-after".
const char* to_string(ApiFault fault);

/// How one guest behaves after it is ordered.
struct GuestBehavior {
  Duration provisioning{15 * 60'000};
  bool dies = false;          // It disappears halfway through provisioning, for lack of capacity.
  bool stuck = false;         // A provisioning transaction never finishes.
  Duration listing_delay{0};  // The time from the order until it is listed.
  Duration reclaim{60'000};   // The time from its cancellation until it disappears.
};

class FakeSoftLayer {
 public:
  using Json = nlohmann::json;

  struct FakeGuest {
    std::int64_t id = 0;
    Json order;  // The order template.
    Tick at;
    GuestBehavior behavior;
    std::string user_data;
    std::vector<std::string> tags;
    std::string note;
    bool on = true;
    std::optional<Tick> busy_until;  // The end of a transaction such as a reboot.
    std::string busy_with;
    std::optional<Tick> cancelled;
    std::string public_address;
    std::string private_address;

    std::string hostname() const { return order.value("hostname", ""); }
    std::string domain() const { return order.value("domain", ""); }
  };

  struct FakeKey {
    std::int64_t id = 0;
    std::string label;
    std::string text;
    std::string fingerprint;
    std::string notes;
  };

  struct FakePlacementGroup {
    std::string name;
    std::int64_t router = 0;
  };

  FakeSoftLayer(std::string user, std::string key);

  ApiReply handle(const ApiRequest& request, Tick now);

  std::function<ApiFault(const ApiRequest&)> inject_fault;
  std::function<GuestBehavior(const std::string& hostname)> choose_behavior;
  /// Optional hooks, for example to start and stop a real machine for each guest.
  std::function<void(FakeGuest&)> on_created;
  std::function<void(const FakeGuest&)> on_cancelled;
  std::function<void(const FakeGuest&)> on_power_changed;

  /// Computes a public key's MD5 fingerprint. If unset, a simple hash in the same format is used.
  std::function<std::string(const std::string& text)> fingerprint;

  /// Returns the guests that exist and are not cancelled.
  std::vector<FakeGuest> billed(Tick now) const;
  FakeGuest* find(std::int64_t id);
  /// Adds a guest as if another client had ordered it, and returns its ID.
  std::int64_t add_guest(const std::string& hostname, const std::string& domain,
                         const std::string& user_data, Tick now);
  std::uint64_t calls() const { return calls_; }
  std::uint64_t orders() const { return orders_; }
  const std::map<std::int64_t, FakeKey>& keys() const { return keys_; }
  std::uint64_t max_calls_per_second = 0;  // 0 means no limit.
  std::string bearer;               // An IAM token that is accepted in addition to the API key.
  std::set<std::string> forbidden;  // Methods that the user may not call.

 private:
  struct Call;
  const query::Target& cached_target(const std::string& address);
  ApiReply dispatch(const Call& call, Tick now);
  ApiReply handle_account(const Call& call, Tick now);
  ApiReply handle_keys(const Call& call);
  ApiReply handle_guests(const Call& call, Tick now);
  ApiReply handle_guest(const Call& call, FakeGuest& guest, Tick now);
  ApiReply handle_placement(const Call& call);
  Json guests_in_group(std::int64_t id) const;
  ApiReply handle_tags(const Call& call);
  static void set_tags(FakeGuest& guest, std::string text);
  ApiReply handle_orders(const Call& call, Tick now);
  std::optional<ApiReply> check_order(const Json& order) const;
  ApiReply create(const Json& order, Tick now);
  ApiReply list(const Call& call, const std::string& root, std::vector<Json> all) const;
  ApiReply create_key(const Json& arguments);
  void count_call(Tick now);

  std::string user_;
  std::string key_;
  std::map<std::int64_t, FakeGuest> guests_;
  std::map<std::int64_t, FakeKey> keys_;
  std::map<std::int64_t, FakePlacementGroup> groups_;
  std::int64_t next_ = 100'001;
  std::uint64_t calls_ = 0;
  std::uint64_t orders_ = 0;
  std::map<std::string, query::Target> targets_;  // A cache of parsed URLs.
  std::vector<Tick> last_second_;
};

}  // namespace skep::fakes
