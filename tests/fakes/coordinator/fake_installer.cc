#include "tests/fakes/coordinator/fake_installer.h"

#include "common/reasons/commands.h"

namespace skep::fakes {

using coordinator::AgentEnrollment;
using coordinator::EnrollmentResult;
using coordinator::Machine;

Result<void> FakeInstaller::check_reachable(const Machine& machine) {
  if (refused_.contains(machine.node)) {
    return Error{Code::Refused, "the host key is not the pinned one", Reason::SshHostKeyMismatch};
  }
  if (unreachable_.contains(machine.node)) {
    return Error{Code::Unavailable, machine.ssh_address + ":22: No route to host"};
  }
  return {};
}

Result<EnrollmentResult> FakeInstaller::install(const Machine& machine,
                                                const AgentEnrollment& enrollment) {
  if (int& left = failing_[machine.node]; left > 0) {
    --left;
    return Error{Code::Unavailable, machine.ssh_address + ": Connection reset by peer"};
  }
  enrollments_[machine.node] = enrollment;
  EnrollmentResult enrolled{.agent_key = "key of " + machine.node.value, .host_key = "host key"};
  if (const auto found = foreign_.find(machine.node); found != foreign_.end()) {
    enrolled.state.cluster = ClusterId(found->second);
  }
  return enrolled;
}

Result<std::vector<std::string>> FakeInstaller::deliver_images(
    const Machine& machine, const std::vector<protocol::ImageArchive>& archives) {
  ++deliveries[machine.node];
  if (auto reachable = check_reachable(machine); !reachable) return reachable.error();
  std::vector<std::string> images;
  images.reserve(archives.size());
  for (const protocol::ImageArchive& archive : archives) images.push_back(archive.image);
  return images;
}

}  // namespace skep::fakes
