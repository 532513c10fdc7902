// A driver implements the verbs of one scenario world.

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
  /// Performs an action. Fails with Code::Invalid for an unknown verb.
  virtual Result<void> perform(const Step& step) = 0;
  /// Returns the current value of an expectation for member `id`. Fails like perform().
  virtual Result<std::string> observe(const Step& step, const std::string& id) = 0;
  /// Expands an alias such as "leader", "others" or "killed" into member IDs.
  virtual std::vector<std::string> resolve(const std::string& argument) const { return {argument}; }
};

std::unique_ptr<Driver> make_galera_driver(Environment& env);
std::unique_ptr<Driver> make_consul_driver(Environment& env);
std::unique_ptr<Driver> make_docker_driver();

/// Runs the scenario once against the models. Returns the failure, or "" if it passed.
std::string run_scenario(const Scenario& scenario, std::uint64_t seed);

}  // namespace skep::sim
