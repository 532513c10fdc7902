#include "coordinator/health/usability.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/reasons/clients.h"
#include "common/reasons/galera.h"
#include "common/strings.h"
#include "coordinator/health/outcomes.h"
#include "coordinator/health/site.h"
#include "coordinator/model/nodes/routing.h"

namespace skep::coordinator {
namespace {

using protocol::Usability;

/// About ten seconds of samples. A joiner's port is closed, and its peers need a moment to notice
/// that it has opened.
constexpr std::uint32_t kSamplesUntilRouted = 12;

bool should_be_routed(const NodeState& node) {
  return node.phase == Phase::Online && !node.arbitrator && node.health &&
         node.health->good_samples >= kSamplesUntilRouted;
}

std::string sql_remedy(const NodeId& node, const std::string& statement) {
  return "skep sql " + node.value + " -e '" + statement + "'";
}

Explanation blocked_path_advice(const NodeId& node) {
  const std::string ssh = "skep ssh " + node.value + " -- ";
  return {.cause =
              "MariaDB replicates, but connections to its client port fail. A firewall rule "
              "or a route usually blocks them.",
          .fix = {ssh + "iptables -S  # find the rule that blocks the port, and delete it",
                  ssh + "nft list ruleset  # if the host uses nftables"}};
}

struct UsabilityFault {
  ReasonCode reason;
  std::string summary;
  Explanation explanation;
};

std::optional<UsabilityFault> usability_fault(const NodeId& node, Usability usability) {
  switch (usability) {
    case Usability::ReadOnly:
      return {
          {Reason::MemberReadOnly,
           "MariaDB is read-only",
           {.cause = "Applications cannot write to a member that was made read-only.",
            .fix = {sql_remedy(node, "SET GLOBAL read_only = OFF, GLOBAL tx_read_only = OFF")}}}};
    case Usability::Stale:
      return {{Reason::MemberStale,
               "MariaDB serves stale data",
               {.cause = "The member does not keep up with the others' writes. FLUSH TABLES WITH "
                         "READ LOCK, a backup or wsrep_desync has that effect.",
                .fix = {sql_remedy(node, "SHOW PROCESSLIST") + "  # KILL the session with the lock",
                        sql_remedy(node, "SET GLOBAL wsrep_desync = OFF")}}}};
    case Usability::NotReplicating:
      return {{Reason::MemberNotReplicating,
               "MariaDB does not replicate its writes",
               {.cause = "While wsrep_on is OFF, rows written on this member exist nowhere else.",
                .fix = {sql_remedy(node, "SET GLOBAL wsrep_on = ON"),
                        "skep verify --data  # find tables that differ"}}}};
    case Usability::RejectsQueries:
      return {{Reason::MemberRejectsQueries,
               "MariaDB rejects queries",
               {.cause = "The member is in the cluster, but answers ordinary accounts with errors. "
                         "wsrep_reject_queries, a failing init_connect or a wrong certificate "
                         "has that effect. Correct the one that the evidence points to.",
                .fix = {sql_remedy(node, "SET GLOBAL wsrep_reject_queries = NONE"),
                        "skep up  # installs the current certificate",
                        sql_remedy(node, "SET GLOBAL init_connect = DEFAULT") +
                            "  # and correct it in skep.yaml, if it is set there",
                        "skep restart " + node.value + "  # if that does not help"}}}};
    case Usability::TooManyConnections:
      return {{Reason::SqlTooManyConnections,
               "MariaDB has reached max_connections",
               {.cause = "All connections are in use, so new clients are rejected.",
                .fix = {sql_remedy(node, "SHOW PROCESSLIST") + "  # see who holds them",
                        "Or raise galera.settings.max_connections and run `skep up`."}}}};
    case Usability::Unreachable:
      return {{Reason::ClientPortUnreachable, "MariaDB's client port is unreachable",
               blocked_path_advice(node)}};
    default:
      return std::nullopt;
  }
}

void check_own_member(const Fleet& fleet, const NodeState& node, Tick now, Conditions& conditions) {
  const protocol::MemberVerdict verdict = member_verdict(fleet, node.name, now);
  auto fault = usability_fault(node.name, verdict.usability);
  if (!fault || (verdict.usability == Usability::Unreachable && !should_be_routed(node))) return;
  // The remedy for a read-only member would open it against the will of its site.
  if (verdict.usability == Usability::ReadOnly && is_in_closed_site(node)) return;
  const bool transferring = std::ranges::any_of(fleet.nodes, [](const NodeState& other) {
    return other.phase == Phase::Online && other.health &&
           other.health->galera.transfer.in_progress;
  });
  if (transferring && node.health->galera.state != "Synced") return;  // A donor may fall behind.

  const bool is_writer = current_writer(fleet, now) == node.name;
  const bool read_only = verdict.usability == Usability::ReadOnly;
  const std::string message =
      fault->summary + (is_writer   ? "; it is still the writer, as no other member has taken over"
                        : read_only ? "; it gets no writes and is out of DNS"
                                    : "; it is out of the endpoint and DNS");
  const bool still_answers = read_only || verdict.usability == Usability::Stale;
  fault->explanation.evidence = {verdict.evidence};
  Condition& condition =
      conditions.add(fault->reason, message, severe_if(still_answers && is_writer));
  condition.explanation = std::move(fault->explanation);
  if (verdict.usability == Usability::TooManyConnections) blame_connection_holder(node, condition);
}

/// Finds the members that only this node cannot reach.
void check_client_paths(const Fleet& fleet, const NodeState& node, Tick now,
                        Conditions& conditions) {
  for (const protocol::MemberVerdict& verdict : node.health->routing.members) {
    if (verdict.usability != Usability::Unreachable) continue;
    const NodeState* member = fleet.find(verdict.node);
    if (member == nullptr || !should_be_routed(*member) || !is_usable(fleet, member->name, now))
      continue;
    Condition& condition = conditions.add(
        Reason::ClientPathBroken, "this node cannot reach MariaDB on " + member->name.value);
    condition.subject = member->name.value;
    condition.explanation = blocked_path_advice(node.name);
    condition.explanation.evidence = {verdict.evidence};
    condition.explanation.fix.push_back("Also check the firewall of " + member->name.value + ".");
  }
}

/// A member drops proxied connections whose source address it does not trust.
void check_forwarding(const NodeState& node, Conditions& conditions) {
  const protocol::RoutingStatus& report = node.health->routing;
  if (!report.handover_obstacle.empty()) {
    conditions.add(Reason::EndpointNotReady, "clients of this node's writer port are kept waiting")
        .explanation = {
        .cause =
            "A new writer gets clients once it has applied all earlier commits, and its agent has "
            "given it the role. It may be applying a large transaction, or its agent may be down.",
        .evidence = {report.handover_obstacle},
        .fix = {"skep switchover  # if the writer is not busy with a large transaction"}};
  }
  const bool drained = !node.spec.sent || node.spec.sent->self().drained;
  if (drained || !report.proxy_up || report.proxy_holding || report.writer.empty() ||
      !report.proxy_writer.empty())
    return;
  conditions.add(Reason::EndpointNotReady, "this node's proxy does not forward to the writer")
      .explanation = {
      .cause =
          "The address from which the writer sees this node connect is not in its "
          "proxy_protocol_networks. A NAT rule may be changing that address.",
      .fix = {"skep up  # restores the variable and Docker's own rules",
              "skep ssh " + node.name.value + " -- iptables -t nat -S  # look for other rules"}};
}

void check_events(const NodeState& node, Conditions& conditions) {
  if (is_in_closed_site(node)) return;  // It is not meant to run events.
  const protocol::SchedulerStatus& scheduler = node.health->routing.scheduler;
  if (!scheduler.obstacle.empty()) {
    conditions.add(Reason::EventsNotRunning, "the writer cannot start the event scheduler")
        .explanation = {.evidence = {scheduler.obstacle}, .fix = {"skep status"}};
  }
  if (!scheduler.running || scheduler.held.empty()) return;
  conditions.add(Reason::EventsHeld, "these events are off: " + join(scheduler.held, ", "))
      .explanation = {
      .cause =
          "They were imported or restored, or the member on which they were changed failed before "
          "it had told the others whether they are enabled.",
      .fix = {"skep scheduler status", "skep scheduler enable",
              "Run ALTER EVENT ... DISABLE as its definer for one that should stay off."}};
}

}  // namespace

void check_usability(const Fleet& fleet, const NodeState& node, Tick now, Conditions& conditions) {
  const protocol::RoutingStatus* report = routing_report(node, now);
  if (report == nullptr) return;
  check_own_member(fleet, node, now, conditions);
  check_client_paths(fleet, node, now, conditions);
  check_forwarding(node, conditions);
  check_events(node, conditions);
  if (report->store_error.empty() ||
      member_verdict(fleet, node.name, now).usability == Usability::RejectsQueries)
    return;
  conditions
      .add(Reason::RoutingTablesUnusable,
           "the agent cannot use the routing tables, so the writer may not fail over")
      .explanation = {
      .cause =
          "The routing tables in the database skep are locked or could not be repaired, or the "
          "account skep_monitor cannot log in, or the member's certificate does not work.",
      .evidence = {report->store_error},
      .fix = {sql_remedy(node.name, "SHOW PROCESSLIST") + "  # KILL a session that holds a lock",
              "If the evidence names TLS or a certificate, correct client.tls and run `skep up`."}};
}

void check_writer(const Fleet& fleet, Tick now, Conditions& conditions) {
  const bool expected = std::ranges::any_of(fleet.nodes, [now](const NodeState& node) {
    return should_be_routed(node) && routing_report(node, now) != nullptr;
  });
  if (!expected || current_writer(fleet, now)) return;
  conditions.add(Reason::NoWriter, "there is no writer, so the writer port refuses clients")
      .explanation = {
      .cause = "No member of the Primary component accepts writes over the network.",
      .fix = {"skep status  # fix one member, and it becomes the writer"}};
}

}  // namespace skep::coordinator
