// Parses the untrusted output of commands that the coordinator runs on a host over SSH. Pure.
//
// The installer first runs an inspection script (ssh_installer.cc) to see what the host has. It
// then enrolls the agent: `skep-agent enroll` stores which cluster and coordinator the host belongs
// to, and prints the agent's public key.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator::install {

/// The exit status of ssh(1) if the connection has failed.
inline constexpr int kSshFailureStatus = 255;

/// What the inspection script found of an earlier installation of the agent.
struct InstallState {
  std::string build;  // The content of /opt/skep/build-id, or "" if nothing is installed.
  /// What the agent has saved in /var/lib/skep, such as the ID of its cluster.
  protocol::PersistentState agent_state;
  std::string config;  // The content of /etc/skep/agent.conf.
  /// Whether the systemd unit skep-agent.service is running.
  bool active = false;
  /// Whether skep-agent.service starts at boot.
  bool enabled = false;
  /// Whether an installation was interrupted, so the running agent may be older than its files.
  bool needs_restart = false;
  /// Whether the host's skep-agent package has our build, so that nothing needs to be uploaded.
  bool packaged = false;
};

/// The line between the four sections that the inspection script prints: the build ID, the agent's
/// saved state, agent.conf and the status of the systemd unit.
inline constexpr std::string_view kSectionSeparator = "--skep--";

/// Parses the output of the inspection script.
/// Fails with Code::Corrupt if a section is missing or the agent's state is malformed, and with
/// Reason::NodeStateUnsupported if that state has another format version.
Result<InstallState> parse_install_state(std::string_view text);

/// Parses the output of `skep-agent enroll`. Fails with Reason::EnrollmentRefused if the agent
/// refused, and with Code::Corrupt if the output lacks a valid public key for the agent.
Result<EnrollmentResult> parse_enroll_output(std::string_view text);

/// Returns whether `config`, the text of agent.conf, has exactly the settings that enrolling `node`
/// with `enrollment` would write.
bool config_matches(std::string_view config, const NodeId& node, const AgentEnrollment& enrollment);

/// Returns the Reason::WrongCluster error for a host whose saved `state` names a cluster other than
/// `our_cluster`. It tells the operator how to manage that cluster or release the host.
Error wrong_cluster_error(const NodeId& node, const protocol::PersistentState& state,
                          const ClusterId& our_cluster);

/// A disk as listed by `skep-agent disks`.
struct HostDisk {
  std::string device;    // Such as "/dev/vdb".
  std::string serial;    // Empty if the disk has none.
  std::string bus_path;  // Such as "pci-0000:00:07.0".
  Bytes size;
  bool eligible = false;             // Whether the operator may choose it as the node's data disk.
  std::string description;           // A summary for display.
  std::vector<std::string> paths{};  // `device` and its aliases, such as those in /dev/disk/by-id.
};

/// Parses the output of `skep-agent disks`.
/// Fails with Code::Corrupt unless `text` is a JSON list of at most 256 disks.
Result<std::vector<HostDisk>> parse_host_disks(std::string_view text);

/// Classifies a failed ssh run by its exit status and stderr: Code::Refused for a wrong host key, a
/// rejected login or prohibited forwarding, Code::Unavailable for a connection failure, and
/// Code::Internal if the remote command failed. The message names the hop that failed. The error
/// has a reason if it is a refusal, or if the jump host is unreachable.
Error ssh_error(const Machine& machine, int status, std::string_view output);

}  // namespace skep::coordinator::install
