// skep import --from, status, cutover and abort. See coordinator/direct/live_import/README.md.

#pragma once

#include <set>
#include <string>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/direct/live_import/compatibility.h"
#include "coordinator/direct/live_import/member.h"

namespace skep::coordinator::live_import {

/// The cluster that receives the import.
struct Destination {
  Members members{};
  std::set<std::string> declared_users{};
  FreeSpace free_space{};
};

/// Prints the result, and returns the exit status.
Result<int> run_live_import(const Invocation& invocation, const ClusterContext& context,
                            const ImportOptions& options, const Destination& destination);

}  // namespace skep::coordinator::live_import
