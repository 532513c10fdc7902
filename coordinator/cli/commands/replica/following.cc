// skep replica stop and resume: hold a replica just before a transaction, and let it go on.

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "protocol/mariadb/gtid.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplicaStopOptions& options) {
  const auto gtid = protocol::parse_gtid(options.before);
  if (!gtid) return Error{Code::Invalid, "--before needs one GTID, such as 700-7000-4711"};
  return run_operation(invocation, context,
                       {.operation = SiteStopParams{.before = protocol::to_string(*gtid)}});
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplicaResumeOptions&) {
  return run_operation(invocation, context, {.operation = SiteResumeParams{}});
}

}  // namespace skep::coordinator
