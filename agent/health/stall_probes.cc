#include "agent/health/stall_probes.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/clients/connections.h"
#include "agent/health/limits.h"
#include "agent/health/sessions_probe.h"
#include "agent/workload/blocker.h"
#include "common/log.h"

namespace skep::agent {
namespace {

constexpr Duration kBlockerTimeout{3'000};
/// Each timeout leaves behind a process that cannot be killed.
constexpr Duration kDiskWriteTimeout = std::chrono::minutes(30);
constexpr Duration kDiskWriteInterval{1'000};
constexpr Duration kMinDiskWait{500};
/// A disk that stalls only briefly is caught the next time, so it is watched after a pause.
constexpr Duration kDiskWatchTime{20'000};
/// Shorter waits are common, and not worth a search for their cause.
constexpr Duration kMinSuspiciousWait{2'000};
/// How long a table lock may stop the commits of the whole cluster, once its holder is known.
constexpr Duration kMaxTableLockStall{3'000};

/// Returns since when something has been waiting to commit or to be applied.
std::optional<Tick> waiting_since(const HealthState& state, Tick now) {
  const MemberRun& run = state.run;
  if (!state.member.answered || state.member.cluster_status != "Primary") return std::nullopt;
  // A desynced member requests no flow control, however long its queue is.
  const bool lags = state.member.state == "Donor/Desynced" && state.member.load.receive_queue > 0;
  if (run.workload.is_paused() || lags) return now - kHeartbeatInterval;
  return run.commit_waiting_since ? run.commit_waiting_since : run.causal_read_since;
}

/// Returns whether to close the session that the last probe has blamed.
///
/// Replication aborts a transaction that is in its way, but waits for LOCK TABLES, which
/// mariadb-dump takes by default. Flow control then stops the commits of all members. Under a
/// global lock, which names no table, the member is desynced and stops nobody.
bool must_close_lock_holder(const HealthState& state) {
  const MemberRun& run = state.run;
  const protocol::NodeSpec& spec = state.context.spec;
  if (!spec.endpoint.single_writer || spec.paused || !run.workload.requests_pause()) return false;
  if (!run.blocked_since) return false;  // Only other clients are waiting.
  const bool locks_a_table = run.blocker && run.blocker->kind == protocol::BlockerKind::Lock &&
                             !run.blocker->table.empty();
  return locks_a_table && state.member_at >= run.blocker_since + kMaxTableLockStall;
}

}  // namespace

void track_blocked_commits(HealthState& state, bool seqno_moved, Tick now) {
  MemberRun& run = state.run;
  // What was seen waiting before a commit says nothing about the time after it.
  if (seqno_moved) {
    run.committed_at = now;
    run.commit_waiting_since.reset();
    run.causal_read_since.reset();
  }
  const std::optional<Tick> waiting = waiting_since(state, now);
  if (seqno_moved || !waiting) {
    run.blocked_since.reset();
  } else if (!run.blocked_since && now - *waiting >= kMinSuspiciousWait) {
    run.blocked_since = std::max(*waiting, run.committed_at);
  }
  if (run.blocked_since)
    state.outcomes.commit_pauses.add(std::max(*run.blocked_since, state.awake_since), now);
  if (!BlockerProbe().enabled(state)) run.blocker.reset();
}

protocol::StallReport report_stall(const HealthState& state, Tick now) {
  const MemberRun& run = state.run;
  // A probe that hangs must not make the stall look longer than it is known to be.
  const Tick probed_at = state.member_at.value_or(now);
  return {.commits_blocked = probed_at - run.blocked_since.value_or(probed_at),
          .lock_wait = run.lock_wait,
          .disk_wait = now - state.disk_write_since.value_or(now),
          .requests_pause = state.member.answered && run.workload.requests_pause(),
          .blocker = run.blocker};
}

bool BlockerProbe::enabled(const HealthState& state) const {
  const MemberRun& run = state.run;
  return state.member.answered && (run.blocked_since || run.has_lock_waits());
}

Effect BlockerProbe::request(const HealthState& state) const {
  RunSql sql{
      .socket = state.socket, .statements = {kProcessListSession}, .timeout = kBlockerTimeout};
  const auto statements = std::back_inserter(sql.statements);
  if (must_close_lock_holder(state)) {
    // Only TCP connections have a port. The socket is for the operator, and for Skep's own jobs.
    const std::string holder = "ID = " + std::to_string(state.run.blocker->thread.id);
    std::ranges::copy(close_connections(holder + " AND HOST LIKE '%:%'").statements, statements);
  }
  std::ranges::copy(workload::list_threads(), statements);
  return sql;
}

void BlockerProbe::on_start(HealthState& state, Tick /*now*/) const {
  if (!must_close_lock_holder(state)) return;
  const protocol::Blocker& holder = *state.run.blocker;
  log::warn("table_lock_stops_commits",
            {{"session", holder.thread.id}, {"user", holder.thread.user}, {"table", holder.table}});
}

Duration BlockerProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  MemberRun& run = state.run;
  const auto threads = as<Rows>(result);
  const auto before =
      std::exchange(run.blocker, threads ? workload::find_blocker(*threads) : std::nullopt);
  if (!run.blocker) return kHeartbeatInterval;
  if (!before || before->kind != run.blocker->kind || before->thread.id != run.blocker->thread.id)
    run.blocker_since = now;
  if (run.blocker->is_lock_holder()) state.outcomes.last_lock_holder = run.blocker;
  return kHeartbeatInterval;
}

bool DiskWriteProbe::enabled(const HealthState& state) const {
  if (state.arbitrator() || !state.member_expected() || state.context.spec.paused) return false;
  // The others soon evict a member whose disk hangs, and it then neither stops nor starts.
  const bool out_of_service = state.good_samples == 0 && state.highest_seqno >= 0;
  const bool has_paused =
      state.member_at && state.outcomes.commit_pauses.has_recent(kDiskWatchTime, *state.member_at);
  return state.run.blocked_since || has_paused || out_of_service;
}

Effect DiskWriteProbe::request(const HealthState& state) const {
  // A frozen file system holds up the first command, and a hung device the second.
  return RunTool{.argv = {"find", state.context.spec.disk.mysql_path, "-maxdepth", "0", "-exec",
                          "touch", "-c", "{}", ";", "-exec", "sync", "{}", ";"},
                 .timeout = kDiskWriteTimeout,
                 .idle_timeout = kDiskWriteTimeout};
}

void DiskWriteProbe::on_start(HealthState& state, Tick now) const {
  state.disk_write_since = now;
}

Duration DiskWriteProbe::on_result(const EffectResult&, HealthState& state, Tick now) const {
  const Tick started = std::max(state.disk_write_since.value_or(now), state.awake_since);
  state.disk_write_since.reset();
  if (now - started >= kMinDiskWait) state.outcomes.disk_waits.add(started, now);
  state.outcomes.disk_waits.end();
  return kDiskWriteInterval;
}

}  // namespace skep::agent
