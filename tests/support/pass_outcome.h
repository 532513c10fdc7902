// Summarizes the result of a reconciler pass for assertions.
//
//   EXPECT_THAT(outcome_of(pass(reconciler, host)), WaitsWith(Reason::AwaitingConsulLeader));

#pragma once

#include <gmock/gmock.h>

#include <string>
#include <string_view>

#include "agent/reconcile/runner.h"
#include "common/explanation.h"

namespace skep::support {

inline std::string outcome_prefix(std::string_view state, ReasonCode reason) {
  return std::string(state) + " (" + std::string(to_string(reason)) + "): ";
}

/// Returns "refused (REASON): TEXT" or "failed (REASON): TEXT". TEXT includes the explanation.
inline std::string outcome_of(const Error& error) {
  return outcome_prefix(error.code == Code::Refused ? "refused" : "failed", error.reason) +
         full_text(error);
}

/// Returns "" if the reconciler is ready, "waiting (REASON): TEXT", or the outcome of the error.
inline std::string outcome_of(const Result<agent::Runner::Outcome>& outcome) {
  if (!outcome) return outcome_of(outcome.error());
  const auto* wait = std::get_if<agent::Wait>(&*outcome);
  if (wait == nullptr) return "";
  return outcome_prefix("waiting", wait->reason) + full_text(wait->message, wait->explanation);
}

/// Matches an outcome with this state and reason whose text contains `detail`.
inline testing::Matcher<std::string> HasOutcome(std::string_view state, ReasonCode reason,
                                                const std::string& detail) {
  return testing::AllOf(testing::StartsWith(outcome_prefix(state, reason)),
                        testing::HasSubstr(detail));
}
inline testing::Matcher<std::string> WaitsWith(ReasonCode reason, const std::string& detail = "") {
  return HasOutcome("waiting", reason, detail);
}
inline testing::Matcher<std::string> RefusesWith(ReasonCode reason,
                                                 const std::string& detail = "") {
  return HasOutcome("refused", reason, detail);
}
inline testing::Matcher<std::string> FailsWith(ReasonCode reason, const std::string& detail = "") {
  return HasOutcome("failed", reason, detail);
}

/// Returns what the reconcile loop passes to the runner once `wait` has lasted for `time`.
inline agent::WaitHistory waited_for(const agent::Wait& wait, Duration time) {
  return {.reason = wait.reason, .progress = wait.progress, .elapsed = time};
}

}  // namespace skep::support
