// skep machine orphans: finds guests that were ordered for this cluster but are not in the ledger.

#include <algorithm>
#include <filesystem>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/providers.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/remote/inspect.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

int print_orphans(const Invocation& invocation, const ClusterContext& context,
                  const std::vector<GuestRow>& rows) {
  const std::string& cluster = context.config.cluster;
  const std::string none = "Cluster " + cluster + " has no untracked guests.";
  return print_result(
      invocation,
      command_json(invocation, cluster, orphans_fields, rows,
                   rows.empty() ? none : "Nothing was changed."),
      rows.empty() ? none + "\n" : orphans_text(cluster, rows, has_ledger(context)));
}

/// Inspects `orphans` again before cancelling, because they may have changed during the prompt.
Result<int> cancel_orphans(const Invocation& invocation, const OrphansOptions& options,
                           const ClusterContext& context, BillingAccount& account,
                           const std::vector<BilledGuest>& orphans) {
  const std::string& cluster = context.config.cluster;
  RETURN_IF_ERROR(confirm_cancellation(options.confirm, cluster, orphans));
  const std::vector<GuestRow> rechecked = inspect_guests(context, orphans);
  if (!std::ranges::all_of(rechecked, &GuestRow::is_orphan)) {
    return refusal(Reason::MachineInUse,
                   "a guest is now in use or cannot be inspected; nothing was cancelled",
                   {.fix = {"skep machine orphans"}});
  }
  RETURN_IF_ERROR(with_fix(cancel_guests(account, orphans), {"skep machine orphans"}));
  return print_guests_result(invocation, cluster, orphans, describe_cancelled(orphans.size()));
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const OrphansOptions& options) {
  ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
  ASSIGN_OR_RETURN(auto provider, make_billed_provider(context));
  BillingAccount& account = *provider->billing_account();
  ASSIGN_OR_RETURN(const auto guests, account.find_untracked());
  const std::vector<GuestRow> rows = inspect_guests(context, guests);
  std::vector<BilledGuest> orphans;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].is_orphan()) orphans.push_back(guests[i]);
  }
  if (!options.cancel || orphans.empty()) return print_orphans(invocation, context, rows);
  return cancel_orphans(invocation, options, context, account, orphans);
}

}  // namespace skep::coordinator
