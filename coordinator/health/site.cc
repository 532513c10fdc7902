#include "coordinator/health/site.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/health/replicas.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator {
namespace {

using protocol::SiteRole;

/// Makes the same choice as protocol::SiteSpec::source(). The cluster must be paired.
std::string name_of_source(const ClusterState& state) {
  const Pairing* partner = promotable_pairing(state);
  return partner != nullptr ? partner->name : state.get(fact::kPairedSites).front().name;
}

std::vector<PairedReplicaView> list_paired_replicas(const ClusterState& state,
                                                    const protocol::SiteStatus& status) {
  std::vector<PairedReplicaView> replicas;
  for (const Pairing& pairing : state.get(fact::kPairedSites)) {
    const auto report =
        std::ranges::find(status.replicas, pairing.number, &protocol::ReplicaReport::number);
    if (report != status.replicas.end())
      replicas.push_back({pairing.name, pairing.promotable, *report});
  }
  return replicas;
}

/// A restore or a seed replaces the data, and with it the record that the role comes from.
bool is_site_record_being_replaced(const ClusterState& state) {
  const Operation* operation = current_node_operation(state);
  return operation != nullptr && std::holds_alternative<RestoreParams>(operation->params);
}

void report_unconfirmed(const ClusterState& state, const SiteView& site, Conditions& conditions) {
  const Pairing* pairing = promotable_pairing(state);
  const std::string partner = pairing != nullptr ? pairing->name : "its partner";
  conditions
      .add(Reason::PrimaryUnconfirmed,
           "the cluster takes no writes until " + partner + " confirms that it is the primary")
      .explanation = {
      .cause = "All members were down, and " + partner + " may have been promoted meanwhile.",
      .evidence = site_evidence(site),
      .fix = {
          "Restore the link to " + partner + ". The cluster then opens by itself.",
          "skep replica confirm  # only if you are sure that " + partner + " was not promoted"}};
}

void report_superseded(const SiteView& site, Conditions& conditions) {
  conditions
      .add(Reason::PrimarySuperseded,
           site.primary + " was promoted by force, so this cluster takes no writes")
      .explanation = {
      .cause = "It may have transactions that " + site.primary + " lacks, so it cannot follow.",
      .evidence = site_evidence(site),
      .fix = {"skep replica export unreplicated.sql  # saves those transactions",
              "Pair the sites again on " + site.primary +
                  ", and name the new file in replica_of.pairing_file here.",
              "skep replica seed  # sets this cluster's data aside"}};
}

void report_unsettled_role(const SiteView& site, std::string message, std::string cause,
                           Conditions& conditions) {
  conditions.add(Reason::SiteRoleUnsettled, std::move(message)).explanation = {
      .cause = std::move(cause),
      .evidence = site_evidence(site),
      .fix = {"skep top  # look for a statement that blocks the others",
              "skep status  # on both sites"}};
}

void check_sequences_on_primary(const SiteView& site, Conditions& conditions) {
  if (site.status.sequences.empty()) return;
  conditions
      .add(Reason::SequencesOnPrimary,
           "a paired cluster must have no sequences: " + join(site.status.sequences, ", "))
      .explanation = {
      .cause = "Their values could repeat after a promotion, so a switch is refused.",
      .fix = {"Use AUTO_INCREMENT columns instead, and drop the sequences."}};
}

void check_privileged_procedures(const SiteView& site, Conditions& conditions) {
  const std::vector<std::string>& names = site.status.privileged_procedures;
  if (names.empty()) return;
  conditions
      .add(Reason::PrivilegedProcedures,
           "these procedures can write on a replica: " + join(names, ", "))
      .explanation = {
      .cause =
          "They run as an administrator, whom read_only does not stop. A client of a replica "
          "or a former primary could commit rows that no other site gets, so a switch is "
          "refused.",
      .fix = {"Use CREATE OR REPLACE PROCEDURE, with the application's account as the DEFINER.",
              "Do not use ALTER PROCEDURE, which changes only one member."}};
}

void check_site_role(const PolicyInput& input, const SiteView& site, Conditions& conditions) {
  switch (site.status.role) {
    case SiteRole::Primary:
      check_sequences_on_primary(site, conditions);
      check_privileged_procedures(site, conditions);
      return check_paired_replicas(site, data_series(input), conditions);
    case SiteRole::Replica:
      check_own_replication(site, data_series(input), conditions);
      return check_paired_replicas(site, data_series(input), conditions);
    case SiteRole::Unconfirmed:
      return report_unconfirmed(input.state, site, conditions);
    case SiteRole::Superseded:
      return report_superseded(site, conditions);
    case SiteRole::Switching:
      return report_unsettled_role(
          site, "the cluster is closed in order to hand over the primary's role",
          "A switch that has not completed after 30 s is undone, but only by the writer's agent.",
          conditions);
    case SiteRole::Promoting:
      return report_unsettled_role(
          site, "the cluster is being promoted, and takes no writes yet",
          "It first applies all that it has received, which takes long if it was far behind.",
          conditions);
    case SiteRole::Unknown:
      return report_unsettled_role(
          site, "the cluster does not know whether it is the primary or a replica",
          "The agents cannot read the table skep.site, or it has no row.", conditions);
  }
}

/// Checks that a member is open if its site is the primary, and closed if it is not.
void check_member_gate(const PolicyInput& input, const NodeState& node, SiteRole role,
                       bool is_exempt, Conditions& conditions) {
  const std::optional<protocol::SiteStatus>& report = node.health->site;
  const std::string agent_log =
      "skep ssh " + node.name.value + " -- journalctl -u skep-agent -n 50";
  const bool must_be_closed = role != SiteRole::Primary && role != SiteRole::Unknown;
  if (report && report->writable && must_be_closed) {
    conditions.add(Reason::MemberLeftOpen, "MariaDB accepts writes, although its site must not")
        .explanation = {
        .cause =
            "Its agent has failed to close it. Rows that are written here reach no other site.",
        .fix = {"skep sql " + node.name.value + " -e 'SET GLOBAL read_only = ON'", agent_log}};
  }
  if (is_exempt || !is_synced(node, input.state.get(fact::kStateUuid))) return;
  if (!report) {
    Condition& condition = conditions.add(
        Reason::ReportMissing, "the agent does not report the role of the site", Grade::Mild);
    condition.subject = "site";
    condition.explanation = {
        .cause = "The member may be open or closed, and replication is not being monitored there.",
        .fix = {"skep up  # upgrades the agent, and sends it the pairing", agent_log}};
  } else if (role == SiteRole::Primary && !report->writable) {
    const bool is_writer = current_writer(input.fleet, input.now.tick) == node.name;
    conditions
        .add(Reason::MemberLeftClosed, "MariaDB refuses writes, although its site is the primary",
             severe_if(is_writer))
        .explanation = {
        .cause = "Every member of a paired cluster starts closed, and its agent has not opened it.",
        .fix = {agent_log, "skep restart " + configured_name(node.name).value}};
  }
}

}  // namespace

