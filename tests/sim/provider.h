// The provider and installer for simulated machines. Its methods follow coordinator::Provider, but
// return at once: CoordinatorProcess adds the delay.
//
// With existing hosts, it also does the operator's share of the work. It sets up a host when Skep
// first tries to reach it, and erases a host that Skep has released.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "coordinator/model/nodes/enrollment.h"
#include "coordinator/model/nodes/machine.h"
#include "tests/sim/config_file.h"
#include "tests/sim/datacenter.h"

namespace skep::sim {

class SimProvider {
 public:
  SimProvider(Environment& env, Datacenter& datacenter, const ConfigFile& config)
      : env_(env), datacenter_(datacenter), config_(config) {}

  Result<coordinator::ProviderEnvironment> prepare() const;
  Result<std::vector<coordinator::Machine>> describe(
      std::span<const coordinator::NodeConfig> nodes);
  Result<coordinator::Machine> order(const coordinator::NodeConfig& node,
                                     const std::string& approval);
  Result<void> destroy(const NodeId& node, const std::string& machine_id);
  Result<void> power_off(const NodeId& node);
  Result<void> reachable(const coordinator::Machine& target);
  Result<coordinator::EnrollmentResult> install(const coordinator::Machine& target,
                                                const coordinator::AgentEnrollment& enrollment);
  /// Delivers the archives that come with `build` of Skep.
  Result<std::vector<std::string>> deliver_images(
      const NodeId& node, const std::vector<protocol::ImageArchive>& archives,
      const std::string& build);

  /// False while the operator uses an empty ledger by mistake, and would start a second cluster.
  bool offers_new_machines = true;

 private:
  coordinator::Machine description_of(const coordinator::NodeConfig& node);
  bool exists(const NodeId& node) const { return datacenter_.existing().contains(node); }
  bool can_create(const NodeId& node) const {
    return offers_new_machines && node.value != kMisspelledName;
  }
  bool fails() { return env_.inject(Fault::ProviderFails); }

  Environment& env_;
  Datacenter& datacenter_;
  const ConfigFile& config_;
  std::vector<coordinator::Machine> last_;  ///< Repeated by Fault::ProviderIsStale.
};

}  // namespace skep::sim
