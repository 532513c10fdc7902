#include "coordinator/cli/cancellation.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {

using softlayer::CancelTarget;

namespace {

std::vector<GuestRow> to_guest_rows(const std::vector<CancelTarget>& targets) {
  std::vector<GuestRow> rows;
  rows.reserve(targets.size());
  for (const CancelTarget& target : targets) rows.push_back(to_guest_row(target));
  return rows;
}

/// Returns the nodes in the ledger or in skep.yaml that have no guest.
std::vector<NodeId> nodes_without_guest(const Ledger& ledger, SoftLayerProvider& provider) {
  const std::vector<NodeId> purchased = provider.purchased_nodes();
  const std::vector<NodeId> to_order = provider.nodes_to_order();
  std::set<NodeId> nodes(to_order.begin(), to_order.end());
  for (const NodeId& node : ledger.facts().nodes()) nodes.insert(node);
  for (const NodeId& node : purchased) nodes.erase(node);
  // A node that `adopt` skipped may still have a running guest that the ledger does not list.
  std::erase_if(nodes, [&](const NodeId& node) {
    const bool not_adopted = ledger.has(fact::kNotAdopted.of(node));
    return not_adopted && !purchased.empty() && std::ranges::find(to_order, node) == to_order.end();
  });
  return {nodes.begin(), nodes.end()};
}

/// Stale keys would lock Skep out of a new guest for `node`, which would still be billed.
bool has_stale_keys(const ClusterContext& context, const Ledger& ledger, const NodeId& node) {
  std::error_code ec;
  return ledger.has(fact::kAgentKey.of(node)) ||
         std::filesystem::exists(install::known_hosts_path(context.state_dir, node), ec);
}

}  // namespace

Result<void> forget_cancelled_machines(const ClusterContext& context, SoftLayerProvider& provider) {
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  const std::vector<NodeId> nodes = nodes_without_guest(**ledger, provider);
  if (nodes.empty()) return {};
  auto updates = forget_machines(context, **ledger, nodes);
  if (!updates) return std::move(updates).error();
  const bool none_left = provider.purchased_nodes().empty();
  if (none_left) {
    // No copy of the data is left, so the next `up` bootstraps a new cluster.
    updates->append({{fact::kStateUuid, kUnset},
                     {fact::kHighestSeqno, kUnset},
                     {fact::kLastStoppedNode, kUnset},
                     {fact::kLastStoppedPosition, kUnset},
                     {fact::kLastMember, kUnset},
                     {fact::kDownWipesData, kUnset},
                     {fact::kDownPurges, kUnset}});
    updates->set(fact::kWipedEpoch, (*ledger)->get(fact::kEpoch));
    updates->set(fact::kDown, DownState::Done);
  }
  if (auto written = (*ledger)->put(*updates); !written) return written;
  return none_left ? provider.remove_key() : Result<void>{};
}

std::optional<int> resume_cancellation(const Invocation& invocation,
                                       const ClusterContext& context) {
  if (context.config.provider != ProviderKind::SoftLayer) return std::nullopt;
  const auto ledger = open_ledger_or_empty(context);
  // A user who cannot read the ledger goes through the service, which never cancels guests.
  if (!ledger) return std::nullopt;
  const std::string& cluster = context.config.cluster;
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const std::vector<NodeId> purchased = (*provider)->purchased_nodes();
  const std::vector<Intent> cancels = (*ledger)->intents(IntentKind::Cancel);
  const bool was_interrupted = std::ranges::any_of(cancels, [&](const Intent& intent) {
    return intent.state == IntentState::Done &&
           std::ranges::find(purchased, intent.node) == purchased.end() &&
           has_stale_keys(context, **ledger, intent.node);
  });
  if (!was_interrupted) return std::nullopt;
  const auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  const auto done = forget_cancelled_machines(context, **provider);
  return done ? std::nullopt
              : std::optional(fail(invocation, cluster, done.error(), {retry_command(invocation)}));
}

GuestRow to_guest_row(const CancelTarget& target) {
  return {.node = target.node,
          .id = target.id,
          .description = describe(target.guest),
          .gone = target.gone,
          .usage = {},
          .inspection_error = ""};
}

std::optional<RemovalRefusal> check_account(const View& view,
                                            const std::vector<CancelTarget>& targets) {
  for (const CancelTarget& target : targets) {
    const auto node = std::ranges::find(view.nodes, target.node, &NodeView::name);
    if (!target.gone || node == view.nodes.end() || !is_in_primary(*node)) continue;
    return RemovalRefusal{Reason::WrongAccount,
                          target.node.value +
                              " is running, but this SoftLayer account has no guest " +
                              std::to_string(target.id),
                          {"Use the credentials of the account that ordered it."}};
  }
  return std::nullopt;
}

std::optional<int> confirm_cancellation(const Invocation& invocation,
                                        const Confirmation& confirmation,
                                        const std::string& cluster,
                                        const std::vector<CancelTarget>& targets) {
  const std::vector<GuestRow> rows = to_guest_rows(targets);
  const std::string phrase = cancel_phrase(cluster, rows);
  if (confirm_phrase(confirmation, cancel_question(rows), phrase)) return std::nullopt;
  return refuse_unconfirmed(invocation, cluster, "--confirm \"" + phrase + "\"");
}

Result<void> cancel_guests(SoftLayerProvider& provider, const std::vector<CancelTarget>& targets) {
  for (const CancelTarget& target : targets) {
    print_stderr("Cancelling guest " + std::to_string(target.id) + " (" + target.node.value +
                 ")\n");
    if (auto result = provider.canceller().cancel(target); !result) return result;
  }
  return {};
}

int print_guests_result(const Invocation& invocation, const std::string& cluster,
                        const std::vector<CancelTarget>& cancelled, const std::string& message) {
  if (invocation.json) {
    print_json(guests_json(invocation.command, cluster, SystemClock().now().utc,
                           to_guest_rows(cancelled), message));
  } else {
    print(message + "\n");
  }
  return 0;
}

}  // namespace skep::coordinator
