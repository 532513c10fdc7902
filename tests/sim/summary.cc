#include "tests/sim/summary.h"

#include <array>
#include <cstdio>

#include "common/reason.h"
#include "common/strings.h"
#include "tests/sim/invariants/checker.h"
#include "tests/sim/models/fault_profile.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

constexpr std::uint64_t kFew = 100;
constexpr std::uint64_t kMany = 2'000;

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

void print(const char* title, const Counts& counts) {
  std::printf("%s:", title);
  for (const auto& [name, count] : counts) {
    std::printf(" %s %llu,", name.c_str(), static_cast<unsigned long long>(count));
  }
  std::printf("\n");
}

}  // namespace

std::vector<std::string> coverage_gaps(const Tally& tally, const CommandLine& command) {
  const Options& options = command.options;
  if (command.runs < kFew || options.unchecked || options.climate.bring_up) return {};
  std::vector<std::string> gaps;
  const auto require = [&](const Counts& counts, const std::string& kind, std::string_view name) {
    const std::string key(name);
    if (!reached(counts, key)) gaps.push_back(kind + " was never exercised: " + key);
  };
  const bool many = command.runs >= kMany;
  for (const auto& checker : all_checkers()) {
    if (!many && checker->is_rarely_exercised()) continue;
    require(tally.looked_at, "invariant", checker->name());
  }
  if (!many) return gaps;
  for (const std::string& fault : kinds_of_weather()) {
    if (!contains(options.climate.calm, fault)) require(tally.faults, "fault", fault);
  }
  for (const Legacy& quirk : legacies()) require(tally.found, "host quirk", quirk.name);
  for (const Reason gate : kRequiredGates) require(tally.held, "gate", to_string(gate));
  return gaps;
}

void print(const Tally& tally) {
  std::printf("%llu runs, %llu events, %llu effects, %llu messages, %.1f simulated hours\n",
              static_cast<unsigned long long>(tally.histories),
              static_cast<unsigned long long>(tally.deeds),
              static_cast<unsigned long long>(tally.effects),
              static_cast<unsigned long long>(tally.messages),
              static_cast<double>(tally.simulated.count()) / 3'600'000.0);
  std::printf("from healing to the end at most %s\n", minutes(tally.converged_most).c_str());
  print("ends", tally.ends);
  print("faults", tally.faults);
  print("found on hosts", tally.found);
  print("held back", tally.held);
  print("events", tally.gates);
  print("looked at", tally.looked_at);
}

}  // namespace skep::sim
