// A provider whose machines are entries in a map.

#pragma once

#include <map>
#include <set>
#include <string>

#include "coordinator/providers/provider.h"

namespace skep::fakes {

class FakeProvider : public coordinator::Provider {
 public:
  Result<coordinator::ProviderEnvironment> prepare() override;
  Result<coordinator::Machine> order(const coordinator::NodeConfig& wanted,
                                     const std::string& approval) override;
  Result<std::vector<coordinator::Machine>> describe(
      std::span<const coordinator::NodeConfig> nodes) override;
  Result<void> destroy(const NodeId& node, const std::string& machine_id) override;
  Result<std::string> approve(const coordinator::NodeConfig& node,
                              const coordinator::PriceLimit& limit) override;
  Result<void> power_off(const NodeId& node) override;
  Result<coordinator::Inventory> discover() override;

  /// Makes the next `times` calls of order() fail.
  void fail(const NodeId& node, int times) { failing_[node] = times; }
  /// Makes the next `polls` calls of order() report that the machine is still being created.
  void delay_provisioning(const NodeId& node, int polls) { pending_polls_[node] = polls; }
  bool is_running(const NodeId& node) const;
  bool exists(const NodeId& node) const { return machines_.contains(node); }
  int created() const { return created_; }  // How many machines were created.

  std::string kind = "container";
  std::int64_t price = 0;  // As in PriceLimit::amount.

 private:
  std::map<NodeId, coordinator::Machine> machines_;
  std::map<NodeId, int> failing_;
  std::map<NodeId, int> pending_polls_;
  int created_ = 0;
};

}  // namespace skep::fakes
