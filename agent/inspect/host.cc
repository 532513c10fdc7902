#include "agent/inspect/host.h"

#include "common/reasons/commands.h"

namespace skep::agent::inspect {

std::vector<EffectResult> Host::execute_all(const std::vector<Effect>& probes) const {
  std::vector<EffectResult> results;
  results.reserve(probes.size());
  for (const Effect& probe : probes) results.push_back(execute(probe));
  return results;
}

std::vector<EffectResult> Host::observe(const Reconciler& reconciler) const {
  std::vector<EffectResult> results = execute_all(reconciler.probes());
  for (const Effect& probe : reconciler.follow_up_probes(results))
    results.push_back(execute(probe));
  return results;
}

std::string Host::remote(const std::string& command) const {
  return "skep ssh " + context.spec.node.value + " -- " + command;
}

CheckResult from_error(Check check, const Error& error) {
  if (error.reason != Reason::None) return CheckResult::fail(check, error);
  return CheckResult::warn(
      check, Reason::NotChecked, "could not be checked",
      {.evidence = {error.message},
       .fix = {"Correct this error on the host, then run `skep check` again."}});
}

}  // namespace skep::agent::inspect
