#include "tests/sim/summary.h"

#include <array>
#include <cstdio>

#include "common/reasons/docker.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "tests/sim/changes.h"
#include "tests/sim/invariants/checker.h"
#include "tests/sim/models/fault_profile.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

constexpr std::uint64_t kSmallBatch = 100;
constexpr std::uint64_t kLargeBatch = 2'000;

/// The gates that every large batch must see closed. The others are too rare to require.
constexpr std::array kRequiredGates{
    Reason::AwaitingConsulServers, Reason::AwaitingSwarmInit,   Reason::AwaitingOverlayNetwork,
    Reason::TargetStageReached,    Reason::AwaitingPositions,   Reason::AwaitingBootstrap,
    Reason::BootstrapInProgress,   Reason::AwaitingDonor,       Reason::AwaitingJoinTurn,
    Reason::TooManyJoiners,        Reason::StoppingForRecovery, Reason::AwaitingStopTurn,
};

using Counts = std::map<std::string, std::uint64_t>;

bool reached(const Counts& counts, const std::string& name) {
  const auto found = counts.find(name);
  return found != counts.end() && found->second > 0;
}

/// Returns false for an invariant that only runs with particular options can exercise.
bool can_exercise(std::string_view invariant, const Options& options) {
  if (invariant == "safe-replacement") return options.standby;
  if (invariant == "safe-ejection") return options.max_nodes > 3;
  return true;
}

void print(const char* title, const Counts& counts) {
  std::printf("%s:", title);
  for (const auto& [name, count] : counts) {
    std::printf(" %s %llu,", name.c_str(), static_cast<unsigned long long>(count));
  }
  std::printf("\n");
}

}  // namespace

std::vector<std::string> coverage_gaps(const Statistics& stats, const CommandLine& command) {
  const Options& options = command.options;
  if (command.runs < kSmallBatch || options.no_checks || options.faults.bring_up) return {};
  if (!options.operation.empty()) return {};
  std::vector<std::string> gaps;
  const auto require = [&](const Counts& counts, const std::string& kind, std::string_view name) {
    const std::string key(name);
    if (!reached(counts, key)) gaps.push_back(kind + " was never exercised: " + key);
  };
  if (options.standby) {
    for (const char* event : {"standby_took_over", "service_stepped_down", "machine_powered_off"})
      require(stats.ledger_events, "event", event);
    for (const char* name : {"single-bootstrap", "term-fencing", "no-lost-commits",
                             "no-extra-machines", "safe-replacement"})
      require(stats.checks, "invariant", name);
    return gaps;
  }
  const bool many = command.runs >= kLargeBatch;
  for (const auto& checker : all_checkers()) {
    // Some invariants have nothing to check without a particular fault.
    if (!options.faults.disabled.empty()) break;
    if (!many && checker->is_rarely_exercised()) continue;
    if (can_exercise(checker->name(), options)) require(stats.checks, "invariant", checker->name());
  }
  if (!many) return gaps;
  for (const std::string& fault : possible_faults(options.faults))
    require(stats.faults, "fault", fault);
  for (const Quirk& quirk : initial_quirks()) require(stats.quirks, "host quirk", quirk.name);
  for (const ReasonCode gate : kRequiredGates) require(stats.closed_gates, "gate", to_string(gate));
  for (const Change& change : all_changes()) {
    if (change.kind.empty() ||
        (change.fault && contains(options.faults.disabled, std::string(fault_name(*change.fault)))))
      continue;
    require(stats.operations, "operation", operation_result(change.kind, change.result));
  }
  if (options.faults.disabled.empty() && stats.outages.empty())
    gaps.emplace_back("no operation met a full outage");
  return gaps;
}

void print(const Statistics& stats) {
  std::printf("%llu runs, %llu events, %llu effects, %llu messages, %.1f simulated hours\n",
              static_cast<unsigned long long>(stats.runs),
              static_cast<unsigned long long>(stats.event_count),
              static_cast<unsigned long long>(stats.effects),
              static_cast<unsigned long long>(stats.messages),
              static_cast<double>(stats.simulated.count()) / 3'600'000.0);
  std::printf("slowest convergence: %s\n", format_duration(stats.max_convergence_time).c_str());
  print("outcomes", stats.outcomes);
  print("operations", stats.operations);
  print("outages during operations", stats.outages);
  print("faults", stats.faults);
  print("host quirks", stats.quirks);
  print("closed gates", stats.closed_gates);
  print("events", stats.ledger_events);
  print("checks", stats.checks);
}

}  // namespace skep::sim
