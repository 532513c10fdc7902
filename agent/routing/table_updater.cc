#include "agent/routing/table_updater.h"

#include <algorithm>
#include <utility>

#include "agent/effects/limits.h"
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

/// Returns how long `condition` has held without interruption, and keeps its start in `since`.
Duration time_true(bool condition, std::optional<Tick>& since, Tick now) {
  since = condition ? std::optional(since.value_or(now)) : std::nullopt;
  return now - since.value_or(now);
}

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

/// Clients that have gone need no write, because the list expires.
bool is_handover_stored(const Tables& tables, const NodeId& node, const HandoverRecord& wanted) {
  if (!tables.handovers) return true;
  const auto row = tables.handovers->find(node);
  const HandoverRecord stored = row == tables.handovers->end() ? HandoverRecord{} : row->second;
  return (wanted.version == 0 || stored.version == wanted.version) &&
         (wanted.clients.empty() || stored.forced == wanted.forced) &&
         std::ranges::includes(stored.clients, wanted.clients);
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
  const auto write = [&](RequestKind kind, const Member& member, std::string statement) {
    RunRemoteSql sql = monitor_session(spec, member.peer);
    sql.statements.push_back(std::move(statement));
    requests.push_back({{kind}, std::move(sql)});
  };

  const auto record = next_record(spec, snapshot, now);
  // Committing on the new writer proves that it can write and has applied all earlier writes.
  const Member* member = record ? member_for_write(snapshot, record->writer) : nullptr;
  if (record_.start(member != nullptr, kWriteRetryDelay, now))
    write(RequestKind::Record, *member, store_record(spec, *record));

  const auto row = snapshot.tables->unreachable.find(spec.node);
  const bool stored = row == snapshot.tables->unreachable.end()
                          ? snapshot.unreachable.empty()
                          : row->second == snapshot.unreachable;
  member = stored ? nullptr : member_for_write(snapshot, snapshot.record.writer);
  if (reachability_.start(member != nullptr, kWriteRetryDelay, now))
    write(RequestKind::Reachability, *member, store_unreachable(spec, snapshot.unreachable));

  const auto& catalogs = snapshot.tables->catalogs;
  const bool changed = local.synced && local.catalog && catalogs &&
                       (!catalogs->contains(spec.node) || catalogs->at(spec.node) != local.catalog);
  member = changed ? member_for_write(snapshot, snapshot.record.writer) : nullptr;
  if (catalog_.start(member != nullptr, kRepairRetryDelay, now))
    write(RequestKind::Catalog, *member, store_catalog(spec, *local.catalog));

  member = is_handover_stored(*snapshot.tables, spec.node, handover)
               ? nullptr
               : member_for_write(snapshot, snapshot.record.writer);
  if (handover_.start(member != nullptr, kWriteRetryDelay, now))
    write(RequestKind::Handover, *member, store_handover(spec, handover));
}

NodeId TableUpdater::choose_stand_in(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                     Tick now) {
  // Two nodes could choose different members.
  if (spec.endpoint.exclusive_handover) return {};
  const Member* successor = likely_successor(snapshot, spec.node);
  const bool overdue = time_true(successor != nullptr, writer_gone_since_, now) >= kStandInDelay;
  return overdue ? successor->peer.node : NodeId{};
}

std::optional<WriterRecord> TableUpdater::next_record(const protocol::NodeSpec& spec,
                                                      const Snapshot& snapshot, Tick now) {
  auto record = propose_writer(snapshot, spec.endpoint.switchover);
  const bool last_resort = record && record->switchover == snapshot.record.switchover &&
                           snapshot.find(record->writer)->differs;
  if (time_true(last_resort, last_resort_since_, now) < kLastResortDelay && last_resort)
    record.reset();

  const bool lost =
      snapshot.tables->record.version < snapshot.record.version || snapshot.record_disputed;
  if (time_true(lost, record_lost_since_, now) < kRepairDelay || record) return record;
  record = snapshot.record;
  if (snapshot.record_disputed) ++record->version;
  return record;
}

void TableUpdater::repair(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                          const LocalMember& local, Tick now, std::vector<Request>& requests) {
  if (!local.synced) damage_.reset();
  const Member* own = snapshot.find(spec.node);
  const bool inaccessible = local.synced && own != nullptr && own->access_error;
  const std::optional<Error>& failure = inaccessible ? own->access_error : damage_;
  const Duration elapsed = time_true(failure.has_value(), failing_since_, now);
  error_.clear();
  if (failure && elapsed >= kReportErrorAfter)
    error_ = truncated(failure->message, kMaxReportTextBytes);

  const ReasonCode reason = failure ? failure->reason : Reason::None;
  const bool missing =
      damage_ || reason == Reason::SqlAccessDenied || reason == Reason::SqlTableMissing;
  const bool waited = snapshot.record.version == 0 || elapsed >= kRepairDelay;
  const bool outdated = local.synced && snapshot.tables &&
                        is_outdated(snapshot.tables->account, spec.endpoint.monitor);
  // The writer's agent makes the change. The others do so only if it does not.
  const bool leads =
      outdated && snapshot.record.writer == spec.node && snapshot.tables->account.revision > 0;
  const bool overdue = time_true(outdated, account_outdated_since_, now) >= kRepairDelay;

  const std::uint64_t max_revision =
      spec.endpoint.monitor.revision + (local.spec_is_current ? 0 : kMaxMissedRevisions);
  const bool too_high =
      local.synced && snapshot.tables && snapshot.tables->account.revision > max_revision;
  const bool is_false = time_true(too_high, revision_false_since_, now) >= kFalseRevisionDelay;

  if (repair_.start((missing && waited) || leads || overdue || is_false, kRepairRetryDelay, now))
    requests.push_back({{RequestKind::Repair}, repair_tables_and_account(spec, max_revision)});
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
