// `skep-agent enroll`: prepares a host to connect to its coordinator, which runs this command over
// SSH. It creates the node's keys, configuration file and systemd unit.

#pragma once

#include <span>
#include <string>
#include <string_view>

#include "agent/runtime/config.h"
#include "common/result.h"

namespace skep::agent {

/// Parses `--node sw1 --cluster ID --endpoint E --coordinator-key K`. Fails with Code::Invalid and
/// a message that lists every error.
Result<Config> parse_enroll_flags(std::span<const std::string_view> arguments);

/// Enrolls the host. `unit` is the text of the systemd unit. An existing key is reused, unless the
/// node's name or the coordinator's key has changed.
///
/// Returns one line of JSON with "agent_key" and "state". If the host belongs to another cluster,
/// changes nothing and returns "refused" (a message) and "state". Fails if the state is unreadable
/// or a file cannot be written.
Result<std::string> enroll(const Config& config, const Paths& paths, std::string_view unit);

}  // namespace skep::agent
