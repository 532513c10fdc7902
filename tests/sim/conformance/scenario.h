// Parses conformance scenarios. scenarios/README.md describes the format and the verbs.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep::sim {

struct Step {
  int line = 0;
  std::string verb;
  std::vector<std::string> arguments;
  std::string expected;  ///< The text after the colon. Empty for an action.
};

struct Scenario {
  std::string title;
  std::string world;  ///< "galera", "consul", "docker" or "disks".
  std::vector<Step> steps;
};

/// Fails with Code::Invalid if the title, the world or the steps are missing.
Result<Scenario> parse_scenario(std::string_view text);

}  // namespace skep::sim
