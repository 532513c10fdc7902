#include "tests/sim/conformance/scenario.h"

#include <sstream>

namespace skep::sim {
namespace {

Step parse_step(const std::string& line, int number) {
  Step step{.line = number};
  const auto colon = line.find(": ");
  std::istringstream fields(line.substr(0, colon));
  fields >> step.verb;
  for (std::string argument; fields >> argument;) step.arguments.push_back(argument);
  if (colon != std::string::npos) step.expected = line.substr(colon + 2);
  return step;
}

}  // namespace

Result<Scenario> parse_scenario(std::string_view text) {
  Scenario scenario;
  std::istringstream lines{std::string(text)};
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (line.starts_with("# ") && number == 1) scenario.title = line.substr(2);
    if (line.empty() || line.starts_with('#')) continue;
    Step step = parse_step(line, number);
    if (step.verb == "soak") continue;  // Only matters with the real programs.
    if (step.verb != "world") {
      scenario.steps.push_back(std::move(step));
    } else if (step.arguments.size() == 1) {
      scenario.world = step.arguments[0];
    }
  }
  if (scenario.title.empty() || scenario.world.empty() || scenario.steps.empty()) {
    return Error{Code::Invalid, "a scenario needs a title, a world and at least one step"};
  }
  return scenario;
}

}  // namespace skep::sim
