#include "coordinator/core/ssh_access.h"

#include "coordinator/core/call_scheduler.h"

namespace skep::coordinator {

void check_ssh_access(RunState& run, bool wanted) {
  for (NodeState& node : run.fleet().nodes) {
    auto& [calls, result] = node.ssh_access;
    if (calls.busy) continue;
    if (!wanted && result) node.ssh_access = {};
    const bool succeeded = result && result->has_value();
    if (!wanted || succeeded || !node.machine || run.now().tick < calls.retry_at) continue;
    calls.busy = true;
    run.emit(CheckSsh{*node.machine});
  }
}

void on_ssh_access_checked(NodeState& node, const Result<void>& result, Tick now) {
  node.ssh_access.calls.busy = false;
  node.ssh_access.result.emplace(result);
  if (!result)
    mark_call_failed(node.ssh_access.calls, node.name.value, result.error().message, now);
}

}  // namespace skep::coordinator
