// Collects facts about the host when the agent starts.

#pragma once

#include <string>
#include <string_view>

#include "protocol/messages.h"

namespace skep::agent {

/// Never fails. An unavailable fact stays empty, and a reconciler that needs it reports that.
protocol::HostFacts collect_host_facts();

/// Returns an id that changes at every boot. A container shares the kernel's boot id with its host,
/// so there the start time of process 1 is appended.
std::string boot_id();

/// Returns the unquoted value of `key` in os-release(5) text, or "" if it is absent.
std::string os_release_value(std::string_view text, std::string_view key);

}  // namespace skep::agent
