#include "tests/sim/shrink.h"

namespace skep::sim {

Options shrink(Options options, const Violation& violation) {
  const Tally original = World(options).run().tally;
  for (const auto& [fault, count] : original.faults) {
    options.climate.calm.push_back(fault);
    const auto found = World(options).run().violation;
    if (!found || found->invariant != violation.invariant) options.climate.calm.pop_back();
  }
  return options;
}

}  // namespace skep::sim
