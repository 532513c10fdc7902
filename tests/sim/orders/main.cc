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

using skep::sim::orders::history;
using skep::sim::orders::Outcome;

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

/// What many runs came to.
struct Sum {
  std::map<std::string, std::uint64_t> counts;
  std::uint64_t failed = kNone;  // the first seed that did; no history of this share came after it
};

// For the handler of a CHECK that fails in the product.
std::atomic<std::uint64_t> now_running{0};

void on_abort(int /*signal*/) {
  std::fprintf(stderr, "seed %llu ends the program\n",
               static_cast<unsigned long long>(now_running.load()));
  std::signal(SIGABRT, SIG_DFL);
  std::abort();
}

void add(Sum& sum, const Outcome& one) {
  ++sum.counts["runs"];
  sum.counts["orders"] += one.orders;
  sum.counts["crashes"] += one.crashes;
  sum.counts["cancelled"] += one.cancelled;
  sum.counts["settled"] += one.settled;
  sum.counts["stopped"] += one.stopped;
  sum.counts["unknown"] += one.unknown ? 1 : 0;
  sum.counts["unknown_without_lost"] += one.unknown && !one.lost_replies ? 1 : 0;
  for (const auto& [fate, struck] : one.fates) {
    sum.counts[std::string(kFault) + skep::fakes::word_of(fate)] += struck;
  }
}

std::string share_of(const CommandLine& command, std::size_t number) {
  std::signal(SIGABRT, on_abort);
  Sum sum;
  for (std::uint64_t i = number; i < command.runs && sum.failed == kNone; i += command.jobs) {
    now_running = command.seed + i;
    const Outcome one = history(command.seed + i, command.trace);
    for (const std::string& line : one.trace) std::cout << line << '\n';
    if (!one.wrong.empty() && !command.unchecked) sum.failed = command.seed + i;
    add(sum, one);
  }
  std::ostringstream text;
  text << sum.failed << '\n';
  for (const auto& [name, count] : sum.counts) text << name << ' ' << count << '\n';
  return text.str();
}

void add(Sum& sum, const std::string& share) {
  std::istringstream text(share);
  std::uint64_t failed = kNone;
  text >> failed;
  sum.failed = std::min(sum.failed, failed);
  std::string name;
  for (std::uint64_t count = 0; text >> name >> count;) sum.counts[name] += count;
}

void print(Sum& sum) {
  auto& counts = sum.counts;
  std::cout << counts["runs"] << " runs: " << counts["orders"] << " orders, " << counts["crashes"]
            << " crashes, " << counts["cancelled"] << " cancelled, " << counts["settled"]
            << " settled by a person, " << counts["stopped"] << " nodes stopped with words, "
            << counts["unknown"] << " ended with an unknown order ("
            << counts["unknown_without_lost"] << " without a lost reply)\n";
  std::cout << "faults struck:";
  for (const auto& [name, count] : counts) {
    if (name.starts_with(kFault)) std::cout << ' ' << name.substr(kFault.size()) << ' ' << count;
  }
  std::cout << '\n';
}

std::uint64_t kinds_that_struck(const Sum& sum) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      sum.counts, [](const auto& one) { return one.first.starts_with(kFault); }));
}

/// Once more, with every line.
void tell_failure(std::uint64_t seed) {
  const Outcome one = history(seed, true);
  for (const std::string& line : one.trace) std::cout << line << '\n';
  for (const std::string& words : one.wrong) std::cout << "seed " << seed << ": " << words << '\n';
  std::cout << "again: orders --seed " << seed << " --runs 1 --trace\n";
}

CommandLine parse_command_line(int count, char** arguments) {
  CommandLine command;
  for (int i = 1; i < count; ++i) {
    const std::string_view word = arguments[i];
    if (word == "--trace") command.trace = true;
    if (word == "--expect-failure") command.expect_failure = true;
    if (word == "--no-checks") command.unchecked = true;
    if (i + 1 >= count) continue;
    const std::uint64_t number = std::strtoull(arguments[i + 1], nullptr, 10);
    if (word == "--runs") command.runs = number;
    if (word == "--seed") command.seed = number;
    if (word == "--jobs") command.jobs = std::max<std::size_t>(number, 1);
  }
  return command;
}

}  // namespace

int main(int count, char** arguments) {
  const CommandLine command = parse_command_line(count, arguments);
  std::cout << "first seed " << command.seed << std::endl;
  const auto began = std::chrono::steady_clock::now();
  Sum sum;
  bool whole = true;
  for (const auto& share : skep::test::shared(
           command.jobs, [&](std::size_t number) { return share_of(command, number); })) {
    whole = whole && share.has_value();
    if (share) add(sum, *share);
  }
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  if (sum.failed != kNone && command.expect_failure) {
    std::cout << "FAILED seed=" << sum.failed << " invariant=ordering "
              << history(sum.failed, false).wrong.front() << '\n';
    return 0;
  }
  if (sum.failed != kNone) tell_failure(sum.failed);
  if (!whole) std::cout << "a process ended in the middle of a history\n";
  print(sum);
  std::cout << static_cast<std::uint64_t>(static_cast<double>(sum.counts["runs"]) / took.count())
            << " runs a second, " << command.jobs << " at once\n";
  // A thousand runs meet every kind of fault.
  const bool idle = command.runs >= 1'000 &&
                    kinds_that_struck(sum) < static_cast<std::uint64_t>(skep::fakes::kLastFate);
  if (idle) std::cout << "a kind of fault never struck\n";
  return whole && sum.failed == kNone && !idle && !command.expect_failure ? 0 : 1;
}
