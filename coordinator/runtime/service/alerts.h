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
#include "coordinator/runtime/service/problem.h"

namespace skep::coordinator {

/// What is wrong is told after it has held for so long: a member that is restarted is back by then.
/// And its end after so long without it: what flickers is one trouble.
inline constexpr Duration kAlertFireDelay{10'000};
inline constexpr Duration kAlertResolveDelay{30'000};
/// The same trouble is told again no sooner after its end.
inline constexpr Duration kAlertCooldown{300'000};
/// Beginnings told in a minute: who gets more reads none of them.
inline constexpr std::size_t kMaxAlertsPerWindow = 10;
inline constexpr Duration kAlertWindow{60'000};

struct Alert {
  Problem problem;
  bool firing = true;  // else it ended
  Utc since;
  std::size_t pending = 0;  // others wait: so many were told in the last minute already
};

class AlertTracker {
 public:
  /// Restores the alerts in fact::kActiveAlert.
  explicit AlertTracker(const Facts& facts);

  struct Update {
    std::vector<Alert> alerts;
    FactUpdates facts;  // To be written to the ledger once the alerts have been delivered.
  };
  /// What else may hold, though it is not among the concerns: it does not end then.
  enum class Unknown : std::uint8_t { Nothing, Health, AllButAvailability, All };
  Update update(const std::vector<Problem>& problems, Now now, Unknown unknown = Unknown::Nothing);

  /// Told and not ended.
  std::size_t firing_count() const;

 private:
  struct Entry {
    Problem problem;
    Utc since;                       // by the wall
    std::optional<Tick> first_seen;  // nothing: before this service started
    std::optional<Tick> absent_since;
    bool firing = false;
    bool escalated = false;  // critical since it was told
  };
  bool may_fire(const Problem& problem, Tick now);

  std::map<std::string, Entry> entries_;   // By alert_key().
  std::map<std::string, Tick> resolved_at_;  // when a key's last end was told
  std::deque<Tick> recently_fired_;              // begins of the last kAlertWindow
};

/// Returns the identity of `concern` as "NODE/REASON/SUBJECT".
std::string alert_key(const Problem& problem);

/// What a webhook is sent, and a command finds on its stdin.
Json alert_document(const std::string& cluster, const Alert& alert, Utc now);

/// Of such a document: alerts with the same one are of one trouble.  Other text is its own.
std::string alert_key_from_json(const std::string& document);

/// Facts by which the next service tells what this one has left: documents in their order.
FactUpdates facts_for_undelivered(const std::vector<std::string>& documents);

}  // namespace skep::coordinator
