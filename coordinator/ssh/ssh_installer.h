// The Installer that uses the system's ssh. See README.md for its steps.

#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "common/processes.h"
#include "coordinator/ssh/host_output.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator {

class SshInstaller : public Installer {
 public:
  /// `state` is the directory with the known_hosts files, and `bundle` the path of the agent
  /// bundle.
  SshInstaller(std::string state, std::string bundle)
      : state_directory_(std::move(state)), bundle_(std::move(bundle)) {}

  Result<void> check_reachable(const Machine& machine) override;
  protocol::CheckResults inspect(const std::vector<CheckTarget>& targets) override;
  Result<EnrollmentResult> install(const Machine& machine,
                                   const AgentEnrollment& enrollment) override;
  Result<std::vector<std::string>> deliver_images(
      const Machine& machine, const std::vector<protocol::ImageArchive>& archives) override;
  void cancel() override { cancelled_ = true; }

 private:
  Result<std::string> run_as_root(const Machine& machine, const std::string& script,
                                  const std::vector<std::string>& arguments) const;
  Result<std::string> run_ssh(const Machine& machine, const std::string& line,
                              Command command) const;
  Result<void> upload(const Machine& machine, bool from_package) const;

  const std::string state_directory_;
  const std::string bundle_;
  std::atomic<bool> cancelled_ = false;
};

namespace install {

/// Returns the file in which the node's host key is pinned: STATE/known_hosts.NODE.
std::string known_hosts_path(const std::string& state, const NodeId& node);

/// Pins the host keys of the machine and its jump host if they are set, and returns the invocation
/// up to the remote command. It uses this process's ssh-agent, whatever environment it is run with.
/// Every SSH connection to a node must use this.
Result<std::vector<std::string>> pinned_ssh_argv(const std::string& state, Machine machine);

/// Succeeds if the machine's SSH address, which must be IPv4, accepts a TCP connection, directly or
/// from its jump host. Any server will do. An error has a reason only if it is the jump host's.
Result<void> check_route(const std::string& state, const Machine& machine);

}  // namespace install
}  // namespace skep::coordinator
