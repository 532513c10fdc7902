// Explains a server that cannot open its data. This is only for display: clients can forge the log.

#pragma once

#include <optional>
#include <span>
#include <string>

#include "common/explanation.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::datadir {

/// Returns the command that sets the node's data aside and copies it from another member.
std::string resync_command(const protocol::NodeSpec& spec);

/// Returns the cause, the line that shows it and the fix, if the log of MariaDB or of the start
/// program has an error about a corrupt or missing file.
std::optional<Explanation> explain_corruption(const protocol::NodeSpec& spec,
                                              std::span<const std::string> log);

}  // namespace skep::agent::datadir
