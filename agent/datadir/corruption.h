// Explains a server that cannot open its data. Clients can forge the log of one that has served.

#pragma once

#include <optional>
#include <span>
#include <string>

#include "common/explanation.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::datadir {

/// Returns the command that sets the node's data aside and copies it from another member.
std::string resync_command(const protocol::NodeSpec& spec);

/// Returns the start of the line in the log of MariaDB or of the start program which shows that a
/// file is corrupt or missing, or "".
std::string find_corruption(std::span<const std::string> log);

/// Returns the cause, the evidence and the fix, if the log has such a line.
std::optional<Explanation> explain_corruption(const protocol::NodeSpec& spec,
                                              std::span<const std::string> log);

}  // namespace skep::agent::datadir
