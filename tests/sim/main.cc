// sim: deterministic simulation of a whole cluster in one process. See README.md.

#include <chrono>
#include <cinttypes>
#include <cstdio>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/random.h"
#include "tests/sim/batch.h"
#include "tests/sim/command_line.h"
#include "tests/sim/operation_test.h"
#include "tests/sim/shrink.h"
#include "tests/sim/summary.h"

namespace skep::sim {
namespace {

constexpr int kUsageError = 2;

/// mutants/run reads the seed and the invariant from this line.
void print_violation(const Options& options, const Violation& violation) {
  std::printf("FAILED seed=%" PRIu64 " invariant=%s %s\n", options.seed,
              violation.invariant.c_str(), violation.message.c_str());
}

int replay(const CommandLine& command) {
  Options options = command.options;
  if (command.trace) options.tracing = Tracing::Print;
  const RunResult result = simulate(options);
  print(result.stats);
  if (result.violation) {
    print_violation(options, *result.violation);
    return 1;
  }
  std::puts("passed");
  return 0;
}

void print_failure(const Options& options, const Violation& violation, bool may_shrink) {
  // Shrinking repeats the run dozens of times, which is too slow with --fault-minutes.
  const bool shrinks = may_shrink && options.faults.fault_minutes == 0 &&
                       options.operation.empty() && !options.standby;
  Options shown = shrinks ? shrink(options, violation) : options;
  shown.tracing = Tracing::Tail;
  const RunResult result = simulate(shown);
  for (const std::string& line : result.trace_tail) std::puts(line.c_str());
  print_violation(options, violation);
  if (!options.operation.empty()) return;  // The message has the command.
  std::printf("  replay: sim %s --trace\n", to_arguments(options).c_str());
  if (shown.faults.disabled != options.faults.disabled) {
    std::printf("  simplified, as shown above: sim %s --trace\n", to_arguments(shown).c_str());
  }
}

Result<Batch> make_batch(const CommandLine& command) {
  Batch batch{.jobs = command.jobs, .stop_at_first_failure = command.expect_failure};
  if (!command.options.operation.empty()) {
    batch.runs = list_operation_tests(command.options, command.runs);
    return batch;
  }
  if (!command.regressions_file.empty() && !command.expect_failure && !command.options.standby) {
    auto regressions = read_runs(command.regressions_file, command.options);
    if (!regressions) return std::move(regressions).error();
    batch.runs = std::move(*regressions);
    for (Options& run : batch.runs) run.swarm = run.swarm.value_or(protocol::SwarmKind::Native);
  }
  for (std::uint64_t i = 0; i < command.runs; ++i) {
    batch.runs.emplace_back(command.options).seed += i;
  }
  return batch;
}

/// Returns the arguments of the runs that are known not to converge.
Result<std::set<std::string>> read_safe_stops(const CommandLine& command) {
  std::set<std::string> arguments;
  if (command.safe_stops_file.empty()) return arguments;
  ASSIGN_OR_RETURN(const auto runs, read_runs(command.safe_stops_file, {}));
  for (const Options& run : runs) arguments.insert(to_arguments(run));
  return arguments;
}

int simulate_batch(CommandLine command) {
  if (!command.has_seed) command.options.seed = SystemRandom().next() >> 16U;
  const auto batch = make_batch(command);
  const auto safe_stops = read_safe_stops(command);
  if (!batch || !safe_stops) {
    std::fprintf(stderr, "sim: %s\n", (batch ? safe_stops.error() : batch.error()).message.c_str());
    return kUsageError;
  }
  std::printf("first seed %" PRIu64 "\n", command.options.seed);
  std::fflush(stdout);
  const auto start = std::chrono::steady_clock::now();
  BatchResult result = run_batch(*batch);
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;

  if (command.expect_failure) {
    if (result.failures.empty()) {
      std::puts(result.worker_crashed ? "a worker crashed" : "no run failed");
      return 1;
    }
    const FailedRun& first = result.failures.front();
    print_violation(batch->runs[first.index], first.violation);
    return 0;
  }
  const std::size_t skipped = std::erase_if(result.failures, [&](const FailedRun& run) {
    return run.violation.invariant == "convergence" &&
           safe_stops->contains(to_arguments(batch->runs[run.index]));
  });
  // Failures in one batch usually share a cause, so only the first is shrunk.
  for (const FailedRun& run : result.failures) {
    print_failure(batch->runs[run.index], run.violation, &run == result.failures.data());
  }
  print(result.stats);
  std::printf("%.1f runs per second\n", static_cast<double>(result.stats.runs) / elapsed.count());
  std::vector<std::string> problems = coverage_gaps(result.stats, command);
  if (result.worker_crashed) problems.emplace_back("a worker crashed");
  for (const std::string& problem : problems) std::printf("FAILED %s\n", problem.c_str());
  const std::size_t failed = result.failures.size() + problems.size();
  const std::string known = skipped > 0 ? ", " + std::to_string(skipped) + " skipped" : "";
  std::printf("%" PRIu64 " passed, %zu failed%s\n",
              result.stats.runs - result.failures.size() - skipped, failed, known.c_str());
  return failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace skep::sim

int main(int argc, char** argv) {
  using namespace skep::sim;
  const auto command = parse_command_line({argv + 1, argv + argc});
  if (!command) {
    std::fputs(kUsage, stderr);
    return kUsageError;
  }
  return command->runs > 0 ? simulate_batch(*command) : replay(*command);
}
