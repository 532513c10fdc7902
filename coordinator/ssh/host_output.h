// Parses the untrusted output of commands that the coordinator runs over SSH. Pure.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator::install {

/// What is already installed on a host.
struct InstallState {
  std::string build;  // The content of /opt/skep/build-id, or "" if nothing is installed.
  protocol::PersistentState agent_state;
  std::string config;  // The content of /etc/skep/agent.conf.
  bool active = false;
  bool enabled = false;
  /// An installation was interrupted, so the running agent may be older than the files.
  bool needs_restart = false;
};

/// The line that separates the sections of the inspection script's output.
inline constexpr std::string_view kSectionSeparator = "--skep--";

/// Fails with Code::Corrupt if a section is missing or the agent's state is malformed, and with
/// Reason::NodeStateUnsupported if that state has another format version.
Result<InstallState> parse_install_state(std::string_view text);

/// Parses the output of `skep-agent enroll`. Fails with Reason::EnrollmentRefused if the agent
/// refused, and with Code::Corrupt if the output has no valid key.
Result<EnrollmentResult> parse_enroll_output(std::string_view text);

/// Returns whether `config`, the text of agent.conf, has exactly these settings.
bool config_matches(std::string_view config, const NodeId& node, const AgentEnrollment& enrollment);

/// Returns the refusal for a host that is enrolled in another cluster.
Error wrong_cluster_error(const NodeId& node, const protocol::PersistentState& state,
                          const ClusterId& our_cluster);

/// A disk as listed by `skep-agent disks`.
struct HostDisk {
  std::string device;    // Such as "/dev/vdb".
  std::string serial;    // Empty if the disk has none.
  std::string bus_path;  // Such as "pci-0000:00:07.0".
  Bytes size;
  bool eligible = false;    // Whether the operator may give this disk to Skep.
  std::string description;  // A summary for display.
};

/// Fails with Code::Corrupt unless `text` is a JSON list of at most 256 disks.
Result<std::vector<HostDisk>> parse_host_disks(std::string_view text);

/// Classifies a failed ssh run by its exit status and stderr: Code::Refused for a wrong host key or
/// a rejected login, Code::Unavailable for a connection failure, and Code::Internal if the remote
/// command failed.
Error ssh_error(const Machine& machine, int status, std::string_view output);

}  // namespace skep::coordinator::install
