// The provider and installer for simulated machines. Acts as the playground or the hosts provider,
// depending on skep.yaml.

#pragma once

#include <functional>
#include <map>
#include <memory>

#include "tests/sim/coordinator_process.h"
#include "tests/sim/sim_machine.h"

namespace skep::sim {

class SimProvider : public ProviderApi {
 public:
  /// Callbacks into the World, which boots machines and starts agents.
  struct Hooks {
    std::function<void(const NodeId&)> switch_on;
    std::function<void(const NodeId&)> on_installed;
    /// Returns skep.yaml as the running command read it.
    std::function<const coordinator::Config&()> config;
  };

  SimProvider(Environment& env, std::map<NodeId, std::unique_ptr<SimMachine>>& machines,
              Hooks hooks)
      : env_(env),
        machines_(machines),
        hooks_(std::move(hooks)),
        has_registry_(env.rng.percent(25)) {}

  Result<coordinator::ProviderEnvironment> prepare() override;
  Result<std::vector<coordinator::Machine>> describe() override;
  Result<coordinator::Machine> order(const NodeId& node) override;
  Result<void> reachable(const NodeId& node) override;
  Result<coordinator::EnrollmentResult> install(const NodeId& node,
                                                const coordinator::AgentEnrollment& home) override;

 private:
  coordinator::Machine describe(const SimMachine& machine) const;
  bool uses_hosts_provider() const;
  /// Looks up by name, then by configured address. Returns null if neither matches.
  SimMachine* find_machine(const NodeId& node) const;
  bool fails() { return env_.inject(Fault::ProviderFails); }

  Environment& env_;
  std::map<NodeId, std::unique_ptr<SimMachine>>& machines_;
  Hooks hooks_;
  bool has_registry_;
  std::vector<coordinator::Machine> last_;  ///< Repeated by Fault::ProviderIsStale.
};

}  // namespace skep::sim
