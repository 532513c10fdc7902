// Counters for what one run or a batch of runs has exercised.

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "common/time.h"

namespace skep::sim {

struct Statistics {
  std::uint64_t runs = 0;
  std::uint64_t event_count = 0;
  std::uint64_t messages = 0;
  std::uint64_t effects = 0;
  Duration simulated{0};
  Duration max_convergence_time{0};  ///< Measured from the end of the faults.
  std::map<std::string, std::uint64_t> faults;
  std::map<std::string, std::uint64_t> quirks;
  std::map<std::string, std::uint64_t> ledger_events;  ///< By event kind.
  std::map<std::string, std::uint64_t> closed_gates;   ///< Specs held back, by reason.
  std::map<std::string, std::uint64_t> operations;     ///< By kind and result: "replace aborted".
  std::map<std::string, std::uint64_t> outages;        ///< During operations, by their kind.
  std::map<std::string, std::uint64_t> outcomes;
  std::map<std::string, std::uint64_t> checks;  ///< By invariant.

  void add(const Statistics& other) {
    runs += other.runs;
    event_count += other.event_count;
    messages += other.messages;
    effects += other.effects;
    simulated += other.simulated;
    max_convergence_time = std::max(max_convergence_time, other.max_convergence_time);
    for (const auto& [name, count] : other.faults) faults[name] += count;
    for (const auto& [name, count] : other.quirks) quirks[name] += count;
    for (const auto& [name, count] : other.ledger_events) ledger_events[name] += count;
    for (const auto& [name, count] : other.closed_gates) closed_gates[name] += count;
    for (const auto& [name, count] : other.operations) operations[name] += count;
    for (const auto& [name, count] : other.outages) outages[name] += count;
    for (const auto& [name, count] : other.outcomes) outcomes[name] += count;
    for (const auto& [name, count] : other.checks) checks[name] += count;
  }
};

}  // namespace skep::sim
