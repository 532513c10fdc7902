// Answers: what a host said to the installer, as values.  Pure.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator::install {

/// What stands on a host before anything is done to it.
struct InstallState {
  std::string build;  // /opt/skep/build-id; empty: nothing installed
  protocol::PersistentState agent_state;
  std::string config;  // text of /etc/skep/agent.conf
  bool active = false;
  bool enabled = false;
  bool needs_restart = false;  // an install was cut: what runs may be older than what lies there
};

/// Between the parts of kLookScript's answer, on a line of its own.
inline constexpr std::string_view kSectionSeparator = "--skep--";

/// Code::Corrupt: parts are missing, or what the agent kept cannot be read.
Result<InstallState> parse_install_state(std::string_view text);

/// The line that `skep-agent enroll` prints.  Code::Refused: it says no, in its words.
Result<EnrollmentResult> parse_enroll_output(std::string_view text);

/// agent.conf already says all this.
bool config_matches(std::string_view config, const NodeId& node, const AgentEnrollment& enrollment);

/// Of a host that obeys another ledger.
Error wrong_cluster_error(const NodeId& node, const protocol::PersistentState& state, const ClusterId& our_cluster);

/// A disk as `skep-agent disks` tells it.
struct HostDisk {
  std::string device;  // "/dev/vdb"
  std::string serial;  // empty where the machine gives none
  std::string bus_path;   // where it is plugged in
  Bytes size;
  bool eligible = false;
  std::string description;  // all of it for a person
};

/// Code::Corrupt: not such a list, or of more than kHostDisksMost.
Result<std::vector<HostDisk>> parse_host_disks(std::string_view text);

/// Why ssh ended with `status` and these last words.  Code::Refused: wrong host key, or ours is not
/// accepted; Code::Unavailable: not reached; Code::Internal: the command itself failed.
Error ssh_error(const Machine& machine, int status, std::string_view output);

}  // namespace skep::coordinator::install
