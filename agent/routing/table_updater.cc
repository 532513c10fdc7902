// What should this node write to the routing tables, and when should it repair them?
//
// The tables (tables.h) hold the *writer record*, which names the writer and has a version. They
// also have three rows from each node: the members that it cannot reach, the checksums of its
// member's accounts and schemas, and the clients that its proxy wants closed. The nodes use them
// through the *monitor account*, whose passwords have a *revision* that each rotation raises.
//
// No write is assumed to have worked. Each call compares what the probes have read with what should
// be there, and writes again if they differ. That one rule covers a lost certification conflict, a
// timeout, a restart of the agent and a table that somebody has emptied. All nodes do this at once,
// which is safe because each writes only its own rows, and the record only to a higher version.

#include "agent/routing/table_updater.h"

#include <algorithm>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/routing/succession.h"
#include "agent/routing/time_true.h"
#include "agent/routing/writer_choice.h"
#include "common/log.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kWriteRetryDelay{100};
constexpr Duration kRepairRetryDelay{2'000};
constexpr int kMaxRetryGrowth = 16;
/// A dump drops, creates and fills each table, and would fail if a repair came in between.
constexpr Duration kRepairDelay{5'000};
constexpr Duration kReportErrorAfter{30'000};
/// A check finds the damage that a probe does not, such as a trigger that would block a failover.
constexpr Duration kCheckInterval{10'000};
/// How long a member that differs has to be the only choice. Just after a view change, a better one
/// may not have answered yet.
constexpr Duration kLastResortDelay{5'000};
/// A write that takes this long is waiting behind something, such as ALTER TABLE.
constexpr Duration kStandInDelay{1'000};
/// Much longer than a new spec takes to reach all nodes, or a lost connection to be noticed.
constexpr Duration kFalseRevisionDelay{15'000};
/// A node without a coordinator may have missed rotations, but not this many.
constexpr std::uint64_t kMaxMissedRevisions = 1'000;

/// Returns the member to write on: `preferred` if it responds, or else a usable one, or null.
const Member* member_for_write(const Snapshot& snapshot, const NodeId& preferred) {
  const Member* chosen = nullptr;
  for (const Member& member : snapshot.members) {
    // A member that responds can be Unreachable by old votes, which must be possible to withdraw.
    const bool writable = member.usability == Usability::Usable ||
                          member.usability == Usability::Desynced ||
                          member.usability == Usability::Unreachable;
    if (!member.responds || !writable) continue;
    if (member.peer.node == preferred) return &member;
    if (chosen == nullptr || member.usability < chosen->usability) chosen = &member;
  }
  return chosen;
}

bool are_votes_stored(const Tables& tables, const NodeId& node,
                      const std::vector<std::string>& unreachable) {
  const auto row = tables.unreachable.find(node);
  return row == tables.unreachable.end() ? unreachable.empty() : row->second == unreachable;
}

/// A table that cannot be read counts as up to date, because no write to it could be confirmed.
bool is_catalog_stored(const Tables& tables, const NodeId& node, const CatalogRecord& catalog) {
  if (!tables.catalogs) return true;
  const auto row = tables.catalogs->find(node);
  return row != tables.catalogs->end() && row->second == catalog;
}

/// Likewise. Clients that have gone need no write, because the list expires.
bool is_handover_stored(const Tables& tables, const NodeId& node, const HandoverRecord& wanted) {
  if (!tables.handovers) return true;
  const auto row = tables.handovers->find(node);
  const HandoverRecord stored = row == tables.handovers->end() ? HandoverRecord{} : row->second;
  const bool has_version = wanted.version == 0 || stored.version == wanted.version;
  const bool has_forced_flag = wanted.clients.empty() || stored.forced == wanted.forced;
  return has_version && has_forced_flag && std::ranges::includes(stored.clients, wanted.clients);
}

/// Returns the highest revision in skep.monitor_account that this node believes.
///
/// A repair leaves a higher revision than the spec's alone. Otherwise, a node that has missed a
/// rotation would bring back the retired password. But anyone with privileges can write a huge
/// number there, which would block every repair and rotation for good. Hence this limit.
std::uint64_t max_credible_revision(const protocol::NodeSpec& spec, const LocalMember& local) {
  return spec.endpoint.monitor.revision + (local.spec_is_current ? 0 : kMaxMissedRevisions);
}

}  // namespace

bool TableUpdater::Pacer::start(bool needed, Duration first_delay, Tick now) {
  if (in_flight || now < not_before) return false;
  delay = needed ? std::clamp(2 * delay, first_delay, kMaxRetryGrowth * first_delay) : Duration{0};
  in_flight = needed;
  return needed;
}

void TableUpdater::advance(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                           const LocalMember& local, const HandoverRecord& handover, Tick now,
                           std::vector<Request>& requests) {
  if (local.synced && check_due_ && *check_due_ <= now && !repair_.in_flight) {
    check_due_.reset();
    requests.push_back({{RequestKind::Check}, check_tables(spec)});
  }
  repair(spec, snapshot, local, now, requests);
  if (!snapshot.tables) return;
  const auto write = [&](RequestKind kind, const Member& member, std::string statement,
                         bool catches_up_first = false) {
    RunRemoteSql sql = monitor_session(spec, member.peer);
    if (catches_up_first) {
      sql.statements.insert(sql.statements.end(),
                            {"SET wsrep_sync_wait = 1", "SELECT 'causal read'"});
    }
    sql.statements.push_back(std::move(statement));
    sql.connection_lifetime = kLoginInterval;  // Clients may be waiting, and a login takes time.
    requests.push_back({{kind}, std::move(sql)});
  };

  const auto record = next_record(spec, snapshot, now);
  // Committing on the new writer proves that it can write and has applied all earlier writes.
  const Member* member = record ? member_for_write(snapshot, record->writer) : nullptr;
  if (record_.start(member != nullptr, kWriteRetryDelay, now)) {
    // The other members get the record before this one has committed it, and their proxies then
    // hold. A planned move must not keep the clients waiting while it applies a large transaction.
    write(RequestKind::Record, *member, store_record(spec, *record),
          is_move_planned(spec, snapshot));
  }

  member = are_votes_stored(*snapshot.tables, spec.node, snapshot.unreachable)
               ? nullptr
               : member_for_write(snapshot, snapshot.record.writer);
  if (reachability_.start(member != nullptr, kWriteRetryDelay, now))
    write(RequestKind::Reachability, *member, store_unreachable(spec, snapshot.unreachable));

  // The checksums of a member that is still catching up would make it look different.
  const bool changed = local.synced && local.catalog &&
                       !is_catalog_stored(*snapshot.tables, spec.node, *local.catalog);
  member = changed ? member_for_write(snapshot, snapshot.record.writer) : nullptr;
  if (catalog_.start(member != nullptr, kRepairRetryDelay, now))
    write(RequestKind::Catalog, *member, store_catalog(spec, *local.catalog));

  member = is_handover_stored(*snapshot.tables, spec.node, handover)
               ? nullptr
               : member_for_write(snapshot, snapshot.record.writer);
  if (handover_.start(member != nullptr, kWriteRetryDelay, now))
    write(RequestKind::Handover, *member, store_handover(spec, handover));
}

/// While commits are blocked, no successor of a dead writer can be recorded, and the writer port
/// would refuse even reads. A *stand-in* gets those clients meanwhile. Each node chooses it alone,
/// which is safe because Galera certifies the writes of all members.
NodeId TableUpdater::choose_stand_in(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                     Tick now) {
  // Two nodes could choose different members, and an exclusive handover promises a single one.
  // In single-writer mode, even its reads would wait for whatever blocks the commits.
  if (spec.endpoint.exclusive_handover || spec.endpoint.single_writer) return {};
  const Member* successor = likely_successor(snapshot, spec.node);
  const bool overdue = time_true(successor != nullptr, writer_gone_since_, now) >= kStandInDelay;
  return overdue ? successor->peer.node : NodeId{};
}

/// Returns the record to store: a new writer, or the current one if the table has lost it.
std::optional<WriterRecord> TableUpdater::next_record(const protocol::NodeSpec& spec,
                                                      const Snapshot& snapshot, Tick now) {
  auto record = propose_writer(snapshot, spec.endpoint.switchover);
  if (snapshot.proposal == ProposalRule::NotYet) record.reset();
  if (snapshot.proposal == ProposalRule::OwnMember && !record)
    record = propose_substitute(snapshot, spec.node);
  // A member that differs would show the clients other data, and the writer does not move back once
  // a better member answers. So such a choice waits, unless the operator has asked for it.
  const bool is_automatic = record && record->switchover == snapshot.record.switchover;
  const bool last_resort = is_automatic && snapshot.find(record->writer)->differs;
  const Duration last_resort_for = time_true(last_resort, last_resort_since_, now);
  if (last_resort && last_resort_for < kLastResortDelay) record.reset();

  // A dump or a repair can leave the table with an older record, or none. The running agents ignore
  // that, but one that restarts would follow it. So the agents write back what they remember.
  const bool lost =
      snapshot.tables->record.version < snapshot.record.version || snapshot.record_disputed;
  const Duration lost_for = time_true(lost, record_lost_since_, now);
  if (record || lost_for < kRepairDelay) return record;
  record = snapshot.record;
  // If two members have different records of one version, only a higher version replaces both.
  if (snapshot.record_disputed) ++record->version;
  return record;
}

/// One script repairs both the tables and the account. It runs as root on the node's own member, so
/// it works when the monitor account does not. Each of its causes needs that member to be Synced.
void TableUpdater::repair(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                          const LocalMember& local, Tick now, std::vector<Request>& requests) {
  // Both keep timers, so neither call may be skipped.
  const bool for_damage = track_damage(spec, snapshot, local, now);
  const bool for_revision = track_revision(spec, snapshot, local, now);
  if (!repair_.start(for_damage || for_revision, kRepairRetryDelay, now)) return;
  requests.push_back(
      {{RequestKind::Repair}, repair_tables_and_account(spec, max_credible_revision(spec, local))});
}

bool TableUpdater::track_damage(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                const LocalMember& local, Tick now) {
  if (!local.synced) damage_.reset();
  const Member* own = snapshot.find(spec.node);
  const bool inaccessible = local.synced && own != nullptr && own->access_error;
  const std::optional<Error>& failure = inaccessible ? own->access_error : damage_;
  const Duration elapsed = time_true(failure.has_value(), failing_since_, now);
  error_.clear();
  if (failure && elapsed >= kReportErrorAfter)
    error_ = truncated(failure->message, kMaxReportTextBytes);

  // Other failures, such as an untrusted certificate, are only reported. A repair would not help.
  const ReasonCode reason = failure ? failure->reason : Reason::None;
  const bool missing =
      damage_ || reason == Reason::SqlAccessDenied || reason == Reason::SqlTableMissing;
  // A node that knows no record does not wait. A new cluster has no writer until the tables exist.
  const bool waited = snapshot.record.version == 0 || elapsed >= kRepairDelay;
  return missing && waited;
}

bool TableUpdater::track_revision(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                  const LocalMember& local, Tick now) {
  const AccountRecord* account =
      local.synced && snapshot.tables ? &snapshot.tables->account : nullptr;

  // The spec is ahead of the account, because of a rotation or restored data. The writer's agent
  // makes the change at once. The others do so only if it does not. Revision 0 means that the row
  // is missing, and then all wait, as they do for a missing table.
  const bool outdated = account != nullptr && is_outdated(*account, spec.endpoint.monitor);
  const bool leads = outdated && snapshot.record.writer == spec.node && account->revision > 0;
  const bool overdue = time_true(outdated, account_outdated_since_, now) >= kRepairDelay;

  // The account is ahead of the spec. That is normal while a newer spec is on its way here.
  const bool too_high =
      account != nullptr && account->revision > max_credible_revision(spec, local);
  const bool is_false = time_true(too_high, revision_false_since_, now) >= kFalseRevisionDelay;
  return leads || overdue || is_false;
}

void TableUpdater::on_result(RequestKind kind, const EffectResult& result, Tick now) {
  if (kind == RequestKind::Check) {
    const bool damaged = !result && result.error().reason == Reason::SqlTableMissing;
    if (damaged && !damage_)
      log::warn("routing_tables_damaged", {{"error", result.error().message}});
    damage_ = damaged ? std::optional(result.error()) : std::nullopt;
    check_due_ = damaged ? now + kRepairRetryDelay : now + kCheckInterval;
    return;
  }
  // Only a check clears `damage_`, so one follows each repair at once.
  if (kind == RequestKind::Repair && check_due_) check_due_ = now;
  Pacer& pacer = kind == RequestKind::Record     ? record_
                 : kind == RequestKind::Repair   ? repair_
                 : kind == RequestKind::Catalog  ? catalog_
                 : kind == RequestKind::Handover ? handover_
                                                 : reachability_;
  pacer.in_flight = false;
  pacer.not_before = now + pacer.delay;
  const auto* remote = result ? std::get_if<RemoteRows>(&*result) : nullptr;
  if (!result || (remote != nullptr && remote->failure)) {
    const Error& failure = result ? *remote->failure : result.error();
    log::warn("routing_write_failed", {{"error", failure.message}});
  }
}

}  // namespace skep::agent::routing
