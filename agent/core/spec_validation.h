// Checks the fields of a spec that end up in paths, units, configuration files or commands.
//
// The rules keep a value from escaping the place where it is used, and MariaDB's options from
// switching off its protections. Each must accept all that the parser of skep.yaml accepts.

#pragma once

#include "common/result.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent {

/// Refuses with Reason::InvalidSpec. The message names the first bad field, but not its value,
/// which may be a secret.
Result<void> validate_spec(const protocol::NodeSpec& spec);

}  // namespace skep::agent
