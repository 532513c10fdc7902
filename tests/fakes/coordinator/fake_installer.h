// An installer that only records where it installed an agent. Faults: refuse() simulates a wrong
// host key, no_route() an unreachable host, and fail() a connection that drops during the install.

#pragma once

#include <map>
#include <set>

#include "coordinator/ssh/installer.h"

namespace skep::fakes {

class FakeInstaller : public coordinator::Installer {
 public:
  Result<void> check_reachable(const coordinator::Machine& machine) override;
  Result<coordinator::EnrollmentResult> install(
      const coordinator::Machine& machine, const coordinator::AgentEnrollment& enrollment) override;
  Result<std::vector<std::string>> deliver_images(
      const coordinator::Machine& machine,
      const std::vector<protocol::ImageArchive>& archives) override;

  void refuse(const NodeId& node) { refused_.insert(node); }
  void no_route(const NodeId& node) { unreachable_.insert(node); }
  void fail(const NodeId& node, int times) { failing_[node] = times; }
  void set_owner(const NodeId& node, const std::string& cluster) { foreign_[node] = cluster; }
  void forget(const NodeId& node) { enrollments_.erase(node); }
  bool installed(const NodeId& node) const { return enrollments_.contains(node); }
  const coordinator::AgentEnrollment& enrollment(const NodeId& node) const {
    return enrollments_.at(node);
  }

  std::map<NodeId, int> deliveries;  // The number of calls of deliver_images().

 private:
  std::map<NodeId, coordinator::AgentEnrollment> enrollments_;
  std::map<NodeId, std::string> foreign_;
  std::map<NodeId, int> failing_;
  std::set<NodeId> refused_;
  std::set<NodeId> unreachable_;
};

}  // namespace skep::fakes
