#include "tests/sim/batch_codec.h"

#include <algorithm>
#include <sstream>

namespace skep::sim {
namespace {

using Counts = std::map<std::string, std::uint64_t>;

struct Part {
  const char* name;
  Counts Statistics::*counts;
};
constexpr Part kParts[] = {{"faults", &Statistics::faults},
                           {"quirks", &Statistics::quirks},
                           {"ledger_events", &Statistics::ledger_events},
                           {"closed_gates", &Statistics::closed_gates},
                           {"operations", &Statistics::operations},
                           {"outages", &Statistics::outages},
                           {"outcomes", &Statistics::outcomes},
                           {"checks", &Statistics::checks}};

std::string escape_newlines(std::string text) {
  std::ranges::replace(text, '\n', '\v');
  return text;
}

}  // namespace

std::string encode_batch_result(const BatchResult& result) {
  std::ostringstream out;
  const Statistics& stats = result.stats;
  out << "sum " << stats.runs << ' ' << stats.event_count << ' ' << stats.messages << ' '
      << stats.effects << ' ' << stats.simulated.count() << ' '
      << stats.max_convergence_time.count() << '\n';
  for (const Part& part : kParts) {
    for (const auto& [name, count] : stats.*part.counts) {
      out << part.name << ' ' << count << ' ' << name << '\n';
    }
  }
  for (const FailedRun& failure : result.failures) {
    out << "failed " << failure.index << ' ' << failure.violation.invariant << ' '
        << escape_newlines(failure.violation.message) << '\n';
  }
  out << "end\n";
  return out.str();
}

bool decode_batch_result(const std::string& text, BatchResult& result) {
  std::istringstream in(text);
  Statistics& stats = result.stats;
  for (std::string line; std::getline(in, line);) {
    std::istringstream fields(line);
    std::string what;
    fields >> what;
    if (what == "end") return true;
    if (what == "sum") {
      std::int64_t simulated = 0;
      std::int64_t converged = 0;
      fields >> stats.runs >> stats.event_count >> stats.messages >> stats.effects >> simulated >>
          converged;
      stats.simulated = Duration(simulated);
      stats.max_convergence_time = Duration(converged);
    } else if (what == "failed") {
      FailedRun failure;
      fields >> failure.index >> failure.violation.invariant >> std::ws;
      std::getline(fields, failure.violation.message);
      std::ranges::replace(failure.violation.message, '\v', '\n');
      result.failures.push_back(std::move(failure));
    } else {
      std::uint64_t count = 0;
      std::string name;
      fields >> count >> std::ws;
      std::getline(fields, name);
      for (const Part& part : kParts) {
        if (what == part.name) (stats.*part.counts)[name] = count;
      }
    }
  }
  return false;
}

}  // namespace skep::sim
