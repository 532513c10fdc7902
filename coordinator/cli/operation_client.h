// Submits an operation, follows it and prints its result, with or without a running service.

#pragma once

#include <variant>

#include "coordinator/cli/change.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// Starts `request.operation`, or resumes the unfinished operation if it has the same parameters.
/// Without an operation, resumes the current one or aborts `request.abort_operation`. The request's
/// token is set here. The caller must have asked for any confirmation.
///
/// Shows progress on stderr, prints the result (packaging/schema/operation.json with -o json), and
/// returns the exit status. The caller must not hold the coordinator lock.
Result<int> run_operation(const Invocation& invocation, const ClusterContext& context,
                          OperateRequest request);

/// The first half of run_operation().
Result<ChangeResult> follow_operation(const Invocation& invocation, const ClusterContext& context,
                                      OperateRequest request);

/// The second half. `before` is an earlier status, for the addresses of replaced machines.
int print_operation_result(const Invocation& invocation, const ChangeResult& result,
                           const View& before = {});

}  // namespace skep::coordinator
