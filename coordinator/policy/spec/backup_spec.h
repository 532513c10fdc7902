// Turns the section `backup` into what the nodes receive.

#pragma once

#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/policy_input.h"
#include "protocol/spec/backup.h"

namespace skep::coordinator {

/// Returns the spec of a data node. It is disabled until `skep up` has stored the password.
protocol::BackupSpec build_backup_spec(const PolicyInput& input,
                                       const ProviderEnvironment& provider);

}  // namespace skep::coordinator