std::optional<SiteView> assess_site(const PolicyInput& input) {
  if (!is_paired(input.state)) return std::nullopt;
  const protocol::SiteStatus unreported{.leadership = input.state.get(fact::kLeadership)};
  SiteView site{.status = current_site_status(input.fleet, input.now.tick).value_or(unreported)};
  // A member that cannot read the record may know less than the ledger.
  if (site.status.leadership.epoch == 0) site.status.leadership = unreported.leadership;
  site.primary = site_name(input.state, input.config, site.status.leadership.primary);
  if (site.status.role == SiteRole::Replica || site.status.role == SiteRole::Promoting)
    site.source = name_of_source(input.state);
  site.replicas = list_paired_replicas(input.state, site.status);
  return site;
}

void check_site(const PolicyInput& input, const std::set<NodeId>& exempt, Conditions& conditions) {
  const std::optional<SiteView> site = assess_site(input);
  if (!site || is_site_record_being_replaced(input.state)) return;
  for (const NodeState& node : input.fleet.nodes) {
    if (!holds_data(node, input.state.get(fact::kStateUuid))) continue;
    conditions.set_node(node.name);
    check_member_gate(input, node, site->status.role, exempt.contains(node.name), conditions);
  }
  conditions.set_node({});
  // If no member reports, each has a condition of its own that says why.
  if (current_site_status(input.fleet, input.now.tick)) check_site_role(input, *site, conditions);
}

bool is_meant_to_take_writes(const PolicyInput& input) {
  const std::optional<SiteView> site = assess_site(input);
  if (!site) return true;
  const SiteRole role = site->status.role;
  if (role == SiteRole::Unknown) return is_primary_site(input.state);
  return role == SiteRole::Primary || role == SiteRole::Unconfirmed || role == SiteRole::Switching;
}

bool is_in_closed_site(const NodeState& node) {
  return node.health && node.health->site && node.health->site->role != SiteRole::Primary;
}

}  // namespace skep::coordinator
