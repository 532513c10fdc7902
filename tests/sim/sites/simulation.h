// One run of two paired sites. See README.md.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace skep::sim::sites {

struct Outcome {
  std::string violation;  // The name of the first invariant that has failed, or "".
  std::map<std::string, std::uint64_t> counts;  // How often each notable thing has happened.
  std::vector<std::string> trace;
};

Outcome simulate(std::uint64_t seed);

}  // namespace skep::sim::sites
