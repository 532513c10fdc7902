#include "coordinator/cli/cancellation.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reasons/providers.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/remote/inspect.h"

namespace skep::coordinator {

namespace {

std::vector<GuestRow> to_guest_rows(const std::vector<BilledGuest>& targets) {
  std::vector<GuestRow> rows;
  rows.reserve(targets.size());
  for (const BilledGuest& target : targets) rows.push_back(to_guest_row(target));
  return rows;
}

}  // namespace

Result<void> refuse_if_wrong_account(const ClusterContext& context, const View& view,
                                     std::span<const NodeId> nodes) {
  if (!context.config.capabilities.billed) return {};
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  ASSIGN_OR_RETURN(const auto guests, provider->billing_account()->find_guests(nodes));
  for (const BilledGuest& guest : guests) {
    const auto node = std::ranges::find(view.nodes, guest.machine.node, &NodeView::name);
    if (!guest.gone || node == view.nodes.end() || !is_in_primary(*node)) continue;
    return refusal(Reason::WrongAccount,
                   node->name.value + " is running, but this account has no guest " +
                       std::to_string(guest.id) + "; nothing was changed",
                   {.fix = {"Use the credentials of the account that ordered it."}});
  }
  return {};
}

Result<void> confirm_cancellation(const Confirmation& confirmation, const std::string& cluster,
                                  const std::vector<BilledGuest>& targets) {
  const std::vector<GuestRow> rows = to_guest_rows(targets);
  const std::string phrase = cancel_phrase(cluster, rows);
  if (confirm_phrase(confirmation, cancel_question(rows), phrase)) return {};
  return not_confirmed(cluster, "--confirm \"" + phrase + "\"", confirmation);
}

Result<void> cancel_guests(BillingAccount& account, const std::vector<BilledGuest>& targets) {
  for (const BilledGuest& target : targets) {
    print_stderr("Cancelling guest " + std::to_string(target.id) + " (" +
                 target.machine.node.value + ")\n");
    RETURN_IF_ERROR(account.cancel(target));
  }
  return {};
}

int print_guests_result(const Invocation& invocation, const std::string& cluster,
                        const std::vector<BilledGuest>& cancelled, const std::string& message) {
  return print_result(
      invocation,
      command_json(invocation, cluster, guests_fields, to_guest_rows(cancelled), message),
      message + "\n");
}

}  // namespace skep::coordinator
