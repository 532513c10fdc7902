// A SoftLayer account in memory that answers REST calls as the service does: keys,
// guests with their transactions and gaps, prices, tags, user data, both URL forms.
//
// Time is what the caller says.  Faults: `fate` says for each call what becomes of it; `fortune`
// for each guest.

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
  bool unreachable = false;  // nobody was there
  bool lost = false;       // what was said did not arrive
};

enum class ApiFault : std::uint8_t {
  None,
  Unreachable,       // not one byte arrived
  LostBefore,      // reset before it was heard
  LostAfter,       // done, and the answer lost
  ErrorBefore,     // 500 without a code, not done
  ErrorAfter,      // 500 without a code, done
  EmptyBefore,     // 200 and nothing, not done
  EmptyAfter,      // 200 and nothing, done
  InternalBefore,  // 200 and {"error": "Internal Error"}, not done
  InternalAfter,   // the same, done
  Html,            // a proxy's page, not done
  RateLimited,     // not done
  FilterIgnored,   // done as if no filter had been given
  PageRepeats,     // a list's page holds an entry twice, and another not at all
  NoUserData,      // user data is not told
  TokenExpired,    // not done
};
inline constexpr ApiFault kLastApiFault = ApiFault::TokenExpired;
/// "lost-after".
const char* to_string(ApiFault fault);

/// What becomes of one guest.
struct GuestBehavior {
  Duration provisioning{15 * 60'000};
  bool dies = false;         // accepted, and gone half-way: no capacity
  bool stuck = false;        // a transaction that never ends
  Duration listing_delay{0};        // listed only after so long
  Duration reclaim{60'000};  // from its cancellation until it is gone
};

class FakeSoftLayer {
 public:
  using Json = nlohmann::json;

  struct FakeGuest {
    std::int64_t id = 0;
    Json order;  // the template
    Tick at;
    GuestBehavior behavior;
    std::string user_data;
    std::vector<std::string> tags;
    std::string note;
    bool on = true;
    std::optional<Tick> busy_until;  // a reboot, a reload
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

  FakeSoftLayer(std::string user, std::string key);

  ApiReply handle(const ApiRequest& request, Tick now);

  std::function<ApiFault(const ApiRequest&)> inject_fault;
  std::function<GuestBehavior(const std::string& hostname)> choose_behavior;
  /// Told of a guest that is ordered or ends; what stands behind it starts and stops there.
  std::function<void(FakeGuest&)> on_created;
  std::function<void(const FakeGuest&)> on_cancelled;

  /// MD5 of a public key as the service computes it; without it, something as unlike for two keys.
  std::function<std::string(const std::string& text)> fingerprint;

  /// Billed now: ordered, alive and not cancelled.
  std::vector<FakeGuest> billed(Tick now) const;
  FakeGuest* find(std::int64_t id);
  /// Made by somebody else.
  std::int64_t add_guest(const std::string& hostname, const std::string& domain,
                     const std::string& user_data, Tick now);
  std::uint64_t calls() const { return calls_; }
  std::uint64_t orders() const { return orders_; }
  /// Calls within the busiest second so far.
  std::uint64_t peak_calls_per_second() const { return peak_calls_; }
  const std::map<std::int64_t, FakeKey>& keys() const { return keys_; }
  std::uint64_t max_calls_per_second = 0;  // 0: as many as come
  std::string bearer;               // a token that is let in besides
  std::set<std::string> forbidden;  // methods the account may not call

 private:
  struct Call;
  const query::Target& cached_target(const std::string& address);
  ApiReply dispatch(const Call& call, Tick now);
  ApiReply handle_account(const Call& call, Tick now);
  ApiReply handle_keys(const Call& call);
  ApiReply handle_guests(const Call& call, Tick now);
  ApiReply handle_guest(const Call& call, FakeGuest& guest, Tick now);
  ApiReply handle_tags(const Call& call);
  static void set_tags(FakeGuest& guest, std::string text);
  ApiReply handle_orders(const Call& call, Tick now);
  ApiReply create(const Json& order, Tick now);
  ApiReply list(const Call& call, const std::string& root, std::vector<Json> all) const;
  ApiReply create_key(const Json& arguments);
  void count_call(Tick now);

  std::string user_;
  std::string key_;
  std::map<std::int64_t, FakeGuest> guests_;
  std::map<std::int64_t, FakeKey> keys_;
  std::int64_t next_ = 100'001;
  std::uint64_t calls_ = 0;
  std::uint64_t orders_ = 0;
  std::map<std::string, query::Target> targets_;  // read so far
  std::vector<Tick> last_second_;
  std::uint64_t peak_calls_ = 0;
};

}  // namespace skep::fakes
