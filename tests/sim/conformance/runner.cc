#include "tests/sim/conformance/runner.h"

#include <cctype>

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// The slowest expected event is a joiner that gives up after 34 s.
constexpr Duration kDefaultTimeout{90'000};
constexpr Duration kPollInterval{100};

/// Matches whole leading words: "exited 64" matches "exited", but "of 12" does not match "of 1".
bool matches(const std::string& observed, const std::string& expected) {
  if (!observed.starts_with(expected)) return false;
  return observed.size() == expected.size() ||
         std::isalnum(static_cast<unsigned char>(observed[expected.size()])) == 0;
}

class ScenarioRunner {
 public:
  ScenarioRunner(Driver& driver, ScenarioClock& clock) : driver_(driver), clock_(clock) {}

  std::string run(const Scenario& scenario) {
    for (const Step& step : scenario.steps) {
      std::string error = step.expected.empty() ? perform(step) : expect(step);
      if (!error.empty()) {
        return "line " + std::to_string(step.line) + ", " + step.verb + ": " + error;
      }
    }
    return "";
  }

 private:
  std::string perform(const Step& step) {
    if (step.verb == "within") {
      timeout_ = Duration(1'000 * std::stoi(step.arguments.at(0)));
      return "";
    }
    const auto done = driver_.perform(step);
    clock_.advance(20ms);
    return done ? "" : done.error().message;
  }

  std::string expect(Step step) {
    Duration stays{0};
    if (step.verb == "stays") {
      stays = Duration(1'000 * std::stoi(step.arguments.at(0)));
      step.arguments.erase(step.arguments.begin());
      step.verb = "see";
    }
    const auto all = members(step.arguments);
    if (all.empty()) return "the step names no member";
    for (const std::string& id : all) {
      if (std::string error = wait_for(step, id); !error.empty()) return error;
    }
    return expect_stable(step, clock_.now() + stays);
  }

  std::string wait_for(const Step& step, const std::string& id) {
    for (const Tick limit = clock_.now() + timeout_;;) {
      const auto observed = driver_.observe(step, id);
      if (!observed) return observed.error().message;
      if (matches(*observed, step.expected)) return "";
      if (clock_.now() >= limit) return id + ": expected " + step.expected + ", got " + *observed;
      clock_.advance(kPollInterval);
    }
  }

  std::string expect_stable(const Step& step, Tick until) {
    while (clock_.now() < until) {
      for (const std::string& id : members(step.arguments)) {
        const auto observed = driver_.observe(step, id);
        if (!observed) return observed.error().message;
        if (!matches(*observed, step.expected))
          return id + ": expected to stay " + step.expected + ", got " + *observed;
      }
      clock_.advance(kPollInterval);
    }
    return "";
  }

  std::vector<std::string> members(const std::vector<std::string>& arguments) const {
    std::vector<std::string> found;
    for (const std::string& argument : arguments) {
      for (const std::string& id : driver_.resolve(argument)) {
        if (id.size() == 1 && id[0] >= '1' && id[0] <= '9') found.push_back(id);
      }
    }
    return found;
  }

  Driver& driver_;
  ScenarioClock& clock_;
  Duration timeout_ = kDefaultTimeout;
};

}  // namespace

std::string run_scenario(const Scenario& scenario, Driver& driver, ScenarioClock& clock) {
  return ScenarioRunner(driver, clock).run(scenario);
}

}  // namespace skep::sim
