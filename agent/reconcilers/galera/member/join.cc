#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/clients/client_path.h"
#include "agent/clients/consul.h"
#include "agent/clients/haproxy.h"
#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/log_summary.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kRecheckInterval{500};
// A transfer can take hours, and each pass costs five Docker requests and 400 log lines.
constexpr Duration kJoinRecheckInterval{2'000};
// The start program consumes its token immediately. After this long, it must have missed it.
constexpr std::int64_t kTokenPickupSeconds = 10;
// Longer than most statements take to apply. A slower statement is restarted once.
constexpr Duration kInterruptedIstTimeout{60'000};
// With quorum, a joiner may be receiving one very large write set, so these two timeouts double
// whenever a restart has not helped.
constexpr Duration kStalledIstTimeout{60'000};
constexpr Duration kStalledSstTimeout{240'000};
// The write set of an applier that has exited is never applied. The member's flow control soon
// pauses all the others.
constexpr Duration kLostApplierTimeout{10'000};
// While no other member is known to serve, the joiner may have write sets that all others lack.
constexpr Duration kStalledIstTimeoutAlone{900'000};
constexpr std::uint32_t kStalledGraceSeconds = 10;

/// Returns whether the container has just started and has yet to consume its token.
bool is_about_to_bootstrap(const Facts& facts) {
  if (!facts.token) return false;
  const auto uptime = docker::seconds_between(facts.member->started_at, facts.info.system_time);
  return uptime && *uptime < kTokenPickupSeconds;
}

Wait recheck_soon(ReasonCode reason, std::string message) {
  return {.reason = reason, .message = std::move(message), .recheck_after = kRecheckInterval};
}

/// Polls slowly, because an exit, a view change or the "Synchronized with group" log line triggers
/// a pass. No further event follows that line, so polling then speeds up.
Wait await_join(const Facts& facts, ReasonCode reason, std::string message) {
  const bool logged_synced = std::ranges::any_of(facts.log, database::is_synced_line);
  return {.reason = reason,
          .message = std::move(message),
          .recheck_after = logged_synced ? kRecheckInterval : kJoinRecheckInterval};
}

/// `ALTER USER root@localhost IDENTIFIED BY` removes socket authentication on all members at once.
/// The SST account can still log in to restore it.
Wait await_agent_login(const Desired& desired) {
  Wait wait = recheck_soon(Reason::AgentLockedOut,
                           "MariaDB denies the agent's login; clients are not affected");
  wait.explanation = {
      .cause =
          "The agent logs in as root@localhost by unix_socket, which that account no longer "
          "allows.",
      .fix = {"On " + desired.spec.node.value + ", open a client: docker exec -it -u mysql " +
                  database::container_name(desired.spec) + " mariadb",
              "Then run: ALTER USER root@localhost IDENTIFIED VIA unix_socket;",
              "This also removes the password of that account."}};
  return wait;
}

Wait await_unpause(const protocol::NodeSpec& spec) {
  Wait wait = recheck_soon(Reason::MemberFrozen,
                           "the MariaDB container is paused and is not serving clients");
  wait.explanation.fix = {"Resume it: skep ssh " + spec.node.value + " -- docker unpause " +
                          database::container_name(spec)};
  return wait;
}

Change register_service(const Desired& desired) {
  const protocol::ConsulAclSpec& acl = desired.spec.consul.acl;
  const ClientPath path = client_path(desired.spec, desired.spec.self());
  const nlohmann::json body{{"ID", kService},
                            {"Name", kService},
                            {"Address", path.address},
                            {"Port", path.port},
                            {"Meta", {{"token_version", std::to_string(acl.version)}}}};
  return {.description = "add this member to Consul's list of serving members",
          .effect = consul::put(acl.node_token, "/v1/agent/service/register", body.dump())};
}

Result<void> check_state_uuid(const Status& status, const Desired& desired) {
  const std::string& pinned = desired.spec.galera.state_uuid;
  if (status.state_uuid == protocol::kZeroUuid) {
    if (status.cluster_status != "Primary") return {};
    return refusal(
        Reason::PrimaryWithoutState,
        "MariaDB formed a Primary Component without a cluster UUID; its rows are intact, but its "
        "replication position is lost",
        {.fix = {"Stop all writes and take a dump from every running node.",
                 "If another node still has the cluster's UUID, stop this member: " +
                     stop_command(desired.spec),
                 "Do that on every node with this error, then run `skep up`.",
                 "If no node has it, run `skep down` and back up every data directory. Then run "
                 "`skep down --wipe-data` and `skep up`, and load the correct dump."}});
  }
  if (pinned.empty() || status.state_uuid.empty() || status.state_uuid == pinned) return {};
  return refusal(Reason::MemberUuidMismatch,
                 "MariaDB is in another cluster of the same name (UUID " + status.state_uuid +
                     ", expected " + pinned + "); Skep has changed nothing",
                 rejoin_advice(desired.spec));
}

Explanation donor_cache_advice(const Desired& desired) {
  return {.fix = {"If this repeats, the donor's gcache may be damaged. `skep logs " +
                  desired.spec.node.value +
                  " --container db` shows which donor was \"Selected\". " +
                  "On the donor, remove " + gcache_path(desired.spec) +
                  " and stop MariaDB with `docker stop`, then run `skep up`."}};
}

/// Stops a member whose appliers hang. On SIGTERM it leaves the cluster at once, which lowers the
/// quorum, and then waits for them forever. A kill alone would count as a failure, and could leave
/// the last member without a majority (galera.md 2.12).
Change leave_and_stop(const Desired& desired, std::string description) {
  return {.description = std::move(description),
          .effect =
              docker::stop_container(database::container_name(desired.spec), kStalledGraceSeconds),
          .restores_service = true};
}

/// A joiner ignores SIGTERM during an SST, and killing it could cost the quorum. If its transfer
/// fails, however, it leaves the cluster in good order and exits.
Wait await_stalled_transfer(const Facts& facts, const Desired& desired) {
  Wait wait = await_join(facts, Reason::TransferStalled,
                         "the state transfer has stalled, and will be started again");
  const RunTool end_transfer{.argv = {"docker", "exec", "--user=mysql",
                                      database::container_name(desired.spec), "pkill", "-KILL",
                                      "-x", "socat|rsync|mbstream|mariadb-backup|mariabackup"}};
  wait.on_timeout = TimeoutAction{.timeout = kStalledSstTimeout,
                                  .change = {.description = "end the stalled state transfer",
                                             .effect = end_transfer,
                                             .restores_service = true},
                                  .exponential = true};
  return wait;
}

/// Stops a joiner that makes no progress. After the restart it requests another transfer or
/// restores its saved view.
Wait supervise_joiner(const Facts& facts, const Desired& desired) {
  const Status& status = *facts.status;
  Wait wait =
      await_join(facts, Reason::MemberSyncing,
                 "MariaDB is " + describe_phase(facts.log) + "; its state is " + status.state);
  // Without appliers a member only gets here during a shutdown, which may hang (galera.md 2.8).
  const bool is_applying =
      status.state.starts_with("Joining") || (status.state == "Joined" && desired.others_serve);
  if (!is_applying && status.appliers != 0U) return wait;
  // No counter moves while InnoDB sorts the keys of a large index.
  if (status.changes_schema) return wait;
  // Never interrupt a member that is applying: no other member may have those write sets.
  wait.progress = {std::to_string(status.last_committed), std::to_string(status.rows_changed),
                   std::to_string(status.ddl_progress)};
  const std::string name = database::container_name(desired.spec);
  if (!facts.ist_without_quorum) {
    const Duration timeout =
        status.has_lost_an_applier() ? kLostApplierTimeout : kStalledIstTimeout;
    wait.on_timeout =
        TimeoutAction{.timeout = desired.others_serve ? timeout : kStalledIstTimeoutAlone,
                      .change = leave_and_stop(desired, "stop MariaDB: it has stalled"),
                      .exponential = desired.others_serve};
    return wait;
  }
  wait.reason = Reason::TransferInterrupted;
  wait.explanation = donor_cache_advice(desired);
  wait.message = "the donor or quorum was lost during IST, at seqno " +
                 std::to_string(status.last_committed) +
                 "; MariaDB will restart after a minute without progress";
  // Unlike a graceful stop, a kill keeps the saved view.
  wait.on_timeout =
      TimeoutAction{.timeout = kInterruptedIstTimeout,
                    .change = {.description = "kill MariaDB: its IST stalled after quorum was lost",
                               .effect = docker::kill_container(name)}};
  return wait;
}

/// The member has left the cluster for good, or stays in it without applying (galera.md 2.8).
Decision stop_defunct_member(const Facts& facts, const Desired& desired) {
  if (facts.data.is_inconsistent())
    return stop(facts, desired, "stop MariaDB: its data is inconsistent");
  Change change = stop(facts, desired, "stop MariaDB: it no longer replicates");
  // A member that leaves the cluster and still reports Joining got the damage from its donor.
  if (!facts.ist_without_quorum) return change;
  Wait wait = await_join(facts, Reason::TransferInterrupted,
                         "IST failed; the member will retry in a minute");
  wait.explanation = donor_cache_advice(desired);
  wait.on_timeout = TimeoutAction{.timeout = kInterruptedIstTimeout, .change = std::move(change)};
  return wait;
}

Result<Decision> supervise_serving(const Facts& facts, const Desired& desired) {
  const Status& status = *facts.status;
  const auto& galera = desired.spec.galera;
  const std::string proxies = haproxy::source_addresses(desired.spec);
  // In single-writer mode, that list is a part of the member's role (routing/member_role.h).
  if (!desired.spec.endpoint.single_writer && status.proxy_networks &&
      status.proxy_networks != proxies) {
    return Change{
        .description = "accept the PROXY protocol from " + proxies,
        .effect = RunSql{.socket = std::string(database::kSocket),
                         .statements = {"SET GLOBAL proxy_protocol_networks='" + proxies + "'"}}};
  }
  if (facts.member->config() != database::config_fingerprint(desired.spec, desired.host)) {
    Change change = stop(facts, desired, "stop MariaDB to apply its new configuration");
    change.disruptive = true;
    return change;
  }
  if (facts.bootstrapping && galera.state_uuid == status.state_uuid) {
    return Change{
        .description = "confirm the first bootstrap",
        .effect = RemoveFile{database::control_file(desired.spec, database::kBootstrappingName)}};
  }
  if (!status.transfer_method.empty() && status.transfer_method != "mariabackup") {
    return Change{.description = "switch the SST method to mariabackup",
                  .effect = RunSql{.socket = std::string(database::kSocket),
                                   .statements = {"SET GLOBAL wsrep_sst_method='mariabackup'"}}};
  }
  // After a resync, the next state transfer must not depend on that one donor.
  if (!status.donors.empty() && !status.donors.ends_with(',')) {
    return Change{.description = "allow state transfers from any donor",
                  .effect = RunSql{.socket = std::string(database::kSocket),
                                   .statements = {"SET GLOBAL wsrep_sst_donor=''"}}};
  }
  // The member stays ready while Consul is unavailable.
  const bool unregistered =
      facts.registered.has_value() &&
      facts.registered_token_version != std::to_string(desired.spec.consul.acl.version);
  if (unregistered && status.state == "Synced") return register_service(desired);
  if (facts.certificates.differ())
    return reload_certificates(facts.certificates, desired.spec.node);
  return Satisfied{};
}

/// Peers cannot connect to a member that has the wrong overlay address.
std::optional<Change> fix_overlay_address(const Facts& facts, const Desired& desired) {
  const std::string other = unexpected_address(facts, desired);
  if (other.empty()) return std::nullopt;
  const std::string description = "the MariaDB container: it has address " + other +
                                  " instead of " + desired.spec.self().overlay_address;
  // A starting member ignores SIGTERM and loses nothing by a kill. One that accepts connections may
  // be serving, and killing it would stall the others.
  const bool starting = ignores_signals(facts);
  Change change = starting ? remove_member(desired, "remove " + description)
                           : stop(facts, desired, "stop " + description);
  // A starting member needs no permit: it is not serving, and its donor cannot reach it.
  change.disruptive = !starting;
  change.restores_service = true;
  return change;
}

/// Without quorum or Consul, the member cannot know whether it was evicted, and reconnecting at the
/// wrong moment could lose rows (last_view.h). A kill preserves its saved view, which the others
/// need if no partition had quorum.
TimeoutAction kill_when_isolated(const Desired& desired) {
  return {.timeout = kIsolationTimeout,
          .change = {.description = "kill MariaDB: it has neither quorum nor a Consul leader",
                     .effect = docker::kill_container(database::container_name(desired.spec))}};
}

/// The member reports the loss once it has applied everything that it received. If it rejects the
/// agent's connection, wsrep-notify is the only source.
bool lacks_quorum(const Facts& facts) {
  return facts.status ? facts.status->lacks_quorum() : facts.outside_primary && facts.listens;
}

Wait await_quorum(const Facts& facts, const Desired& desired) {
  const std::string state =
      facts.status ? facts.status->cluster_status + ", " + std::to_string(facts.status->size) +
                         " of " + std::to_string(desired.spec.peers.size()) + " members connected"
                   : "non-Primary, according to wsrep-notify";
  Wait wait = recheck_soon(Reason::AwaitingGaleraQuorum,
                           "MariaDB has lost quorum and is not serving clients (" + state + ")");
  if (facts.status) {
    wait.progress = {facts.status->cluster_status, std::to_string(facts.status->size)};
  }
  if (!facts.view.consul_available) wait.on_timeout = kill_when_isolated(desired);
  return wait;
}

/// Returns whether the member lacks quorum while all hosts of its view are up and MariaDB is down
/// on some. Those nodes are waiting for this member to stop (last_view.h).
bool has_outlived_view(const Facts& facts) {
  return lacks_quorum(facts) && !facts.ist_without_quorum && facts.view.consul_available &&
         !facts.view_peers.closed.empty() && facts.view_peers.unreachable.empty();
}

Change kill_survivor(const Desired& desired) {
  return {.description = "kill MariaDB so that the cluster restarts from the highest seqno",
          .effect = docker::kill_container(database::container_name(desired.spec))};
}

/// Outdated certificates may be what keeps a member from connecting to the others. Without a saved
/// view it exits by itself, and without Consul nothing may delay kill_when_isolated().
std::optional<Change> reconnect_with_new_certificates(const Facts& facts, const Desired& desired) {
  if (!facts.certificates.differ() || !facts.view.consul_available) return std::nullopt;
  if (facts.status && facts.status->lacks_quorum())
    return reload_certificates(facts.certificates, desired.spec.node);
  if (!facts.view.saved || !is_connecting(facts)) return std::nullopt;
  return stop(facts, desired, "stop MariaDB: it is connecting with outdated certificates");
}

}  // namespace

std::optional<Change> publish_view(const Facts& facts, const Desired& desired) {
  const LastView& last = facts.view;
  std::optional<View> view = last.pending;
  if (last.saved && facts.status && facts.status->is_serving()) {
    const garbd::ViewMembers& members = facts.status->members;
    const View served{.epoch = last.epoch,
                      .number = last.saved->number,
                      .uuid = last.saved->uuid,
                      .addresses = members.addresses};
    // During a view change, the file and the SQL status can describe different views.
    const bool complete = served.has(last.self) && served.is_well_formed() &&
                          members.addresses.size() + members.arbitrators == last.saved->members;
    if (complete && (!view || served.is_after(*view))) view = served;
  }
  if (!view) return std::nullopt;
  if (!last.consul_available) {
    if (view == last.pending) return std::nullopt;
    return Change{
        .description = "save the cluster view locally until Consul is available",
        .effect = ReplaceFile{.path = std::string(kPendingViewPath), .text = serialize(*view)},
        .publish_only = true};
  }
  // An impossible epoch would otherwise keep every later view from being published.
  const bool forged = last.published && last.published->epoch > last.epoch + kMaxEpochLead &&
                      desired.assigned && facts.status && facts.status->is_serving();
  if (last.published && !forged && !view->is_after(*last.published)) return std::nullopt;
  view->evicted = last.evicted_by(*view);
  return Change{.description = "publish the cluster view in Consul",
                .effect = consul::put(desired.spec.consul.acl.node_token, std::string(kViewKey),
                                      serialize(*view)),
                .publish_only = true,
                .reprobe_on_failure = true};
}

Result<Decision> supervise(const Facts& facts, const Desired& desired) {
  // Keep it in Consul: it is still in the Primary component.
  if (facts.too_many_connections)
    return recheck_soon(Reason::SqlTooManyConnections, "MariaDB has reached max_connections");
  if (facts.locked_out) return await_agent_login(desired);
  const bool serving = facts.status && facts.status->is_serving();
  if (!serving && facts.registered.value_or(false)) return deregister(desired);
  if (auto change = fix_overlay_address(facts, desired)) return *std::move(change);
  const bool primary = facts.status && facts.status->cluster_status == "Primary";
  if (!primary && may_bootstrap(facts, desired)) {
    if (is_about_to_bootstrap(facts))
      return recheck_soon(Reason::BootstrapStarting,
                          "MariaDB is starting to bootstrap the cluster");
    return stop(facts, desired, "stop MariaDB to bootstrap the cluster from this node");
  }
  // Do not unpause it: the operator may be copying its files.
  if (facts.member->status == "paused") return await_unpause(desired.spec);
  // It would wait forever for the members of an outdated view.
  if (facts.view.is_evicted() && !facts.others_serve && is_connecting(facts)) {
    return stop(facts, desired, "stop MariaDB: it is waiting to restore an outdated view");
  }
  if (facts.status) {
    RETURN_IF_ERROR(check_state_uuid(*facts.status, desired));
  }
  if (has_outlived_view(facts)) return kill_survivor(desired);
  const bool outside_primary = facts.status ? !primary : lacks_quorum(facts);
  if (outside_primary && facts.view.is_evicted() && !facts.others_serve) {
    return Change{.description = "stop MariaDB: it was evicted from the cluster",
                  .effect = docker::stop_container(database::container_name(desired.spec), 0)};
  }
  if (facts.is_defunct()) return stop_defunct_member(facts, desired);
  if (auto change = reconnect_with_new_certificates(facts, desired)) return *std::move(change);
  if (lacks_quorum(facts) && !facts.ist_without_quorum) return await_quorum(facts, desired);
  if (!facts.status) {
    if (desired.hang == MemberHang::Transfer && desired.others_serve)
      return await_stalled_transfer(facts, desired);
    return await_join(facts, Reason::MemberStarting, "MariaDB is " + describe_phase(facts.log));
  }
  const Status& status = *facts.status;
  if (!serving) return supervise_joiner(facts, desired);
  if (desired.hang == MemberHang::Appliers)
    return leave_and_stop(desired, "stop MariaDB: its replication threads are deadlocked");
  if (status.last_committed < desired.highest_seqno) {
    return recheck_soon(Reason::MemberBehindHighWaterMark,
                        "MariaDB is at seqno " + std::to_string(status.last_committed) +
                            ", but the cluster has already committed seqno " +
                            std::to_string(desired.highest_seqno) + "; waiting for it to catch up");
  }
  return supervise_serving(facts, desired);
}

}  // namespace skep::agent::galera
