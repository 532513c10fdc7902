#include "coordinator/cli/preflight.h"

#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/preflight/evaluate.h"
#include "coordinator/preflight/targets.h"
#include "coordinator/remote/preflight.h"
#include "coordinator/render/check.h"

namespace skep::coordinator {
namespace {

Result<void> stop_if_failed(const Invocation& invocation, const protocol::CheckResults& results) {
  print_stderr(check_problems_text(results, progress_style(invocation)));
  const auto passed = checks::require_passed(results);
  if (passed) return {};
  if (invocation.json) return passed.error();
  return refusal(
      passed.error().reason, "host checks failed; nothing was changed",
      {.fix = {"Fix the problems above, then run `" + retry_command(invocation) + "` again.",
               "To continue regardless, add --skip-checks."}});
}

}  // namespace

Result<void> check_new_hosts(const Invocation& invocation, const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto results, check_hosts(context, CheckScope::NewHosts));
  RETURN_IF_ERROR(stop_if_failed(invocation, results));
  if (!results.empty()) print_stderr("The new hosts have passed their checks.\n");
  return {};
}

Result<void> check_before_rebuild(const Invocation& invocation, const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto results, check_hosts(context, CheckScope::AfterRebuild));
  return stop_if_failed(invocation, results);
}

Result<void> check_before_buying(const Invocation& invocation, const ClusterContext& context,
                                 std::span<const NodeConfig> machines) {
  if (machines.empty()) return {};
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  RETURN_IF_ERROR(provider->check_route());
  return stop_if_failed(invocation, check_machine_sizes(context.config, provider->sizes(machines)));
}

}  // namespace skep::coordinator
