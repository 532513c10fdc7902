#include "tests/sim/conformance/driver.h"

#include "tests/sim/conformance/disks_driver.h"
#include "tests/sim/conformance/runner.h"
#include "tests/sim/environment.h"

namespace skep::sim {
namespace {

class SimulatedClock : public ScenarioClock {
 public:
  explicit SimulatedClock(EventQueue& queue) : queue_(queue) {}
  Tick now() const override { return queue_.now(); }
  void advance(Duration time) override {
    const Tick until = queue_.now() + time;
    while (queue_.step(until)) {
    }
  }

 private:
  EventQueue& queue_;
};

std::unique_ptr<Driver> make_driver(const std::string& world, Environment& env) {
  if (world == "galera") return make_galera_driver(env);
  if (world == "consul") return make_consul_driver(env);
  if (world == "docker") return make_docker_driver();
  if (world == "disks") return make_disks_driver(make_disks_model());
  return nullptr;
}

}  // namespace

std::string run_scenario(const Scenario& scenario, std::uint64_t seed) {
  Environment env(seed, Tracing::Off, InjectedBug::None,
                  {.disabled = all_fault_names(), .boosted = {}});
  const auto driver = make_driver(scenario.world, env);
  if (driver == nullptr) return "unknown world " + scenario.world;
  SimulatedClock clock(env.queue);
  return run_scenario(scenario, *driver, clock);
}

}  // namespace skep::sim
