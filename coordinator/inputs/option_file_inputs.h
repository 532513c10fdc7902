// Gives the service galera.config_file, and the files that it includes.
//
// The service's user cannot read the operator's files, and takes no settings from a request. A
// command that may write the state directory therefore copies them there. The service parses the
// copy together with its own skep.yaml, so the options pass the same validation as in a command.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/options/my_cnf.h"

namespace skep::coordinator {

/// Copies the files, unless skep.yaml names none or this user may only talk to the service.
Result<void> copy_option_files(const ClusterContext& context);

/// Returns access to the copy in `state_dir`. Reading a file that it lacks fails with
/// Code::NotFound.
options::FileSource copied_option_files(const std::string& state_dir);

}  // namespace skep::coordinator
