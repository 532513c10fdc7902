// Runs reconcilers against a fake host, optionally with a power cut at each effect.
//
// The power is cut before each effect, and again in the middle of each effect that changes
// something. After every cut, the reconcilers must converge on the same final state.
//
// A Host provides execute(const Effect&), cut_during(const Effect&) and power_cut(). If it also
// provides wait(Duration), its time advances while a reconciler waits.

#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/reconcile/runner.h"

namespace skep::support {

using Reconcilers = std::vector<std::unique_ptr<agent::Reconciler>>;

/// A reconciler that waits more often than this is considered stuck.
constexpr int kMaxWaits = 200;

/// Runs one pass of one reconciler.
template <typename Host>
Result<agent::Runner::Outcome> run_pass(const agent::Reconciler& reconciler, Host& host,
                                        const agent::WaitHistory& waited = {}) {
  agent::Runner runner(reconciler, waited);
  for (auto batch = runner.next_batch(); !batch.empty(); batch = runner.next_batch()) {
    for (const agent::Effect& effect : batch) runner.on_result(host.execute(effect));
  }
  return *runner.outcome();
}

/// Runs the reconcilers in order, each until it is ready. Returns the first error.
template <typename Host>
Result<void> converge(const Reconcilers& reconcilers, Host& host) {
  for (const auto& reconciler : reconcilers) {
    for (int waits = 0;; ++waits) {
      auto outcome = run_pass(*reconciler, host);
      if (!outcome) return std::move(outcome).error().within(reconciler->name());
      const auto* wait = std::get_if<agent::Wait>(&*outcome);
      if (wait == nullptr) break;
      if (waits == kMaxWaits) {
        return Error{Code::TimedOut, std::string(reconciler->name()) + ": " + wait->message};
      }
      if constexpr (requires { host.wait(wait->recheck_after); }) host.wait(wait->recheck_after);
    }
  }
  return {};
}

enum class Cut { Before, During };
enum class CutResult { Cut, Probe, Finished };

/// Executes `effects` effects and cuts the power at the next one. Without cutting, returns Probe if
/// Cut::During falls on a read-only effect, and Finished if the reconcilers finish first.
template <typename Host>
CutResult run_to_cut(const Reconcilers& reconcilers, Host& host, int effects, Cut cut) {
  int done = 0;
  for (const auto& reconciler : reconcilers) {
    for (int waits = 0; waits <= kMaxWaits; ++waits) {
      agent::Runner runner(*reconciler);
      while (auto effect = runner.next()) {
        if (done++ == effects) {
          if (cut == Cut::During && !runner.is_changing()) return CutResult::Probe;
          if (cut == Cut::During) host.interrupt(*effect);
          host.power_cut();
          return CutResult::Cut;
        }
        runner.on_result(host.execute(*effect));
      }
      const auto& outcome = *runner.outcome();
      if (!outcome) {
        ADD_FAILURE() << reconciler->name() << ": " << outcome.error().message;
        return CutResult::Finished;
      }
      const auto* wait = std::get_if<agent::Wait>(&*outcome);
      if (wait == nullptr) break;
      if constexpr (requires { host.wait(wait->recheck_after); }) host.wait(wait->recheck_after);
    }
  }
  return CutResult::Finished;
}

/// Like run_to_cut(), but also cuts the power at a probe. Returns true if the reconcilers finished.
template <typename Host>
bool converge_until_cut(const Reconcilers& reconcilers, Host& host, int effects, Cut cut) {
  const CutResult result = run_to_cut(reconcilers, host, effects, cut);
  if (result == CutResult::Probe) host.power_cut();
  return result == CutResult::Finished;
}

/// Tries every possible cut, each on a new host from `make_host`, and expects `state` to end up as
/// it does without a cut. Returns the number of effects in the uninterrupted run.
template <typename Host>
int cut_at_every_effect(const std::function<std::unique_ptr<Host>()>& make_host,
                        const Reconcilers& reconcilers,
                        const std::function<std::string(Host&)>& state) {
  const auto undisturbed = make_host();
  const auto first = converge(reconcilers, *undisturbed);
  EXPECT_TRUE(first) << first.error().message;
  if (!first) return 0;
  const std::string expected = state(*undisturbed);
  int effects = 0;
  for (bool finished = false; !finished; ++effects) {
    for (const Cut cut : {Cut::Before, Cut::During}) {
      SCOPED_TRACE((cut == Cut::Before ? "cut before effect " : "cut during effect ") +
                   std::to_string(effects));
      const auto host = make_host();
      const CutResult result = run_to_cut(reconcilers, *host, effects, cut);
      finished = result == CutResult::Finished;
      if (result == CutResult::Probe) continue;
      const auto resumed = converge(reconcilers, *host);
      EXPECT_TRUE(resumed) << resumed.error().message;
      if (resumed) {
        EXPECT_EQ(state(*host), expected);
      }
      if (testing::Test::HasFailure()) return effects;
    }
  }
  return effects - 1;
}

}  // namespace skep::support
