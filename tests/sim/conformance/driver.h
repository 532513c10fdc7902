// Cast: who plays the members of a scenario: the models, in simulated time.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/result.h"
#include "tests/sim/conformance/scenario.h"

namespace skep::sim {

struct Environment;

class Driver {
 public:
  virtual ~Driver() = default;
  /// Code::Invalid: no such verb.
  virtual Result<void> perform(const Step& step) = 0;
  /// What is to be seen now of one of those whom the step names, in the scenario's words.
  virtual Result<std::string> observe(const Step& step, const std::string& id) = 0;
  /// Whom "leader", "others", "killed" stand for.
  virtual std::vector<std::string> resolve(const std::string& argument) const { return {argument}; }
};

std::unique_ptr<Driver> make_galera_driver(Environment& env);
std::unique_ptr<Driver> make_consul_driver(Environment& env);
std::unique_ptr<Driver> make_docker_driver();

/// Plays it once with the models; empty: all was seen.
std::string run_scenario(const Scenario& scenario, std::uint64_t seed);

}  // namespace skep::sim
