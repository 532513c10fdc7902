// SshInstaller: the installer over the system's own ssh.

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
  /// `state`: holds a known_hosts file for each node.  `bundle`: archive of /opt/skep.
  SshInstaller(std::string state, std::string bundle)
      : state_directory_(std::move(state)), bundle_(std::move(bundle)) {}

  Result<void> check_reachable(const Machine& machine) override;
  Result<EnrollmentResult> install(const Machine& machine, const AgentEnrollment& enrollment) override;
  void cancel() override { cancelled_ = true; }

 private:
  Result<std::vector<std::string>> ssh(const Machine& machine) const;
  Result<std::string> run_as_root(const Machine& machine, const std::string& script,
                              const std::vector<std::string>& arguments) const;
  Result<std::string> run_ssh(const Machine& machine, const std::string& line, Command command) const;
  Result<void> upload(const Machine& machine) const;

  const std::string state_directory_;
  const std::string bundle_;
  std::atomic<bool> cancelled_ = false;
};

namespace install {

/// Where the key of a node is pinned: "STATE/known_hosts.sw1".
std::string known_hosts_path(const std::string& state, const NodeId& node);

/// Pins machine.host_key where it has one; ssh's arguments up to the command.  For all who enter a
/// machine: installer, relay, `skep ssh`.
Result<std::vector<std::string>> pinned_ssh_argv(const std::string& state, const Machine& machine);

}  // namespace install
}  // namespace skep::coordinator
