// Classifies a host's operating system by the values of its os-release file.

#pragma once

#include <string>

#include "protocol/messages.h"

namespace skep::protocol {

/// Returns whether the host runs RHEL, CentOS or a rebuild of RHEL (Enterprise Linux).
bool is_el(const HostFacts& host);

/// Returns 9 for "9.4", or 0 for a rolling release such as Debian sid.
int major_version(const HostFacts& host);

/// Returns a name that hosts with the same Docker packages share: "el9", "debian12", "ubuntu24.04".
std::string system_name(const HostFacts& host);

/// Returns whether Skep is written for this release: Enterprise Linux 7 to 10, Debian 11 or later,
/// or Ubuntu 22.04 or later. The agent also tries other releases of these distributions.
bool is_supported_release(const HostFacts& host);

/// Returns whether the host is a container, which can neither set the clock nor load modules.
bool is_container(const HostFacts& host);

}  // namespace skep::protocol
