// skep replica switch, promote and confirm: change which site is the primary.

#include "coordinator/cli/commands/replica/roles.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/replica/site_state.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/operations/site_support.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

void print_site_warnings(const Invocation& invocation, const std::vector<std::string>& paragraphs) {
  for (const std::string& paragraph : paragraphs)
    print_stderr(hanging_text("", sanitize(paragraph), progress_style(invocation)) + "\n");
}

/// --yes is not enough, because both sites may then take writes.
Result<void> confirm_site_opening(const ClusterContext& context, const Confirmation& confirmation,
                                  const std::string& question) {
  const std::string& cluster = context.config.cluster;
  if (confirm_phrase(confirmation, question, cluster)) return {};
  return not_confirmed(cluster, "--confirm " + cluster, confirmation);
}

/// Asks only if the switch cannot be reversed.
Result<SiteSwitchParams> prepare_site_switch(const Invocation& invocation,
                                             const ClusterContext& context, const SiteState& site) {
  if (const auto unfinished = site.unfinished<SiteSwitchParams>()) return *unfinished;
  ASSIGN_OR_RETURN(const auto status, site.require_role({protocol::SiteRole::Primary}));
  ASSIGN_OR_RETURN(const Pairing partner, operations::require_partner(site.ledger));
  const std::string& series = site.ledger.get(fact::kServerSettings).series;
  const auto report =
      std::ranges::find(status.replicas, partner.number, &protocol::ReplicaReport::number);
  if (report == status.replicas.end() || !protocol::is_older_series(series, report->series))
    return SiteSwitchParams{};

  const std::string& cluster = context.config.cluster;
  print_site_warnings(
      invocation,
      {fmt::format("{0} has MariaDB {1}, and {2} has {3}, so this switch is an upgrade. The "
                   "direction is not reversed: {2} stays closed, with its data as it was at the "
                   "switch, and gets none of the later writes. You cannot switch back.",
                   partner.name, report->series, cluster, series)});
  if (invocation.yes || prompt_for_phrase("This closes " + cluster + " for good.", cluster))
    return SiteSwitchParams{.upgrades = true};
  return not_confirmed(cluster, "--yes");
}

Result<SitePromoteParams> prepare_site_promotion(const Invocation& invocation,
                                                 const ClusterContext& context,
                                                 const SiteState& site,
                                                 const Confirmation& confirmation) {
  using protocol::SiteRole;
  if (const auto unfinished = site.unfinished<SitePromoteParams>()) return *unfinished;
  ASSIGN_OR_RETURN(const auto status, site.require_role({SiteRole::Replica, SiteRole::Superseded}));
  ASSIGN_OR_RETURN(const Pairing partner, operations::require_partner(site.ledger));
  print_site_warnings(invocation, promotion_warnings(status, partner.name));
  RETURN_IF_ERROR(confirm_site_opening(
      context, confirmation, "This makes " + context.config.cluster + " the primary by force."));
  return SitePromoteParams{.epoch = status.leadership.epoch};
}

Result<SiteConfirmParams> prepare_site_confirmation(const Invocation& invocation,
                                                    const ClusterContext& context,
                                                    const SiteState& site,
                                                    const Confirmation& confirmation) {
  if (const auto unfinished = site.unfinished<SiteConfirmParams>()) return *unfinished;
  ASSIGN_OR_RETURN(const auto status, site.require_role({protocol::SiteRole::Unconfirmed}));
  ASSIGN_OR_RETURN(const Pairing partner, operations::require_partner(site.ledger));
  print_site_warnings(
      invocation,
      {fmt::format("This site has not heard from {0} since its outage. Continue only if you know "
                   "that {0} has not been promoted. Otherwise both sites accept writes until they "
                   "have contact, and those made here never reach {0}.",
                   partner.name)});
  RETURN_IF_ERROR(confirm_site_opening(context, confirmation,
                                       "This opens " + context.config.cluster + " for writes."));
  return SiteConfirmParams{.epoch = status.leadership.epoch};
}

std::string describe_site_data(const protocol::SiteStatus& status, const std::string& partner) {
  if (status.role == protocol::SiteRole::Superseded)
    return "This site has none of the writes that " + partner + " has taken since its promotion.";
  const std::optional<Duration> lag = status.progress ? status.progress->lag : std::nullopt;
  const std::string time =
      status.data_as_of == Utc{} ? "an unknown time" : format_rfc3339(status.data_as_of);
  return fmt::format(
      "This site has the data of {}, and its lag is {}. It first applies what it has received, up "
      "to any `skep replica stop`. Later transactions of {} will be missing.",
      time, lag ? long_age(*lag) : "unknown", partner);
}

}  // namespace

std::vector<std::string> promotion_warnings(const protocol::SiteStatus& status,
                                            const std::string& partner) {
  std::vector<std::string> warnings{
      describe_site_data(status, partner),
      fmt::format("Skep cannot fence {0}. If it is running behind a network partition, it accepts "
                  "writes until the two sites have contact, and those never arrive here. Keep the "
                  "applications away from {0}, or power it off.",
                  partner)};
  if (status.progress && status.progress->differs) {
    warnings.push_back("Some of this site's tables differ from those of " + partner +
                       ". `skep why` names them.");
  }
  if (!status.sequences.empty()) {
    warnings.push_back(fmt::format(
        "This site has sequences, such as {}. They may repeat values that {} has handed out. "
        "Advance each with SETVAL before the applications connect.",
        join(status.sequences, ", "), partner));
  }
  const bool has_contact =
      status.role == protocol::SiteRole::Replica &&
      (!status.source_series.empty() || operations::is_following_source(status));
  if (has_contact) {
    warnings.push_back(
        fmt::format("{0} was in contact with this site a few seconds ago. If it is still running, "
                    "`skep replica "
                    "switch` on {0} changes the roles and loses nothing.",
                    partner));
  }
  return warnings;
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplicaSwitchOptions&) {
  ASSIGN_OR_RETURN(const SiteState site, read_site_state(context));
  ASSIGN_OR_RETURN(const auto params, prepare_site_switch(invocation, context, site));
  return run_operation(invocation, context, {.operation = params});
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplicaPromoteOptions& options) {
  ASSIGN_OR_RETURN(const SiteState site, read_site_state(context));
  ASSIGN_OR_RETURN(const auto params,
                   prepare_site_promotion(invocation, context, site, options.confirm));
  return run_operation(invocation, context, {.operation = params});
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplicaConfirmOptions& options) {
  ASSIGN_OR_RETURN(const SiteState site, read_site_state(context));
  ASSIGN_OR_RETURN(const auto params,
                   prepare_site_confirmation(invocation, context, site, options.confirm));
  return run_operation(invocation, context, {.operation = params});
}

}  // namespace skep::coordinator
