#include "tests/sim/batch_codec.h"

#include <algorithm>
#include <sstream>

namespace skep::sim {
namespace {

using Counts = std::map<std::string, std::uint64_t>;

struct Part {
  const char* name;
  Counts Tally::*counts;
};
constexpr Part kParts[] = {{"faults", &Tally::faults}, {"found", &Tally::found},
                           {"gates", &Tally::gates},   {"held", &Tally::held},
                           {"ends", &Tally::ends},     {"looked_at", &Tally::looked_at}};

std::string escape_newlines(std::string text) {
  std::ranges::replace(text, '\n', '\v');
  return text;
}

}  // namespace

std::string encode_batch_result(const BatchResult& result) {
  std::ostringstream out;
  const Tally& tally = result.tally;
  out << "sum " << tally.histories << ' ' << tally.deeds << ' ' << tally.messages << ' '
      << tally.effects << ' ' << tally.simulated.count() << ' ' << tally.converged_most.count()
      << '\n';
  for (const Part& part : kParts) {
    for (const auto& [name, count] : tally.*part.counts) {
      out << part.name << ' ' << count << ' ' << name << '\n';
    }
  }
  for (const FailedRun& one : result.failures) {
    out << "failed " << one.index << ' ' << one.violation.invariant << ' '
        << escape_newlines(one.violation.message) << '\n';
  }
  out << "end\n";
  return out.str();
}

bool decode_batch_result(const std::string& text, BatchResult& result) {
  std::istringstream in(text);
  Tally& tally = result.tally;
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line);
    std::string what;
    words >> what;
    if (what == "end") return true;
    if (what == "sum") {
      std::int64_t simulated = 0;
      std::int64_t converged = 0;
      words >> tally.histories >> tally.deeds >> tally.messages >> tally.effects >> simulated >>
          converged;
      tally.simulated = Duration(simulated);
      tally.converged_most = Duration(converged);
    } else if (what == "failed") {
      FailedRun one;
      words >> one.index >> one.violation.invariant >> std::ws;
      std::getline(words, one.violation.message);
      std::ranges::replace(one.violation.message, '\v', '\n');
      result.failures.push_back(std::move(one));
    } else {
      std::uint64_t count = 0;
      std::string name;
      words >> count >> std::ws;
      std::getline(words, name);
      for (const Part& part : kParts) {
        if (what == part.name) (tally.*part.counts)[name] = count;
      }
    }
  }
  return false;
}

}  // namespace skep::sim
