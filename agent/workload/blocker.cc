#include "agent/workload/blocker.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>

#include "agent/workload/redact.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::workload {
namespace {

using protocol::BlockerKind;

/// A commit of fewer rows takes less than a second.
constexpr std::uint64_t kLargeTransactionRows = 10'000;
/// A thread that began later than this is not the cause of a stall.
constexpr Duration kMinBlockerAge{1'000};

/// The modes are those of LOCK TABLES, FLUSH TABLES, BACKUP LOCK and the late BACKUP STAGEs.
constexpr std::string_view kLocks = R"(SELECT THREAD_ID,
  MAX(IF(LOCK_MODE RLIKE 'READ_ONLY|NO_READ_WRITE|NO_WRITE|HIGH_PRIO|BACKUP_FTWRL|BACKUP_WAIT',
    CONCAT(TABLE_SCHEMA, '.', TABLE_NAME), NULL)) AS locked,
  MAX(IF(LOCK_MODE = 'MDL_SHARED_WRITE', CONCAT(TABLE_SCHEMA, '.', TABLE_NAME), NULL)) AS written
  FROM information_schema.METADATA_LOCK_INFO WHERE LOCK_TYPE RLIKE '^(Table|Backup|Schema)'
  GROUP BY THREAD_ID)";
constexpr std::string_view kNoLocks = "SELECT 0 AS THREAD_ID, NULL AS locked, NULL AS written";

/// An applier's time starts again with each event of a write set. INNODB_LOCKS has only the locks
/// that are awaited, and those that keep them waiting.
constexpr std::string_view kThreads = R"(SELECT ID, USER, DB, ROUND(GREATEST(TIME_MS,
  IF(USER = 'system user', IFNULL(TIMESTAMPDIFF(SECOND, trx_started, NOW()), 0) * 1000, 0))), STATE,
  LEFT(INFO, 2000), STAGE, MAX_STAGE, FLOOR(PROGRESS), trx_rows_modified, locked, written,
  IF(trx_state = 'LOCK WAIT', NULL, awaited), THREAD_ID IS NOT NULL, trx_state <=> 'ROLLING BACK'
FROM information_schema.PROCESSLIST
  LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID
  LEFT JOIN ({}) AS locks ON THREAD_ID = ID
  LEFT JOIN (SELECT lock_trx_id, MIN(REPLACE(lock_table, '`', '')) AS awaited
    FROM information_schema.INNODB_LOCKS GROUP BY lock_trx_id) AS row_locks ON lock_trx_id = trx_id
WHERE ID <> CONNECTION_ID() AND (USER = 'system user' OR INFO NOT LIKE 'SELECT%'
  OR STATE LIKE 'Waiting for%lock' OR locked IS NOT NULL OR awaited IS NOT NULL
  OR trx_state = 'ROLLING BACK')
ORDER BY USER = 'system user' OR locked IS NOT NULL OR trx_state <=> 'RUNNING' AND awaited IS NOT NULL
  DESC, TIME_MS DESC LIMIT 300)";

struct Thread {
  protocol::RunningStatement statement;
  bool is_applier = false;
  std::uint64_t rows_changed = 0;
  std::string progress{};
  std::string locked{};  // The table on which it holds an explicit lock, or "." for a global lock.
  std::string written{};
  std::string awaited{};  // A table in which others wait for its rows, unless it waits itself.
  bool has_metadata_locks = false;
  bool rolls_back = false;

  bool is_in_state(std::string_view part) const { return contains(statement.state, part); }
  bool awaits_lock() const { return is_in_state("Waiting for") && is_in_state("lock"); }
  bool is_working() const {
    return statement.duration >= kMinBlockerAge && !is_in_state("Waiting");
  }
  bool changes_schema() const { return is_schema_change(statement.text); }
  bool holds_lock() const { return !is_applier && !locked.empty() && !changes_schema(); }
  /// Skep writes its own tables through every member, and no migration needs those.
  bool writes_for_application() const { return !written.empty() && !written.starts_with("skep."); }
};

