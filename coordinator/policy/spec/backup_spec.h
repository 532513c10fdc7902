// Turns the section `backup` into what the nodes receive and what `skep plan` shows.

#pragma once

#include <map>
#include <string>

#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/policy_input.h"
#include "protocol/spec/backup.h"

namespace skep::coordinator {

/// Returns the spec of a data node. It is disabled until `skep up` has stored the password.
protocol::BackupSpec build_backup_spec(const PolicyInput& input,
                                       const ProviderEnvironment& provider);

/// Returns the values that `skep plan` compares, by their key in skep.yaml.
std::map<std::string, std::string> list_backup_settings(const BackupConfig& backup);

}  // namespace skep::coordinator
