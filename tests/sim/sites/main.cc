// sites: deterministic simulation of two paired clusters. See README.md.
//
//   sites --runs N [--seed S]         Simulate N runs from seed S
//   sites --runs 1 --seed S --trace   Print the events of one run
//   sites --runs N --expect-failure   Exit with 0 only if a run fails
//   sites --runs N --no-checks        Ignore invariant violations

#include <algorithm>
#include <iostream>

#include "common/strings.h"
#include "tests/sim/sites/simulation.h"

int main(int count, char** values) {
  const std::vector<std::string> arguments(values + 1, values + count);
  const auto number = [&](const char* option, std::uint64_t otherwise) {
    const auto found = std::ranges::find(arguments, option);
    if (arguments.end() - found < 2) return otherwise;
    return skep::parse_integer<std::uint64_t>(found[1]).value_or(otherwise);
  };
  const bool expects_failure = skep::contains(arguments, "--expect-failure");
  const std::uint64_t first = number("--seed", 1);
  const std::uint64_t runs = number("--runs", 1'000);

  std::map<std::string, std::uint64_t> totals;
  for (std::uint64_t seed = first; seed < first + runs; ++seed) {
    const auto outcome = skep::sim::sites::simulate(seed);
    if (skep::contains(arguments, "--trace")) std::cout << skep::join(outcome.trace, "\n") << '\n';
    if (!outcome.violation.empty() && !skep::contains(arguments, "--no-checks")) {
      std::cout << "FAILED seed=" << seed << " invariant=" << outcome.violation << '\n';
      return expects_failure ? 0 : 1;
    }
    for (const auto& [what, times] : outcome.counts) totals[what] += times;
  }
  std::cout << runs << " runs, and no run failed\n";
  for (const auto& [what, times] : totals) std::cout << "  " << what << ": " << times << '\n';
  // Otherwise the invariants would have had nothing to check.
  const bool has_promoted = totals["planned promotion"] > 0 && totals["forced promotion"] > 0;
  return expects_failure || (runs >= 100 && !has_promoted) ? 1 : 0;
}
