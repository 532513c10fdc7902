#include "coordinator/cli/cancellation.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reasons/providers.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/policy/maintenance/removal.h"

namespace skep::coordinator {

namespace {

std::vector<GuestRow> to_guest_rows(const std::vector<BilledGuest>& targets) {
  std::vector<GuestRow> rows;
  rows.reserve(targets.size());
  for (const BilledGuest& target : targets) rows.push_back(to_guest_row(target));
  return rows;
}

}  // namespace

GuestRow to_guest_row(const BilledGuest& target) {
  return {.node = target.machine.node,
          .id = target.id,
          .description = target.description,
          .gone = target.gone,
          .usage = {},
          .inspection_error = ""};
}

std::optional<int> refuse_if_wrong_account(const Invocation& invocation,
                                           const ClusterContext& context, const View& view,
                                           std::span<const NodeId> nodes) {
  if (!context.config.capabilities.billed) return std::nullopt;
  const std::string& cluster = context.config.cluster;
  const auto provider = make_provider(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const auto guests = (*provider)->billing_account()->find_guests(nodes);
  if (!guests) return fail(invocation, cluster, guests.error());
  for (const BilledGuest& guest : *guests) {
    const auto node = std::ranges::find(view.nodes, guest.machine.node, &NodeView::name);
    if (!guest.gone || node == view.nodes.end() || !is_in_primary(*node)) continue;
    return refuse(invocation, cluster, Reason::WrongAccount,
                  node->name.value + " is running, but this account has no guest " +
                      std::to_string(guest.id) + "; nothing was changed",
                  {"Use the credentials of the account that ordered it."});
  }
  return std::nullopt;
}

std::optional<int> confirm_cancellation(const Invocation& invocation,
                                        const Confirmation& confirmation,
                                        const std::string& cluster,
                                        const std::vector<BilledGuest>& targets) {
  const std::vector<GuestRow> rows = to_guest_rows(targets);
  const std::string phrase = cancel_phrase(cluster, rows);
  if (confirm_phrase(confirmation, cancel_question(rows), phrase)) return std::nullopt;
  return refuse_unconfirmed(invocation, cluster, "--confirm \"" + phrase + "\"", confirmation);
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
  if (invocation.json) {
    print_json(guests_json(invocation.command, cluster, SystemClock().now().utc,
                           to_guest_rows(cancelled), message));
  } else {
    print(message + "\n");
  }
  return 0;
}

}  // namespace skep::coordinator
