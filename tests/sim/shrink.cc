#include "tests/sim/shrink.h"

namespace skep::sim {

Options shrink(Options options, const Violation& violation) {
  const Statistics original = simulate(options).stats;
  for (const auto& [fault, count] : original.faults) {
    options.faults.disabled.push_back(fault);
    const auto found = simulate(options).violation;
    if (!found || found->invariant != violation.invariant) options.faults.disabled.pop_back();
  }
  return options;
}

}  // namespace skep::sim
