// skep check: validates skep.yaml, and checks the provider and the hosts. Changes nothing.

#include "coordinator/render/check.h"

#include <algorithm>
#include <future>

#include "common/reasons/commands.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "coordinator/backup/setup.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/health/release.h"
#include "coordinator/inputs/account_inputs.h"
#include "coordinator/inputs/certificate_inputs.h"
#include "coordinator/inputs/image_inputs.h"
#include "coordinator/policy/swarm/swarm.h"
#include "coordinator/remote/preflight.h"
#include "coordinator/runtime/this_process.h"

namespace skep::coordinator {
namespace {

using protocol::Check;
using protocol::CheckResult;
using protocol::CheckResults;

/// Also compares skep.yaml with the existing cluster, if this user may read its ledger.
CheckResult check_configuration(const ClusterContext& context) {
  if (const auto valid = check_certificate_inputs(context); !valid)
    return CheckResult::fail(Check::Config, valid.error());
  if (has_ledger(context)) {
    const auto ledger = read_ledger(context);
    const auto allowed = ledger ? check_config_change(context, **ledger) : Result<void>{};
    if (!allowed) return CheckResult::fail(Check::Config, allowed.error());
  }
  const std::size_t count = context.config.nodes.size();
  const std::string nodes = count == 0 ? "but hosts_from was not read" : plural(count, "node");
  return CheckResult::pass(Check::Config, context.file + " is valid, " + nodes);
}

/// A file from before the mode existed keeps its behavior, so the operator has to be told.
CheckResult recommend_single_writer() {
  return CheckResult::warn(
      Check::Config, Reason::SingleWriterOff, "single-writer mode is off",
      {.cause = "Most applications are written for one server. Without the mode, some ORMs get the "
                "wrong IDs for new rows, and a client can miss its own commit after a failover.",
       .fix = {"Add `single_writer: true` to skep.yaml, and run `skep up`.",
               "If applications write to several members, add `single_writer: false` instead."}});
}

/// Before the first `skep up`, only the addresses tell that this computer will be a node.
bool runs_on_node(const Config& config) {
  const std::vector<std::string> addresses = own_addresses();
  return is_this_computer_a_node() ||
         std::ranges::any_of(config.nodes, [&](const NodeConfig& node) {
           return contains(addresses, node.private_address);
         });
}

CheckResult warn_of_state_on_node() {
  return CheckResult::warn(
      Check::Disks, Reason::CoordinatorDefeatsTang,
      "the coordinator runs on a node, so Tang is no protection",
      {.cause = "The state on this node's system disk opens the data disks of all nodes.",
       .fix = {"Run Skep on a machine that is not a node, or encrypt this system disk yourself."}});
}

/// Also checks the sizes of the machines that `skep up` would buy.
Result<CheckResults> check_provider(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  ASSIGN_OR_RETURN(const auto prerequisites, provider->check());
  ASSIGN_OR_RETURN(const auto machines, machines_to_buy(context));
  CheckResults results = check_machine_sizes(context.config, provider->sizes(machines));
  if (const auto route = machines.empty() ? Result<void>{} : provider->check_route(); !route)
    results.push_back(CheckResult::fail(Check::Provider, route.error()));
  for (const Prerequisite& item : prerequisites) {
    const std::string message = item.name + ": " + item.message;
    results.push_back(
        item.passed ? CheckResult::pass(Check::Provider, message)
                    : CheckResult::fail(Check::Provider, Reason::PrerequisiteMissing, message, {}));
  }
  return results;
}

CheckResult check_image_inputs(const ClusterContext& context) {
  const auto images = check_images(context);
  return images ? CheckResult::pass(Check::Images, "no archive or login is missing")
                : CheckResult::fail(Check::Images, images.error());
}

Result<CheckResults> run_all_checks(const ClusterContext& context) {
  RETURN_IF_ERROR(read_account_inputs(context.config.accounts));
  CheckResults results{check_configuration(context)};
  for (const Error& problem : find_image_problems(context.config.galera, SystemClock().now().utc)) {
    results.push_back(
        CheckResult::warn(Check::Images, problem.reason, problem.message, problem.explanation));
  }
  if (context.config.disk.encryption.mode == protocol::Encryption::Tang &&
      runs_on_node(context.config))
    results.push_back(warn_of_state_on_node());
  if (const auto access = check_state_access(context); !access) {
    results.push_back(
        CheckResult::warn(Check::Ssh, access.error().reason, "only skep.yaml was checked",
                          {.evidence = {access.error().message}, .fix = {"sudo skep check"}}));
    return results;
  }
  // Hashing the archives takes about as long as inspecting the hosts.
  auto images = std::async(std::launch::async, check_image_inputs, std::cref(context));
  auto backups = std::async(std::launch::async, check_backups, std::cref(context));
  ASSIGN_OR_RETURN(const auto provider, check_provider(context));
  ASSIGN_OR_RETURN(const auto hosts, check_hosts(context, CheckScope::AllHosts));
  for (const CheckResults& more : {provider, hosts})
    results.insert(results.end(), more.begin(), more.end());
  results.push_back(images.get());
  results.push_back(backups.get());
  return results;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const CheckOptions& options) {
  Result<CheckResults> results =
      options.config_only ? CheckResults{check_configuration(context)} : run_all_checks(context);
  if (!results) return results.error();
  for (const CheckResult& warning : swarm_policy(context.config.swarm).warnings())
    results->push_back(warning);
  if (!context.config.states_single_writer && context.config.galera.publish)
    results->push_back(recommend_single_writer());
  return print_result(invocation,
                      command_json(invocation, context.config.cluster, check_fields, *results),
                      check_text(*results, result_style(invocation)),
                      static_cast<int>(has_failure(*results) ? Exit::CheckFailed : Exit::Success));
}

}  // namespace skep::coordinator
