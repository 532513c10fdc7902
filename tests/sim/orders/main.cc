// orders: deterministic simulation of ordering machines from SoftLayer.
//
//   orders --runs N [--seed S] [--jobs J]   Simulate N runs from seed S, in J processes
//   orders --runs 1 --seed S --trace        Print every event of one run
//   orders --runs N --expect-failure        Exit with 0 only if a run fails
//   orders --runs N --no-checks             Ignore invariant violations

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <limits>
#include <map>
#include <sstream>
#include <string>
#include <string_view>

#include "tests/sim/orders/simulation.h"
#include "tests/sim/orders/worker_processes.h"

namespace {

using skep::sim::orders::Outcome;
using skep::sim::orders::simulate;

constexpr std::uint64_t kNone = std::numeric_limits<std::uint64_t>::max();
constexpr std::string_view kFault = "fault:";

struct CommandLine {
  std::uint64_t runs = 1'000;
  std::uint64_t seed = 1;
  std::size_t jobs = 1;
  bool trace = false;
  bool expect_failure = false;
  bool unchecked = false;
};

/// Statistics over many runs.
struct Totals {
  std::map<std::string, std::uint64_t> counts;
  std::uint64_t failed_seed = kNone;  // A shard stops at its first failure.
};

// Lets the SIGABRT handler report the seed when a CHECK fails.
std::atomic<std::uint64_t> current_seed{0};

void on_abort(int /*signal*/) {
  std::fprintf(stderr, "aborted at seed %llu\n",
               static_cast<unsigned long long>(current_seed.load()));
  std::signal(SIGABRT, SIG_DFL);
  std::abort();
}

void add(Totals& totals, const Outcome& outcome) {
  ++totals.counts["runs"];
  totals.counts["orders"] += outcome.orders;
  totals.counts["crashes"] += outcome.crashes;
  totals.counts["cancelled"] += outcome.cancelled;
  totals.counts["settled"] += outcome.settled;
  totals.counts["stopped"] += outcome.stopped;
  totals.counts["unknown"] += outcome.unknown ? 1 : 0;
  totals.counts["unknown_without_lost"] += outcome.unknown && !outcome.lost_replies ? 1 : 0;
  for (const auto& [fault, count] : outcome.faults) {
    totals.counts[std::string(kFault) + skep::fakes::to_string(fault)] += count;
  }
}

std::string run_shard(const CommandLine& command, std::size_t number) {
  std::signal(SIGABRT, on_abort);
  Totals totals;
  for (std::uint64_t i = number; i < command.runs && totals.failed_seed == kNone;
       i += command.jobs) {
    current_seed = command.seed + i;
    const Outcome outcome = simulate(command.seed + i, command.trace);
    for (const std::string& line : outcome.trace) std::cout << line << '\n';
    if (!outcome.violations.empty() && !command.unchecked) totals.failed_seed = command.seed + i;
    add(totals, outcome);
  }
  std::ostringstream text;
  text << totals.failed_seed << '\n';
  for (const auto& [name, count] : totals.counts) text << name << ' ' << count << '\n';
  return text.str();
}

void add(Totals& totals, const std::string& shard) {
  std::istringstream text(shard);
  std::uint64_t failed_seed = kNone;
  text >> failed_seed;
  totals.failed_seed = std::min(totals.failed_seed, failed_seed);
  std::string name;
  for (std::uint64_t count = 0; text >> name >> count;) totals.counts[name] += count;
}

void print(Totals& totals) {
  auto& counts = totals.counts;
  std::cout << counts["runs"] << " runs: " << counts["orders"] << " orders, " << counts["crashes"]
            << " crashes, " << counts["cancelled"] << " cancelled, " << counts["settled"]
            << " settled by the operator, " << counts["stopped"] << " nodes stopped with an error, "
            << counts["unknown"] << " ended with an unknown order ("
            << counts["unknown_without_lost"] << " without a lost reply)\n";
  std::cout << "faults injected:";
  for (const auto& [name, count] : counts) {
    if (name.starts_with(kFault)) std::cout << ' ' << name.substr(kFault.size()) << ' ' << count;
  }
  std::cout << '\n';
}

std::uint64_t count_fault_kinds(const Totals& totals) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      totals.counts, [](const auto& entry) { return entry.first.starts_with(kFault); }));
}

/// Repeats the run with tracing.
void print_failure(std::uint64_t seed) {
  const Outcome outcome = simulate(seed, true);
  for (const std::string& line : outcome.trace) std::cout << line << '\n';
  for (const std::string& message : outcome.violations)
    std::cout << "seed " << seed << ": " << message << '\n';
  std::cout << "to reproduce: orders --seed " << seed << " --runs 1 --trace\n";
}

CommandLine parse_command_line(int count, char** arguments) {
  CommandLine command;
  for (int i = 1; i < count; ++i) {
    const std::string_view argument = arguments[i];
    if (argument == "--trace") command.trace = true;
    if (argument == "--expect-failure") command.expect_failure = true;
    if (argument == "--no-checks") command.unchecked = true;
    if (i + 1 >= count) continue;
    const std::uint64_t number = std::strtoull(arguments[i + 1], nullptr, 10);
    if (argument == "--runs") command.runs = number;
    if (argument == "--seed") command.seed = number;
    if (argument == "--jobs") command.jobs = std::max<std::size_t>(number, 1);
  }
  return command;
}

}  // namespace

int main(int count, char** arguments) {
  const CommandLine command = parse_command_line(count, arguments);
  std::cout << "first seed " << command.seed << std::endl;
  const auto started = std::chrono::steady_clock::now();
  Totals totals;
  bool all_completed = true;
  for (const auto& shard : skep::test::run_in_processes(
           command.jobs, [&](std::size_t number) { return run_shard(command, number); })) {
    all_completed = all_completed && shard.has_value();
    if (shard) add(totals, *shard);
  }
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - started;
  if (totals.failed_seed != kNone && command.expect_failure) {
    std::cout << "FAILED seed=" << totals.failed_seed << " invariant=ordering "
              << simulate(totals.failed_seed, false).violations.front() << '\n';
    return 0;
  }
  if (totals.failed_seed != kNone) print_failure(totals.failed_seed);
  if (!all_completed) std::cout << "a worker process died during a run\n";
  print(totals);
  std::cout << static_cast<std::uint64_t>(static_cast<double>(totals.counts["runs"]) /
                                          elapsed.count())
            << " runs per second with " << command.jobs << " jobs\n";
  // A thousand runs must cover every kind of fault.
  const bool fault_unused =
      command.runs >= 1'000 &&
      count_fault_kinds(totals) < static_cast<std::uint64_t>(skep::fakes::kLastApiFault);
  if (fault_unused) std::cout << "at least one kind of fault was never injected\n";
  return all_completed && totals.failed_seed == kNone && !fault_unused && !command.expect_failure
             ? 0
             : 1;
}
