// skep state adopt: rebuilds a lost ledger from the state on the nodes, and takes over the cluster.
//
// The new ledger is written first. Every later step is idempotent, so running it again resumes.

#include "coordinator/render/changes/adopt.h"

#include <algorithm>

#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/state.h"
#include "coordinator/backup/setup.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/remote/inspect.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/results.h"
#include "coordinator/render/status/status.h"
#include "coordinator/state/adoption.h"
#include "coordinator/state/reconstruct.h"

namespace skep::coordinator {
namespace {

Result<Inventory> find_inventory(const ClusterContext& context) {
  RETURN_IF_ERROR(check_state_access(context));
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  return provider->discover();
}

/// Asks for confirmation and creates the ledger.
Result<void> start_adoption(const Invocation& invocation, const AdoptOptions& options,
                            const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto inventory, find_inventory(context));
  const auto snapshots = fetch_snapshots(context, inventory.machines);
  if (!snapshots && snapshots.error().reason == Reason::NodeStateUnsupported) {
    return snapshots.error();
  }
  if (!snapshots) {
    return with_fix(
        snapshots.error(),
        {"Bring the node back. If it is permanently off, remove it from " + context.file + ".",
         "skep state adopt"});
  }
  ASSIGN_OR_RETURN(auto state, reconstruct_state(context.config, *snapshots,
                                                 SystemClock().now().utc, NodeId(options.trust)));
  state.facts.apply(inventory.facts);
  state.intents.insert(state.intents.end(), inventory.intents.begin(), inventory.intents.end());
  print_stderr(adopt_text(cluster, *snapshots, state.facts.nodes_with(fact::kNotAdopted),
                          progress_style(invocation)));
  const std::string phrase = "adopt " + cluster;
  if (options.confirm != cluster &&
      !prompt_for_phrase("The nodes will stop accepting the previous coordinator.", phrase)) {
    return not_confirmed(cluster, "--confirm " + cluster, options.confirm);
  }
  ASSIGN_OR_RETURN(const auto lock, acquire_lock_for_change(invocation, context));
  RETURN_IF_ERROR(recover_backup_password(context, inventory.machines));
  RETURN_IF_ERROR(create_adopted_ledger(context.state_dir, state));
  return {};
}

/// The gossip key and the swarm's CA cannot be replaced while a node is left out.
RotationScope adoption_scope(const Facts& facts) {
  return facts.nodes_with(fact::kNotAdopted).empty() ? RotationScope::All : RotationScope::Ca;
}

/// The CAs have lost their keys, and the other secrets may have leaked with the old state.
Result<void> rotate_adopted_credentials(const Invocation& invocation, const ClusterContext& context,
                                        const View& view) {
  OperateRequest request;
  {
    ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
    request.operation = RotateParams{adoption_scope(ledger->facts())};
  }
  const bool done = std::ranges::any_of(view.operations, [&](const OperationView& operation) {
    return operation.params == *request.operation && operation.state == OperationState::Succeeded;
  });
  if (done) return {};
  ASSIGN_OR_RETURN(const auto rotated, follow_operation(invocation, context, request));
  if (!rotated.view.error) return {};
  return with_fix(*rotated.view.error, {"skep state adopt  # completes the adoption"});
}

void print_adoption(const Invocation& invocation, const ClusterContext& context,
                    const Facts& facts) {
  std::string message = "Adopted cluster " + context.config.cluster + " (coordinator term " +
                        std::to_string(facts.get(fact::kTerm)) + ") and replaced its ";
  std::vector<std::string> next;
  const bool complete = adoption_scope(facts) == RotationScope::All;
  message += complete ? "credentials." : "CAs.";
  if (!read_keyring(context.state_dir).active(facts, Credential::ClientCa).can_sign) {
    message +=
        " Applications keep working, but the key of the CA that they trust is lost. Replace that "
        "CA before you add or replace a node.";
    next.emplace_back("skep rotate client-ca");
  }
  if (!complete)
    next.emplace_back("skep rotate all  # once the missing nodes are back or replaced");
  next.insert(next.end(), {"skep verify", "skep state export FILE"});
  if (invocation.json) {
    print_json(command_json(invocation, context.config.cluster, message_fields, message));
  } else {
    print(hanging_text("", message, result_style(invocation)) + next_steps(next));
  }
}

Result<int> finish_adoption(const Invocation& invocation, const ClusterContext& context) {
  const std::vector<std::string> retry{"skep state adopt"};
  ASSIGN_OR_RETURN(const auto result, run_change(invocation, context, UpRequest{}));
  const View& view = result.view;
  const int exit_code = exit_status(view, is_fully_serving(view));
  if (exit_code != 0) {
    return print_result(invocation, render_json(up_fields, view, exit_code),
                        up_summary_text(view, result_style(invocation), retry.front()), exit_code);
  }
  RETURN_IF_ERROR(rotate_adopted_credentials(invocation, context, view));
  ASSIGN_OR_RETURN(auto ledger, with_fix(read_ledger(context), retry));
  RETURN_IF_ERROR(with_fix(complete_adoption(context.state_dir), retry));
  print_adoption(invocation, context, ledger->facts());
  return 0;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const AdoptOptions& options) {
  if (has_ledger(context)) {
    ASSIGN_OR_RETURN(auto ledger, read_ledger(context));
    if (!ledger->get(fact::kAdoptionPending)) {
      return refusal(Reason::LedgerExists,
                     "nothing to adopt: " + context.state_dir + " already has a ledger",
                     {.fix = {"skep status", "skep up"}});
    }
  } else {
    RETURN_IF_ERROR(start_adoption(invocation, options, context));
  }
  return finish_adoption(invocation, context);
}

}  // namespace skep::coordinator
