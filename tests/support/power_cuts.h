// CutEverywhere: the power fails at every effect of a run; taken up again, it must end the same.
//
// Each effect is cut before it is begun; each that changes something once more in
// its middle, where the host is left with what a tool leaves that was killed.
//
// A host has:  Answer carry_out(const Effect&);   void cut_during(const Effect&);
//              void power_cut();   and may have  void wait(Duration)  for rooms that wait.

#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/reconcile/runner.h"

namespace skep::support {

using Reconcilers = std::vector<std::unique_ptr<agent::Reconciler>>;

/// Waits that a run may have before it is taken to wait for ever.
constexpr int kMaxWaits = 200;

/// One pass of one room.
template <typename Host>
Result<agent::Runner::Outcome> run_pass(const agent::Reconciler& reconciler, Host& host,
                                const agent::WaitHistory& waited = {}) {
  agent::Runner runner(reconciler, waited);
  for (auto batch = runner.next_batch(); !batch.empty(); batch = runner.next_batch()) {
    for (const agent::Effect& effect : batch) runner.on_result(host.execute(effect));
  }
  return *runner.outcome();
}

/// The rooms in order, each until it is proved.  A wait lets the host's time pass.
template <typename Host>
Result<void> converge(const Reconcilers& reconcilers, Host& host) {
  for (const auto& reconciler : reconcilers) {
    for (int waits = 0;; ++waits) {
      auto outcome = run_pass(*reconciler, host);
      if (!outcome) return std::move(outcome).error().within(reconciler->name());
      const auto* wait = std::get_if<agent::Wait>(&*outcome);
      if (wait == nullptr) break;
      if (waits == kMaxWaits) {
        return Error{Code::TimedOut, std::string(reconciler->name()) + ": waits for " + wait->message};
      }
      if constexpr (requires { host.wait(wait->recheck_after); }) host.wait(wait->recheck_after);
    }
  }
  return {};
}

enum class Cut { Before, During };
enum class CutResult { Cut, Probe, Finished };

/// Carries out so many effects, then the power fails.  Met::Look: a look has no middle,
/// nothing was cut.  Met::End: the rooms had ended before.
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

/// The same for a test that cuts in its own way: a look is cut, too.  True when the rooms had
/// ended.
template <typename Host>
bool converge_until_cut(const Reconcilers& reconcilers, Host& host, int effects, Cut cut) {
  const CutResult result = run_to_cut(reconcilers, host, effects, cut);
  if (result == CutResult::Probe) host.power_cut();
  return result == CutResult::Finished;
}

/// `fresh` makes the host as it is before the first run, `state` says what must be
/// the same in the end.  Gives the number of effects of the undisturbed run.
template <typename Host>
int cut_at_every_effect(const std::function<std::unique_ptr<Host>()>& make_host, const Reconcilers& reconcilers,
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
