#include "coordinator/health/stall.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/reasons/preconditions.h"
#include "common/strings.h"
#include "coordinator/model/nodes/episodes.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/workload.h"

namespace skep::coordinator {
namespace {

using protocol::Blocker;
using protocol::BlockerKind;

/// The agent's figure is up to two probe intervals behind. It also exceeds the six seconds that
/// Galera needs to drop a crashed member.
constexpr Duration kMinStall{8'000};
constexpr Duration kMinLockWait{10'000};
constexpr Duration kMinDiskWait{6'000};
/// Four of the agent's samples.
constexpr Duration kMinLockWaitTime{16'000};
/// Short enough that the rest of a condition's message still fits.
constexpr std::size_t kMaxQuotedBytes = 160;

/// The weakest explanation first. A disk or a lock can be why a statement takes so long.
enum class CauseRank : std::uint8_t { None, Pause, WriteSet, SchemaChange, Lock, Deadlock, Disk };
constexpr const char* kCauseKinds[]{"",     "",         "transaction", "schema change",
                                    "lock", "deadlock", "disk"};

struct Cause {
  CauseRank rank = CauseRank::None;
  bool names_client = false;
  std::string summary = "the cause is unknown";
  Explanation explanation{
      .cause = "Usually the network loses packets, or a member has stopped responding.",
      .fix = {"skep top  # see what the members are doing", "skep check  # test the network"}};
};

/// The text comes from a node, and originally from a client.
std::string quoted_text(const std::string& text) {
  return one_line(truncated(text, kMaxQuotedBytes));
}

/// Returns "session 7 of app on sw2", or "replication on sw2".
std::string describe_thread(const NodeId& node, const Blocker& blocker) {
  if (blocker.replicated) return "replication on " + node.value;
  if (blocker.thread.id == 0) return "a session on " + node.value;
  return fmt::format("session {} of {} on {}", blocker.thread.id, quoted_text(blocker.thread.user),
                     node.value);
}

/// Returns "(for 12 s, 44 % of stage 1 of 4): ALTER TABLE ...".
std::string describe_work(const Blocker& blocker) {
  std::string text = "(for " + whole_seconds(blocker.thread.duration);
  if (!blocker.progress.empty()) text += ", " + quoted_text(blocker.progress);
  return text + (blocker.thread.text.empty() ? ")" : "): " + quoted_text(blocker.thread.text));
}

Cause blame_schema_change(const NodeId& node, const Blocker& blocker) {
  const std::string& database = blocker.thread.database;
  return {.rank = CauseRank::SchemaChange,
          .names_client = !blocker.replicated,
          .summary = describe_thread(node, blocker) + " is changing a table" +
                     (database.empty() ? " " : " in " + quoted_text(database) + " ") +
                     describe_work(blocker),
          .explanation = {
              .cause = "Galera runs DDL and table maintenance on all members, and commits nothing "
                       "else meanwhile. Reads continue, except on a single writer.",
              .fix = {"Wait. KILL does not stop it, and a member that is killed needs an SST.",
                      "skep alter DB.TABLE 'CHANGE'  # next time, to keep writes flowing"}}};
}

Cause blame_write_set(const NodeId& node, const Blocker& blocker) {
  const std::string table = blocker.table.empty() ? "" : " on " + quoted_text(blocker.table);
  Cause cause{.rank = CauseRank::WriteSet,
              .names_client = !blocker.replicated,
              .summary = describe_thread(node, blocker) + " is committing a large transaction" +
                         table + " " + describe_work(blocker),
              .explanation = {
                  .cause = "Each member commits transactions in the same order, so the others wait "
                           "behind this one.",
                  .fix = {"Wait. It has been certified, and can no longer be rolled back.",
                          "Next time, change a few thousand rows in each transaction."}}};
  if (contains(blocker.thread.state, "find_row")) {
    cause.explanation.cause += " Without a primary key, each row takes a scan of the table.";
    cause.explanation.fix.emplace_back("skep status  # lists the tables without a primary key");
  }
  return cause;
}

Cause blame_lock(const NodeId& node, const Blocker& blocker) {
  const std::string sql = "skep sql " + node.value + " -e ";
  const protocol::RunningStatement& thread = blocker.thread;
  Cause cause{
      .rank = CauseRank::Lock,
      .names_client = thread.id != 0,
      .summary = describe_thread(node, blocker) + " holds a lock",
      .explanation = {.cause = "LOCK TABLES, FLUSH TABLES WITH READ LOCK and backup locks hold up "
                               "writes until they are released. Dump programs often take them.",
                      .fix = {sql + "'SHOW PROCESSLIST'  # find the session, and KILL it"}}};
  if (thread.id == 0) return cause;
  cause.summary += blocker.kind == BlockerKind::RowLock ? " on rows of " : " on ";
  cause.summary += blocker.table.empty() ? "all tables" : quoted_text(blocker.table);
  cause.summary += thread.text.empty() ? " (idle for " + whole_seconds(thread.duration) + ")"
                                       : " " + describe_work(blocker);
  cause.explanation.fix = {
      fmt::format("{}'KILL {}'  # releases the lock, and rolls back that session's transaction",
                  sql, thread.id)};
  return cause;
}

Cause blame_deadlock(const NodeId& node, const Blocker& blocker) {
  return {
      .rank = CauseRank::Deadlock,
      .summary =
          "the replication threads on " + node.value + " are deadlocked " + describe_work(blocker),
      .explanation = {
          .cause = "This is a bug in MariaDB, with DDL on a table that has a foreign key. It takes "
                   "several appliers, or writes on another member. The agent restarts the member "
                   "if another member is ahead.",
          .fix = {fmt::format("skep ssh {0} -- docker stop -t 10 db-{0}  # it rejoins by SST",
                              node.value),
                  blocker.replicated
                      ? "Set wsrep_slave_threads to 1, so that it cannot happen again."
                      : "Send migrations and all other writes to the writer port."}}};
}

bool has_hung_disk(const protocol::Health& health) {
  // A sync is slow while a state transfer fills the page cache.
  const protocol::GaleraTransfer& transfer = health.galera.transfer;
  return health.stall.disk_wait >= kMinDiskWait &&
         (!transfer.in_progress || transfer.stalled >= kMinDiskWait);
}

std::string describe_hung_disk(const protocol::Health& health) {
  return "has not completed a write for " + whole_seconds(health.stall.disk_wait);
}

Explanation explain_hung_disk(const NodeId& node) {
  const std::string ssh = "skep ssh " + node.value + " -- ";
  return {.cause =
              "The disk or its storage network hangs, or the file system is frozen, as it is "
              "for a snapshot.",
          .fix = {ssh + "dmesg  # look for I/O errors",
                  "If a snapshot tool has frozen the volume, thaw it with `fsfreeze --unfreeze`.",
                  "skep replace " + configured_name(node).value +
                      "  # if the disk has failed; power the machine off first"}};
}

Cause blame_disk(const NodeState& node) {
  const protocol::Health& health = *node.health;
  if (has_hung_disk(health)) {
    return {.rank = CauseRank::Disk,
            .summary = "the data volume of " + node.name.value + " " + describe_hung_disk(health),
            .explanation = explain_hung_disk(node.name)};
  }
  const auto& unmet = health.preconditions.unmet;
  const auto full =
      std::ranges::find(unmet, Reason::VolumeExhausted, &protocol::UnmetPrecondition::reason);
  if (full == unmet.end()) return {};
  return {.rank = CauseRank::Disk,
          .summary = "on " + node.name.value + ", " + quoted_text(full->message),
          .explanation = full->explanation};
}

/// Finds a data volume that stalls again and again, each time too briefly for blame_disk(). Work
/// that all members do, such as a schema change, slows all their volumes alike.
std::optional<Suspect> find_stalling_disk(const Fleet& fleet) {
  const auto waits = [](const NodeState& node) {
    const bool has_sample = node.phase == Phase::Online && node.health;
    return has_sample ? current_series(node.health->outcomes.disk_waits) : Series{};
  };
  for (const NodeState& node : fleet.nodes) {
    const Series own = waits(node);
    const bool stands_out = std::ranges::all_of(fleet.nodes, [&](const NodeState& other) {
      return &other == &node || 2 * waits(other).time < own.time;
    });
    if (!own.is_recurring() || !stands_out) continue;
    return Suspect{fmt::format("the data volume of {} has stalled {} times in {}", node.name.value,
                               own.count, whole_seconds(own.span)),
                   explain_hung_disk(node.name)};
  }
  return std::nullopt;
}

Cause blame_member(const NodeState& node) {
  const protocol::StallReport& report = node.health->stall;
  if (report.blocker) {
    switch (report.blocker->kind) {
      case BlockerKind::SchemaChange:
        return blame_schema_change(node.name, *report.blocker);
      case BlockerKind::WriteSet:
        return blame_write_set(node.name, *report.blocker);
      case BlockerKind::Lock:
        return blame_lock(node.name, *report.blocker);
      case BlockerKind::Deadlock:
        return blame_deadlock(node.name, *report.blocker);
      case BlockerKind::RowLock:
        break;  // It keeps clients from reaching their commits, but holds up none.
    }
  }
  if (!report.requests_pause) return {};
  return {.rank = CauseRank::Pause,
          .summary = fmt::format("{} has paused the others, with {} transactions left to apply",
                                 node.name.value, node.health->galera.load.receive_queue),
          .explanation = {.cause = "Galera pauses writes on all members while one falls behind.",
                          .fix = {"skep sql " + node.name.value + " -e 'SHOW PROCESSLIST'",
                                  "skep logs " + node.name.value}}};
}

Cause find_cause(const Fleet& fleet, const NodeState& writer) {
  Cause best;
  const auto consider = [&best](Cause cause) {
    if (std::tie(cause.rank, cause.names_client) > std::tie(best.rank, best.names_client))
      best = std::move(cause);
  };
  for (const NodeState& node : fleet.nodes) {
    if (node.phase != Phase::Online || !node.health) continue;
    const protocol::GaleraSample& member = node.health->galera;
    // Nobody waits for a member that is stopped, joining or desynced. But one whose appliers are
    // blocked does not report that it has stopped being desynced, only that it pauses the others.
    const bool may_block = &node == &writer || member.state == "Synced" || member.may_serve ||
                           node.health->stall.requests_pause;
    if (!may_block) continue;
    consider(blame_disk(node));
    // The writer also waits for a member that has sent it DDL, and is running that itself.
    const protocol::StallReport& report = node.health->stall;
    const bool sent_ddl = report.blocker && report.blocker->kind == BlockerKind::SchemaChange;
    if (&node == &writer || report.requests_pause || sent_ddl) consider(blame_member(node));
  }
  return best;
}

/// Returns the writer. If it does not answer, returns the member that would become the writer: of
/// those that are Synced, the one that has been blocked for the shortest time.
const NodeState* find_committer(const Fleet& fleet, Tick now) {
  const auto writer = current_writer(fleet, now);
  const NodeState* best = nullptr;
  for (const NodeState& node : fleet.nodes) {
    if (current_workload(node) == nullptr || node.health->galera.cluster_status != "Primary")
      continue;
    if (node.name == writer) return &node;
    if (node.health->galera.state != "Synced") continue;
    if (best == nullptr || node.health->stall.commits_blocked < best->health->stall.commits_blocked)
      best = &node;
  }
  return best;
}

/// Finds waits for rows, and waits for tables that are too short for Reason::TableLocked.
void check_lock_waits(const NodeState& node, Conditions& conditions) {
  const protocol::Outcomes& outcomes = node.health->outcomes;
  const Series waits = current_series(outcomes.lock_waits);
  if (waits.time < kMinLockWaitTime || !waits.is_dense()) return;

  std::string message = fmt::format("clients have waited for locks for {} of {}",
                                    whole_seconds(waits.time), whole_seconds(waits.span));
  Explanation explanation{.fix = {"skep top  # look for long and idle transactions"}};
  const std::optional<Blocker>& holder = node.health->stall.blocker;
  if (holder && holder->is_lock_holder()) {
    Cause cause = blame_lock(node.name, *holder);
    message += ": " + cause.summary;
    explanation.fix = std::move(cause.explanation.fix);
  } else if (outcomes.last_lock_holder) {
    message += ", last for " + describe_thread(node.name, *outcomes.last_lock_holder);
  }
  explanation.cause =
      "A session keeps its locks until its transaction ends. Its client may hang, or do slow work "
      "in the middle of it.";
  conditions.add(Reason::LockWaitsHigh, std::move(message)).explanation = std::move(explanation);
}

}  // namespace

std::optional<Suspect> StallChecker::recent_suspect(Duration max_age, Tick now) const {
  return now - suspected_at_ <= max_age ? suspect_ : std::nullopt;
}

void StallChecker::evaluate(const Fleet& fleet, Tick now, Conditions& conditions) {
  const NodeState* committer = find_committer(fleet, now);
  const Duration blocked =
      committer == nullptr ? Duration{0} : committer->health->stall.commits_blocked;
  Cause cause = blocked > Duration{0} ? find_cause(fleet, *committer) : Cause{};
  // A bare pause says least, and is also how any other cause looks just before it disappears.
  const bool is_news = cause.rank > CauseRank::Pause ||
                       (cause.rank == CauseRank::Pause && !recent_suspect(kMinStall, now));
  if (is_news) {
    suspect_ = {cause.summary, cause.explanation,
                cause.rank == CauseRank::Lock && cause.names_client};
    suspected_at_ = now;
  }
  if (auto disk = find_stalling_disk(fleet)) {
    suspect_ = std::move(disk);
    suspected_at_ = now;
  }
  if (blocked < kMinStall) {
    if (current_) ended_ = std::exchange(current_, std::nullopt);
    return;
  }
  const protocol::Health& health = *committer->health;
  const Tick probed_at = committer->last_seen.value_or(now) - health.age;
  if (!current_) current_ = Stall{.start = probed_at - blocked};
  current_->duration = std::max(blocked, now - current_->start);
  // The cause disappears a moment before the commits are seen to continue.
  if (cause.rank > CauseRank::Pause || current_->kind.empty()) {
    current_->cause = std::move(cause.summary);
    current_->explanation = std::move(cause.explanation);
    current_->kind = kCauseKinds[static_cast<std::size_t>(cause.rank)];
  }
  const std::string message =
      fmt::format("no commit for {}: {}", whole_seconds(current_->duration), current_->cause);
  Condition& condition = conditions.add(Reason::CommitsStalled, message);
  condition.subject = current_->kind;  // Another kind of cause deserves another alert.
  condition.explanation = current_->explanation;
}

void check_local_waits(const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  const protocol::StallReport& report = node.health->stall;
  if (has_hung_disk(*node.health)) {
    conditions
        .add(Reason::VolumeUnresponsive, "the data volume " + describe_hung_disk(*node.health))
        .explanation = explain_hung_disk(node.name);
  }
  check_lock_waits(node, conditions);
  const bool is_locked = report.blocker && report.blocker->kind == BlockerKind::Lock;
  // A desynced member holds up nobody else, so its wait is not reported as a stall.
  const bool is_desynced = node.health->galera.state == "Donor/Desynced";
  const Duration wait = is_desynced ? report.commits_blocked : report.lock_wait;
  if (!is_locked || wait < kMinLockWait || (!is_desynced && report.commits_blocked >= kMinStall))
    return;
  Cause cause = blame_lock(node.name, *report.blocker);
  const std::string message =
      fmt::format("{} waited for {}: {}", is_desynced ? "replication has" : "clients have",
                  whole_seconds(wait), cause.summary);
  conditions.add(Reason::TableLocked, message).explanation = std::move(cause.explanation);
}

}  // namespace skep::coordinator
