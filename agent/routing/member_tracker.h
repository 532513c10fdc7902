// Turns the probes of one member into a verdict that does not flap.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/routing/probe.h"
#include "protocol/report/routing_status.h"

namespace skep::agent::routing {

using protocol::Usability;

/// What is known from sources other than the member itself.
struct Expectation {
  std::string_view state_uuid;
  std::int64_t high_water_mark = -1;  // A member that starts below this seqno lacks committed rows.
  std::int64_t newest_seqno = -1;     // The highest that any member has reported.
  bool absent = false;                // It has left the view, or its process has exited.
};

struct Finding {
  Usability usability = Usability::Unknown;
  std::string evidence{};
  /// Synced, but behind the high-water mark. That is no reason to move the writer: after a
  /// partition, a member that is new to this node may have served the others all along.
  bool catching_up = false;
};

class MemberTracker {
 public:
  /// Records a probe. A rejected login or certificate counts against the member only if it lasts
  /// while probes of other members succeed.
  void add(Result<Sample> probe, const Expectation& expected, Tick now);

  const Finding& verdict() const { return verdict_; }
  /// Returns whether the latest probe contradicts the verdict, which may therefore change soon.
  bool is_changing() const { return changing_since_.has_value(); }
  /// Returns the latest sample if it is from within the Primary component. It outlasts failed
  /// probes until they change the verdict.
  const std::optional<Sample>& sample() const { return sample_; }
  /// Returns why the latest probe could not log in, or could not read a usable member's tables.
  const std::optional<Error>& access_error() const { return access_error_; }

 private:
  Finding judge(const Sample& sample, const Expectation& expected, Tick now);
  void update_verdict(Finding finding, Tick now);

  Finding verdict_;
  Usability last_finding_ = Usability::Unknown;
  std::optional<Tick> changing_since_;
  std::optional<Sample> sample_;
  std::optional<Error> access_error_;
  std::optional<Tick> denied_since_;
  /// A seqno that another member had at `lag_since_`. The member lags until it gets there.
  std::int64_t lag_target_ = -1;
  Tick lag_since_{};
};

}  // namespace skep::agent::routing
