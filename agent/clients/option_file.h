// MariaDB's option file: Skep's defaults, sized for the host, followed by the options of skep.yaml.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/units.h"
#include "protocol/messages.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::database {

/// Returns the file. Position recovery uses it too. If an option is repeated, the last one counts.
std::string config_text(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

/// Returns the value that the file gives to the option `name`, which is in lower case with
/// underscores. Returns nullopt if the file leaves it at MariaDB's default.
std::optional<std::string> configured_value(const protocol::NodeSpec& spec,
                                            const protocol::HostFacts& host, std::string_view name);

/// Returns the part of the file whose change requires a restart. It lacks the peers, which a
/// running member learns from the cluster, and the dynamic variables of skep.yaml.
std::string static_config_text(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

/// Returns how many connections each member accepts.
std::uint64_t max_connections(const protocol::NodeSpec& spec);

}  // namespace skep::agent::database
