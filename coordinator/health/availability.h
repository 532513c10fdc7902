// Keeps the record of when clients could write, and of the incidents in which they could not.
//
// Writes are unavailable while there is no usable writer, and while a commit would wait for a
// second or more. Only time that a coordinator has observed counts, for or against. A paired
// cluster counts only while it is the primary, and has no usable writer while it is closed.

#pragma once

#include <optional>
#include <string>

#include "coordinator/model/ledger/availability_history.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/availability_view.h"

namespace skep::coordinator {

/// The best explanation that the health checks have for an incident at this moment.
struct IncidentCause {
  int rank = 0;  // A higher one replaces a lower one. 0 if there is no explanation.
  ReasonCode reason = Reason::None;
  std::string text{};
};

class AvailabilityTracker {
 public:
  AvailabilityTracker() = default;
  explicit AvailabilityTracker(AvailabilityHistory history) : history_(std::move(history)) {}

  /// Accounts for the time since the last call. Call about once a second.
  void observe(const PolicyInput& input, const IncidentCause& cause);
  /// Call instead of observe() while the cluster is not meant to serve, or cannot be observed.
  void skip() { observing_since_.reset(); }

  /// Returns each incident once, when writes have been available for 30 s after it.
  std::optional<Incident> take_ended() { return std::exchange(ended_, std::nullopt); }
  const AvailabilityHistory& history() const { return history_; }

 private:
  void add_outage(Tick from, Tick to, Now now);

  AvailabilityHistory history_;
  std::optional<Tick> called_at_;
  Tick awake_since_{};  // The calls have been regular since then.
  std::optional<Tick> observing_since_;
  Tick counted_until_{};  // No outage before this is added again.
  /// Set while the last incident of `history_` may continue: when writes were last unavailable.
  std::optional<Tick> last_outage_;
  int cause_rank_ = 0;  // Of that incident.
  std::optional<Incident> ended_;
};

/// Sums `history` up to `now`.
AvailabilityView summarize_availability(const AvailabilityHistory& history, Utc now);

}  // namespace skep::coordinator
