// skep replica export: saves the transactions that a superseded primary never replicated.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/replica/site_state.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/site_support.h"
#include "coordinator/remote/commands.h"
#include "coordinator/remote/unreplicated.h"

namespace skep::coordinator {
namespace {

/// Returns this site's last transaction that the new primary has.
Result<protocol::Gtid> last_replicated_gtid(const SiteState& site) {
  ASSIGN_OR_RETURN(const auto status, site.require_role({protocol::SiteRole::Superseded}));
  if (const auto last = operations::last_gtid_of(site_number(site.ledger), status.inherited))
    return *last;
  return refusal(Reason::UnreplicatedNotExported,
                 "this site does not know yet which of its transactions the new primary has",
                 {.fix = {"Try again once the two sites have contact."}});
}

/// Returns the members that have all of this site's transactions, with the writer first.
std::vector<NodeId> members_to_export_from(const View& view) {
  std::vector<NodeId> members;
  for (const NodeView& node : view.nodes) {
    if (!node.arbitrator && serves_clients(node)) members.push_back(node.name);
  }
  std::ranges::stable_partition(members, [&](const NodeId& name) { return name == view.writer; });
  return members;
}

/// Each member has its own binlogs, and some may not reach back far enough.
Result<std::uint64_t> export_from_any_member(const ClusterContext& context, const View& view,
                                             const protocol::Gtid& replicated,
                                             const std::string& file) {
  const auto export_from = [&](const NodeId& member) -> Result<std::uint64_t> {
    print_stderr("Reading the binlogs of " + member.value + ".\n");
    ASSIGN_OR_RETURN(const Machine machine, find_machine(context, member.value));
    return fetch_unreplicated(context, machine, replicated, file);
  };
  std::vector<std::string> failures;
  for (const NodeId& member : members_to_export_from(view)) {
    auto count = export_from(member);
    if (count) return count;
    failures.push_back(member.value + ": " + sanitize(one_line(count.error())));
  }
  return Error{Code::Unavailable,
               "no member could export the transactions, so " + file + " was not written",
               Reason::UnreplicatedNotExported,
               {.evidence = std::move(failures), .fix = {"skep status"}}};
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplicaExportOptions& options) {
  std::error_code ignored;
  if (std::filesystem::exists(options.file, ignored))
    return Error{Code::Invalid, options.file + " already exists. Choose another name"};
  ASSIGN_OR_RETURN(const SiteState site, read_site_state(context));
  ASSIGN_OR_RETURN(const auto replicated, last_replicated_gtid(site));
  ASSIGN_OR_RETURN(const auto count,
                   export_from_any_member(context, site.view, replicated, options.file));

  std::string text = fmt::format("Wrote {} after {} to {}.", plural(count, "transaction"),
                                 protocol::to_string(replicated), options.file);
  if (count > 0) {
    text +=
        " The file is for review. Do not replay it as it is: the new primary may have changed the "
        "same rows, or used the same keys.";
  }
  return print_or_fail(
      hanging_text("", text, result_style(invocation)) +
      next_steps({"skep replica add " + context.config.cluster + " --promotable  # on the primary",
                  "skep replica seed  # here, with the new pairing file in skep.yaml"}));
}

}  // namespace skep::coordinator