std::optional<Thread> read_thread(const std::vector<std::string>& row) {
  enum Column : std::uint8_t {
    Id,
    User,
    Database,
    Time,
    State,
    Info,
    Stage,
    Stages,
    Percent,
    Changed,
    Locked,
    Written,
    Awaited,
    HasMetadataLocks,
    RollsBack
  };
  if (row.size() != RollsBack + 1) return std::nullopt;
  const auto number = [&](Column at) { return parse_integer<std::uint32_t>(row[at]).value_or(0); };
  const auto text = [](const std::string& cell) {
    return truncated(cell, protocol::kMaxStatementBytes);
  };
  Thread thread{.statement = {.id = parse_integer<std::uint64_t>(row[Id]).value_or(0),
                              .user = text(row[User]),
                              .database = text(row[Database]),
                              .duration = Duration(number(Time)),
                              .state = text(row[State]),
                              .text = text(redact_statement(row[Info]))},
                .is_applier = row[User] == "system user",
                .rows_changed = number(Changed),
                .locked = text(row[Locked]),
                .written = text(row[Written]),
                .awaited = text(row[Awaited]),
                .has_metadata_locks = number(HasMetadataLocks) > 0,
                .rolls_back = number(RollsBack) > 0};
  if (number(Stages) > 0) {
    // MariaDB divides by an estimate of the rows, which can be too low.
    thread.progress = fmt::format("{} % of stage {} of {}", std::min(number(Percent), 99U),
                                  number(Stage), number(Stages));
  } else if (thread.is_applier && thread.rows_changed > 0) {
    thread.progress = plural(thread.rows_changed, "row") + " changed";
  }
  return thread;
}

/// Returns the first thread that matches, which is the oldest.
template <typename Predicate>
const Thread* find_thread(const std::vector<Thread>& threads, Predicate matches) {
  const auto found = std::ranges::find_if(threads, matches);
  return found == threads.end() ? nullptr : &*found;
}

protocol::Blocker blame(BlockerKind kind, const Thread& thread) {
  const std::string& table = kind == BlockerKind::Lock      ? thread.locked
                             : kind == BlockerKind::RowLock ? thread.awaited
                                                            : thread.written;
  return {.kind = kind,
          .thread = thread.statement,
          .replicated = thread.is_applier,
          .table = table == "." ? "" : table,
          .progress = thread.progress};
}

/// Several sessions can hold locks. One on the waiter's table, or a global one, is the likeliest.
std::optional<protocol::Blocker> blame_lock_holder(const std::vector<Thread>& threads,
                                                   const Thread& waiter) {
  const Thread* holder = find_thread(threads, [&](const Thread& thread) {
    const std::string table = thread.locked.substr(thread.locked.find('.') + 1);
    return thread.holds_lock() && contains(waiter.statement.text, table);
  });
  if (holder == nullptr) holder = find_thread(threads, &Thread::holds_lock);
  return holder == nullptr ? std::nullopt : std::optional(blame(BlockerKind::Lock, *holder));
}

/// A client's DDL has its turn and needs a table that an applier has locked. That applier has a
/// later write set, from another member, and waits for the DDL before it may commit. This takes two
/// members with writes, but only one applier. DDL that is still waiting for its turn holds no lock.
std::optional<protocol::Blocker> blame_ddl_behind_applier(const std::vector<Thread>& threads) {
  const Thread* ddl = find_thread(threads, [](const Thread& thread) {
    return !thread.is_applier && thread.changes_schema() && thread.has_metadata_locks &&
           (thread.awaits_lock() || thread.is_in_state("in isolation"));
  });
  const bool has_applier_in_line = std::ranges::any_of(threads, [](const Thread& thread) {
    return thread.is_applier && thread.is_in_state("Waiting for certification") &&
           thread.writes_for_application();
  });
  // DDL waits for these too, and then continues.
  const bool has_other_cause = std::ranges::any_of(threads, [](const Thread& thread) {
    return thread.holds_lock() || thread.rolls_back ||
           (thread.is_working() &&
            (thread.changes_schema() || thread.rows_changed >= kLargeTransactionRows));
  });
  if (ddl == nullptr || !has_applier_in_line || has_other_cause) return std::nullopt;
  return blame(BlockerKind::Deadlock, *ddl);
}

std::optional<protocol::Blocker> blame_for_appliers(const std::vector<Thread>& threads) {
  for (const Thread& thread : threads) {
    if (!thread.is_applier || !thread.is_working()) continue;
    if (thread.changes_schema()) return blame(BlockerKind::SchemaChange, thread);
    if (thread.is_in_state("rows_log_event") || thread.rows_changed >= kLargeTransactionRows)
      return blame(BlockerKind::WriteSet, thread);
  }
  // Behind LOCK TABLES, an applier of MariaDB 11.8 is "Waiting to execute in isolation".
  const Thread* waiter = find_thread(threads, [](const Thread& thread) {
    return thread.is_applier && (thread.awaits_lock() || thread.is_in_state("in isolation"));
  });
  if (waiter == nullptr) return std::nullopt;
  if (auto holder = blame_lock_holder(threads, *waiter)) return holder;
  // Appliers abort the transactions of clients, so only a rollback or another applier is left to
  // wait for.
  const Thread* ddl = find_thread(threads, [](const Thread& thread) {
    return thread.is_applier && thread.awaits_lock() && thread.changes_schema();
  });
  const bool has_unfinished_writer = std::ranges::any_of(threads, [ddl](const Thread& thread) {
    return &thread != ddl && thread.is_applier && thread.writes_for_application();
  });
  const bool awaits_rollback = std::ranges::any_of(threads, &Thread::rolls_back);
  if (ddl != nullptr && has_unfinished_writer && !awaits_rollback)
    return blame(BlockerKind::Deadlock, *ddl);
  if (waiter->awaits_lock()) return protocol::Blocker{.kind = BlockerKind::Lock};
  return std::nullopt;
}

