// Decides when a problem fires an alert and when that alert resolves. Firing alerts are stored in
// the ledger (the coordinator's database), so that a restarted service does not repeat them.

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/alerts/problem.h"
#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {

/// How long a problem must last before it fires. A restarted member is back sooner.
inline constexpr Duration kAlertFireDelay{10'000};
/// How long a problem must be absent before it resolves, so that flapping causes only one alert.
inline constexpr Duration kAlertResolveDelay{30'000};
/// How long a resolved alert is kept from firing again as a warning with the same cause.
inline constexpr Duration kAlertCooldown{300'000};
/// The rate limit for new alerts. Cluster-wide alerts are never delayed by it.
inline constexpr std::size_t kMaxAlertsPerWindow = 10;
inline constexpr Duration kAlertWindow{60'000};

struct Alert {
  Problem problem;
  bool firing = true;  // False if the problem is resolved.
  Utc since;
  std::size_t pending = 0;  // How many other alerts the rate limit or the cooldown is delaying.
};

class AlertTracker {
 public:
  /// Restores the firing alerts from `facts`, the ledger's key-value entries.
  explicit AlertTracker(const Facts& facts);

  struct Update {
    std::vector<Alert> alerts;
    FactUpdates facts;  // To be written to the ledger once the alerts have been delivered.
  };
  /// Which problems the caller cannot observe at the moment. Their alerts are not resolved.
  enum class Unknown : std::uint8_t {
    Nothing,
    Health,        // All without Trait::KnownAtStart.
    MaybePlanned,  // Also all without Trait::NeverPlanned, and those do not fire either.
    All,
  };
  /// Takes all current problems, and returns the alerts that fire, become critical or resolve.
  Update update(const std::vector<Problem>& problems, Now now, Unknown unknown = Unknown::Nothing);

  /// Returns the alerts that have fired and are not resolved, with their current details.
  std::vector<Alert> firing() const;

 private:
  struct Entry {
    Problem problem;  // As it was when the alert fired.
    Utc since;
    std::optional<Tick> first_seen;  // Empty if restored from the ledger.
    std::optional<Tick> absent_since;
    bool firing = false;
    bool escalated = false;  // Became critical after it fired.
    std::optional<Problem> latest{};
  };
  /// Returns true if neither the cooldown nor the rate limit delays an alert for `problem`.
  bool may_fire(const Problem& problem, Tick now);

  std::map<std::string, Entry> entries_;     // By alert_key().
  std::map<std::string, Tick> resolved_at_;  // For the cooldown, by alert and cause.
  std::deque<Tick> recently_fired_;          // Within the last kAlertWindow.
};

/// Returns the key that identifies `problem` and its alert, as "NODE/REASON/SUBJECT".
std::string alert_key(const Problem& problem);

/// Returns the payload for notifiers, as described by packaging/schema/alert.json.
void alert_fields(Fields& f, const std::string& cluster, const Alert& alert, Utc now);

/// Returns the alert_key() of a payload, or `document` itself if it is not JSON.
std::string alert_key_from_json(const std::string& document);

/// Returns the ledger updates that make the service send the alert payloads in `documents` again
/// after it restarts. The payloads must be in sending order.
FactUpdates facts_for_undelivered(const std::vector<std::string>& documents);

}  // namespace skep::coordinator
