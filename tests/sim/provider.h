// Provider and installer over the world's machines: of the playground, or a person's own hosts.

#pragma once

#include <functional>
#include <map>
#include <memory>

#include "tests/sim/coordinator_process.h"
#include "tests/sim/sim_machine.h"

namespace skep::sim {

class SimProvider : public ProviderApi {
 public:
  /// `switched_on` and `installed` let the world start what starts by itself.
  struct Hooks {
    std::function<void(const NodeId&)> switch_on;
    std::function<void(const NodeId&)> on_installed;
    /// As the command that runs has read it.
    std::function<const coordinator::Config&()> config;
  };

  SimProvider(Environment& env, std::map<NodeId, std::unique_ptr<SimMachine>>& machines, Hooks hooks)
      : env_(env),
        machines_(machines),
        hooks_(std::move(hooks)),
        has_registry_(env.rng.percent(25)) {}

  Result<coordinator::ProviderEnvironment> prepare() override;
  Result<std::vector<coordinator::Machine>> describe() override;
  Result<coordinator::Machine> order(const NodeId& node) override;
  Result<void> reachable(const NodeId& node) override;
  Result<coordinator::EnrollmentResult> install(const NodeId& node, const coordinator::AgentEnrollment& home) override;

 private:
  coordinator::Machine describe(const SimMachine& machine) const;
  bool uses_hosts_provider() const;
  /// Null: nothing is at that address.
  SimMachine* find_machine(const NodeId& node) const;
  bool fails() { return env_.inject(Fault::ProviderFails); }

  Environment& env_;
  std::map<NodeId, std::unique_ptr<SimMachine>>& machines_;
  Hooks hooks_;
  bool has_registry_;
  std::vector<coordinator::Machine> last_;  // as described last
};

}  // namespace skep::sim
