// Runs the uninstaller (agent/uninstall) on the real host.

#pragma once

#include <span>
#include <string_view>

#include "common/result.h"
#include "protocol/report/uninstall_report.h"

namespace skep::agent {

/// Saves what the uninstaller will restore. Does nothing once the node has a spec.
Result<void> record_host_baseline();

/// `arguments` are CLUSTER_ID TERM [--wipe-data]. Prints each change to stderr before making it.
Result<protocol::UninstallReport> uninstall_this_host(std::span<const std::string_view> arguments);

}  // namespace skep::agent