std::optional<protocol::Blocker> blame_for_clients(const std::vector<Thread>& threads) {
  for (const Thread& thread : threads) {
    if (thread.is_applier || !thread.is_working()) continue;
    if (thread.changes_schema()) return blame(BlockerKind::SchemaChange, thread);
    const bool commits = thread.is_in_state("Commit") || thread.is_in_state("binlog");
    if (commits && thread.rows_changed >= kLargeTransactionRows)
      return blame(BlockerKind::WriteSet, thread);
  }
  const Thread* waiter = find_thread(threads, &Thread::awaits_lock);
  if (waiter == nullptr) return std::nullopt;
  return blame_lock_holder(threads, *waiter).value_or(protocol::Blocker{.kind = BlockerKind::Lock});
}

/// It pauses replication, and the appliers then look idle. The account `mysql` is that of SST and
/// of Skep's backups, which release their locks.
std::optional<protocol::Blocker> blame_global_lock(const std::vector<Thread>& threads) {
  const Thread* holder = find_thread(threads, [](const Thread& thread) {
    return thread.holds_lock() && thread.locked == "." && thread.statement.user != "mysql";
  });
  return holder == nullptr ? std::nullopt : std::optional(blame(BlockerKind::Lock, *holder));
}

/// The others that hold rows are usually only waiting for the oldest, or for their commits.
std::optional<protocol::Blocker> blame_row_locks(const std::vector<Thread>& threads) {
  const Thread* holder = find_thread(
      threads, [](const Thread& thread) { return !thread.is_applier && !thread.awaited.empty(); });
  return holder == nullptr ? std::nullopt : std::optional(blame(BlockerKind::RowLock, *holder));
}

}  // namespace

bool is_schema_change(std::string_view statement) {
  constexpr auto kVerbs = std::to_array<std::string_view>(
      {"alter", "analyze", "create", "drop", "optimize", "rename", "repair", "truncate"});
  const std::vector<std::string> words = split_fields(to_lower(statement));
  auto verb = words.begin();
  if (words.size() > 1 && words[0] == "set" && words[1] == "statement")
    verb = std::min(std::ranges::find(words, "for"), words.end() - 1) + 1;
  if (verb == words.end() || std::ranges::count(kVerbs, *verb) == 0) return false;
  // ANALYZE also runs a query, and shows its plan.
  constexpr auto kAfterAnalyze =
      std::to_array<std::string_view>({"table", "tables", "local", "no_write_to_binlog"});
  if (*verb == "analyze")
    return verb + 1 != words.end() && std::ranges::count(kAfterAnalyze, verb[1]) > 0;
  // These two are replicated as transactions, if at all.
  const bool copies_rows =
      *verb == "create" && contains(words, "table") && contains(words, "select");
  return !copies_rows && !contains(words, "temporary");
}

std::vector<std::string> list_threads() {
  const auto query = [](std::string_view locks) {
    return quote_string(fmt::format(fmt::runtime(kThreads), locks));
  };
  return {fmt::format("SET @threads = IF('METADATA_LOCK_INFO' IN (SELECT PLUGIN_NAME FROM"
                      " information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE'), {}, {})",
                      query(kLocks), query(kNoLocks)),
          "EXECUTE IMMEDIATE @threads"};
}

std::optional<protocol::Blocker> find_blocker(const Rows& threads) {
  std::vector<Thread> all;
  for (const std::vector<std::string>& row : threads.rows) {
    if (auto thread = read_thread(row)) all.push_back(*std::move(thread));
  }
  for (const auto find : {blame_ddl_behind_applier, blame_for_appliers, blame_for_clients,
                          blame_global_lock, blame_row_locks}) {
    if (auto blocker = find(all)) return blocker;
  }
  return std::nullopt;
}

}  // namespace skep::agent::workload
