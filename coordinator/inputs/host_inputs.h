// Runs the command, or reads the file, that `hosts_from` names.
//
// Only a command of the operator does that. The service has neither the operator's files nor the
// credentials, and gets the result through cluster/context_hosts.h.

#pragma once

#include <cstdint>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// What to do if the source does not supply a host list.
enum class OnSourceFailure : std::uint8_t { Fail, UseRecordedHosts };

/// Returns `context` with the hosts that its source has now. Without `hosts_from`, returns
/// `context`. A user who may only talk to the service gets the applied hosts, because the service
/// takes none from a request.
///
/// Fails with Reason::ConfigInvalid, and says why in `findings`. No message quotes the command's
/// output. As root, fails with Reason::ConfigNotTrusted if the service or its group can edit the
/// source. Changes the working directory while the command runs, so call it before starting
/// threads.
Result<ClusterContext> with_current_hosts(const ClusterContext& context, OnSourceFailure on_failure,
                                          ConfigFindings& findings);

}  // namespace skep::coordinator
