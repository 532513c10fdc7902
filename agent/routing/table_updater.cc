#include "agent/routing/table_updater.h"

#include <algorithm>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/routing/writer_choice.h"
#include "common/log.h"
#include "common/reason.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kWriteRetryDelay{100};
constexpr Duration kRepairRetryDelay{2'000};
constexpr int kMaxRetryGrowth = 16;
/// A dump drops, creates and fills each table, and would fail if a repair came in between.
constexpr Duration kRepairDelay{5'000};
constexpr Duration kReportErrorAfter{30'000};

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

}  // namespace

bool TableUpdater::Pacer::start(bool needed, Duration first_delay, Tick now) {
  if (in_flight || now < not_before) return false;
  delay = needed ? std::clamp(2 * delay, first_delay, kMaxRetryGrowth * first_delay) : Duration{0};
  in_flight = needed;
  return needed;
}

void TableUpdater::advance(const protocol::NodeSpec& spec, const Snapshot& snapshot, bool synced,
                           Tick now, std::vector<Request>& requests) {
  repair(spec, snapshot, synced, now, requests);
  if (!snapshot.tables) return;
  const auto write = [&](RequestKind kind, const Member& member, std::string statement) {
    RunRemoteSql sql = monitor_session(spec, member.peer);
    sql.statements.push_back(std::move(statement));
    requests.push_back({{kind}, std::move(sql)});
  };

  auto record = propose_writer(snapshot, spec.endpoint.switchover);
  const bool lost = snapshot.tables->record.version < snapshot.record.version;
  if (time_true(lost, record_lost_since_, now) >= kRepairDelay && !record) record = snapshot.record;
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
}

void TableUpdater::repair(const protocol::NodeSpec& spec, const Snapshot& snapshot, bool synced,
                          Tick now, std::vector<Request>& requests) {
  const Member* own = snapshot.find(spec.node);
  const bool failing = synced && own != nullptr && own->access_error;
  const Duration elapsed = time_true(failing, inaccessible_since_, now);
  error_.clear();
  if (failing && elapsed >= kReportErrorAfter)
    error_ = truncated(own->access_error->message, kMaxReportTextBytes);

  const Reason reason = failing ? own->access_error->reason : Reason::None;
  const bool missing = reason == Reason::SqlAccessDenied || reason == Reason::SqlTableMissing;
  const bool waited = snapshot.record.version == 0 || elapsed >= kRepairDelay;
  const bool outdated =
      synced && snapshot.tables && is_outdated(snapshot.tables->account, spec.endpoint.monitor);
  // The writer's agent makes the change. The others do so only if it does not.
  const bool leads =
      outdated && snapshot.record.writer == spec.node && snapshot.tables->account.revision > 0;
  const bool overdue = time_true(outdated, account_outdated_since_, now) >= kRepairDelay;
  if (repair_.start((missing && waited) || leads || overdue, kRepairRetryDelay, now))
    requests.push_back({{RequestKind::Repair}, create_tables_and_account(spec)});
}

void TableUpdater::on_result(RequestKind kind, const EffectResult& result, Tick now) {
  Pacer& pacer = kind == RequestKind::Record   ? record_
                 : kind == RequestKind::Repair ? repair_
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
