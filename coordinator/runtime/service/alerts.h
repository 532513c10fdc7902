// Alerts: which concerns are told, once when they begin and once when they end.  Pure.
//
// A concern is told after it has held for kAlertAfter, and its end after it was gone
// for kAlertGone: what flickers is one concern.  What was heard is on record, so that a
// service that starts again repeats nothing.

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/time.h"
#include "coordinator/model/facts.h"
#include "coordinator/runtime/service/concern.h"

namespace skep::coordinator {

/// What is wrong is told after it has held for so long: a member that is restarted is back by then.
/// And its end after so long without it: what flickers is one trouble.
inline constexpr Duration kAlertAfter{10'000};
inline constexpr Duration kAlertGone{30'000};
/// The same trouble is told again no sooner after its end.
inline constexpr Duration kAlertRests{300'000};
/// Beginnings told in a minute: who gets more reads none of them.
inline constexpr std::size_t kAlertsMost = 10;
inline constexpr Duration kAlertWindow{60'000};

struct Alert {
  Concern concern;
  bool begins = true;  // else it ended
  Utc since;
  std::size_t more = 0;  // others wait: so many were told in the last minute already
};

class Alerts {
 public:
  /// Restores the alerts in fact::kActiveAlert.
  explicit Alerts(const Facts& facts);

  struct Told {
    std::vector<Alert> alerts;
    FactUpdates facts;  // To be written to the ledger once the alerts have been delivered.
  };
  /// What else may hold, though it is not among the concerns: it does not end then.
  enum class Unknown : std::uint8_t { Nothing, Health, AllButServes, All };
  Told on(const std::vector<Concern>& concerns, Now now, Unknown unknown = Unknown::Nothing);

  /// Told and not ended.
  std::size_t standing() const;

 private:
  struct Held {
    Concern concern;
    Utc since;                       // by the wall
    std::optional<Tick> first_seen;  // nothing: before this service started
    std::optional<Tick> gone_since;
    bool told = false;
    bool grew = false;  // critical since it was told
  };
  bool may_tell(const Concern& concern, Tick now);

  std::map<std::string, Held> held_;   // By alert_key().
  std::map<std::string, Tick> ended_;  // when a key's last end was told
  std::deque<Tick> told_;              // begins of the last kAlertWindow
};

/// Returns the identity of `concern` as "NODE/REASON/SUBJECT".
std::string alert_key(const Concern& concern);

/// What a webhook is sent, and a command finds on its stdin.
Json alert_document(const std::string& cluster, const Alert& alert, Utc now);

/// Of such a document: alerts with the same one are of one trouble.  Other text is its own.
std::string trouble_in(const std::string& document);

/// Facts by which the next service tells what this one has left: documents in their order.
FactUpdates facts_of_untold(const std::vector<std::string>& documents);

}  // namespace skep::coordinator
