// The host that `skep-agent inspect` checks.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "protocol/report/check_result.h"

namespace skep::agent::inspect {

using protocol::Check;
using protocol::CheckResult;
using protocol::CheckResults;

struct Host {
  Context context;      // With the spec that the node is going to get.
  std::string scratch;  // A temporary directory. Checks write nowhere else.
  std::function<EffectResult(const Effect&)> execute;
  bool enrolled = false;  // An installed agent has accepted a spec.

  std::vector<EffectResult> execute_all(const std::vector<Effect>& probes) const;
  /// Returns the results that the reconciler's decide() expects.
  std::vector<EffectResult> observe(const Reconciler& reconciler) const;
  /// Returns how an operator runs `command` on this host: "skep ssh sw1 -- COMMAND".
  std::string remote(const std::string& command) const;
};

/// Returns a failure if `error` has a reason. Otherwise only an observation has failed, and the
/// result is a warning with Reason::NotChecked.
CheckResult from_error(Check check, const Error& error);

}  // namespace skep::agent::inspect
