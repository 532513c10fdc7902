// The ledger in SQLite, in WAL mode. Commits of facts and intents are synced (FULL); events are not
// (NORMAL). store/README.md describes the tables.

#include <fcntl.h>
#include <fmt/format.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "common/descriptor.h"
#include "common/random.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/store/ledger_codec.h"
#include "coordinator/store/sqlite.h"
#include "protocol/encoding/enum_names.h"

namespace skep::coordinator {
namespace {

using sqlite::Database;
using sqlite::execute;
using sqlite::Statement;
using sqlite::to_error;
using sqlite::Transaction;

/// How long to wait while another process has the file locked.
constexpr int kBusyTimeoutMs = 5'000;
/// Old events are deleted in batches of this size.
constexpr std::int64_t kEventsPerTrim = 1'000;

constexpr const char* kTables =
    "CREATE TABLE IF NOT EXISTS facts (name TEXT NOT NULL, subject TEXT NOT NULL,"
    " value TEXT NOT NULL, PRIMARY KEY (name, subject)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS intents (id INTEGER PRIMARY KEY, kind TEXT NOT NULL,"
    " node TEXT NOT NULL, params TEXT NOT NULL, state TEXT NOT NULL,"
    " opened_at_ms INTEGER NOT NULL, outcome TEXT NOT NULL);"
    "CREATE TABLE IF NOT EXISTS events (number INTEGER PRIMARY KEY AUTOINCREMENT,"
    " at_ms INTEGER NOT NULL, node TEXT NOT NULL, reconciler TEXT NOT NULL, kind TEXT NOT NULL,"
    " message TEXT NOT NULL, duration_ms INTEGER NOT NULL);"
    "CREATE INDEX IF NOT EXISTS events_of_node ON events (node, number);"
    "CREATE TABLE IF NOT EXISTS writes (id INTEGER PRIMARY KEY CHECK (id = 1), count INTEGER);"
    "INSERT OR IGNORE INTO writes VALUES (1, 0);";

constexpr const char* kCountWrite = "UPDATE writes SET count = count + 1";

/// Returns the value of a read, or exits as if the process had been killed, so that no decision is
/// based on a partial result. The next open checks the whole file.
template <typename T>
T value_or_exit(sqlite3* database, Result<T> read) {
  if (read) return std::move(*read);
  constexpr int kExitFailed = 4;  // Exit::Failed
  std::fprintf(stderr,
               "skep: cannot read %s: %s\n"
               "Progress so far is saved. Check dmesg for disk errors, then retry.\n",
               sqlite3_db_filename(database, "main"), read.error().message.c_str());
  std::_Exit(kExitFailed);
}

Result<std::vector<FactUpdate>> read_facts(sqlite3* database, int format = kLedgerFormat) {
  Statement query(database, "SELECT name, subject, value FROM facts");
  return query.rows<FactUpdate>([&](const Statement& row) {
    return decode_fact({row.text(0), row.text(1), row.text(2)}, format);
  });
}

Result<std::vector<Intent>> read_intents(sqlite3* database, std::optional<IntentKind> kind) {
  Statement query(database,
                  "SELECT id, kind, node, params, state, opened_at_ms, outcome FROM intents"
                  " WHERE ?1 = '' OR kind = ?1 ORDER BY id");
  query.bind(kind ? std::string(protocol::to_string(*kind)) : "");
  return query.rows<Intent>([](const Statement& row) {
    return decode_intent({row.number(0), row.text(1), row.text(2), row.text(3), row.text(4),
                          row.number(5), row.text(6)});
  });
}

Result<LedgerEvent> event_from(const Statement& row) {
  ASSIGN_OR_RETURN(auto kind, decode_event_kind(row.text(4)));
  return LedgerEvent{.number = row.number(0),
                     .at = Utc(Duration(row.number(1))),
                     .node = NodeId(row.text(2)),
                     .reconciler = row.text(3),
                     .kind = kind,
                     .message = row.text(5),
                     .duration = Duration(row.number(6))};
}

class SqliteLedger : public Ledger {
 public:
  explicit SqliteLedger(Database database)
      : database_(std::move(database)),
        put_(database_.get(), "INSERT OR REPLACE INTO facts VALUES (?, ?, ?)"),
        unset_(database_.get(), "DELETE FROM facts WHERE name = ? AND subject = ?"),
        record_(database_.get(),
                "INSERT INTO events (at_ms, node, reconciler, kind, message, duration_ms)"
                " VALUES (?, ?, ?, ?, ?, ?)") {}

  const Facts& facts() const override {
    // Always read the table, because another connection may have changed it.
    facts_ = {};
    for (FactUpdate& update : value_or_exit(database_.get(), read_facts(database_.get()))) {
      facts_.apply({std::move(update)});
    }
    return facts_;
  }

  Result<void> put(const FactUpdates& updates) override {
    return write_synced([&]() -> Result<void> {
      for (const FactUpdate& update : updates) {
        RETURN_IF_ERROR(put_one(update));
      }
      return {};
    });
  }

  Result<std::int64_t> begin(const Intent& intent) override {
    const IntentRow open =
        encode_intent({.node = intent.node, .params = intent.params, .at = intent.at});
    if (!decode_intent(open)) return malformed_write(open.kind, open.params);
    RETURN_IF_ERROR(write_synced([&] {
      Statement row(database_.get(), "INSERT INTO intents VALUES (NULL, ?, ?, ?, ?, ?, ?)");
      row.bind(open.kind).bind(open.node).bind(open.params).bind(open.state);
      return row.bind(open.opened_at_ms).bind(open.outcome).run();
    }));
    Statement row(database_.get(), "SELECT MAX(id) FROM intents");
    RETURN_IF_ERROR(row.step());
    return row.number(0);
  }

  Result<void> end(std::int64_t id, IntentState state, const IntentOutcome& outcome) override {
    const IntentRow closed = encode_intent({.state = state, .outcome = outcome});
    auto done = write_synced([&] {
      Statement row(database_.get(), "UPDATE intents SET state = ?, outcome = ? WHERE id = ?");
      return row.bind(closed.state).bind(closed.outcome).bind(id).run();
    });
    if (done && changed_rows_ == 0) return Error{Code::NotFound, "no intent " + std::to_string(id)};
    return done;
  }

  std::vector<Intent> intents(std::optional<IntentKind> kind) const override {
    return value_or_exit(database_.get(), read_intents(database_.get(), kind));
  }

  Result<void> transact(const Writes& writes) override {
    return write_synced([&] {
      in_transaction_ = true;
      Result<void> done = writes(*this);
      in_transaction_ = false;
      return done;
    });
  }

  Result<void> record(const LedgerEvent& event) override {
    RETURN_IF_ERROR(set_sync_mode("NORMAL"));
    auto done = record_.bind(event.at.time_since_epoch().count())
                    .bind(event.node.value)
                    .bind(event.reconciler)
                    .bind(std::string(protocol::to_string(event.kind)))
                    .bind(event.message)
                    .bind(event.duration.count())
                    .run();
    if (!done || sqlite3_last_insert_rowid(database_.get()) % kEventsPerTrim != 0) return done;
    Statement trim(database_.get(),
                   "DELETE FROM events WHERE number <= (SELECT MAX(number) FROM events) - ?");
    return trim.bind(kMaxEvents).run();
  }

  std::vector<LedgerEvent> events(const NodeId& node, std::size_t last) const override {
    Statement row(database_.get(),
                  "SELECT number, at_ms, node, reconciler, kind, message, duration_ms FROM events"
                  " WHERE ? = '' OR node = ? ORDER BY number DESC LIMIT ?");
    row.bind(node.value).bind(node.value).bind(static_cast<std::int64_t>(last));
    std::vector<LedgerEvent> found =
        value_or_exit(database_.get(), row.rows<LedgerEvent>(event_from));
    std::ranges::reverse(found);
    return found;
  }

 private:
  /// Storing a value that cannot be decoded would make the ledger impossible to open.
  static Error malformed_write(const std::string& name, const std::string& value) {
    return {Code::Invalid, "ledger: cannot store the malformed value " + value + " of " + name};
  }

  Result<void> put_one(const FactUpdate& update) {
    const FactRow row = encode_fact(update);
    if (!update.value) return unset_.bind(row.name).bind(row.subject).run();
    if (!decode_fact(row)) return malformed_write(row.name, row.value);
    return put_.bind(row.name).bind(row.subject).bind(row.value).run();
  }

  /// Runs `work` in a synced transaction, or in the open one during transact().
  template <typename Work>
  Result<void> write_synced(const Work& work) {
    if (in_transaction_) return run_counting_changes(work);
    RETURN_IF_ERROR(set_sync_mode("FULL"));
    Transaction transaction(database_.get());
    RETURN_IF_ERROR(transaction.begin());
    RETURN_IF_ERROR(run_counting_changes(work));
    RETURN_IF_ERROR(execute(database_.get(), kCountWrite));
    return transaction.commit();
  }

  template <typename Work>
  Result<void> run_counting_changes(const Work& work) {
    Result<void> done = work();
    changed_rows_ = sqlite3_changes(database_.get());
    return done;
  }

  Result<void> set_sync_mode(const char* mode) {
    if (std::strcmp(mode, sync_mode_) == 0) return {};
    const std::string text = "PRAGMA synchronous = " + std::string(mode);
    auto done = execute(database_.get(), text.c_str());
    if (done) sync_mode_ = mode;
    return done;
  }

  Database database_;
  Statement put_;  // These three are prepared once, because they are most of the writes.
  Statement unset_;
  Statement record_;
  mutable Facts facts_;  // The result of the last facts().
  const char* sync_mode_ = "";
  bool in_transaction_ = false;  // Set during transact().
  int changed_rows_ = 0;         // By the last write_synced().
};

Result<int> read_format_version(sqlite3* database) {
  Statement row(database, "PRAGMA user_version");
  RETURN_IF_ERROR(row.step());
  return static_cast<int>(row.number(0));
}

/// The identity is created with the tables, because machines are labeled with the cluster ID.
Result<void> create_identity(sqlite3* database, Random& random) {
  const FactUpdates updates{{fact::kClusterId, ClusterId(fmt::format("{:016x}", random.next()))},
                            {fact::kTerm, 1U},
                            {fact::kInstanceId, InstanceId(fmt::format("{:016x}", random.next()))}};
  for (const FactUpdate& update : updates) {
    const FactRow row = encode_fact(update);
    Statement insert(database, "INSERT OR IGNORE INTO facts VALUES (?, '', ?)");
    RETURN_IF_ERROR(insert.bind(row.name).bind(row.value).run());
  }
  return {};
}

Result<void> write_format_version(sqlite3* database) {
  return execute(database, ("PRAGMA user_version = " + std::to_string(kLedgerFormat)).c_str());
}

Result<void> create_tables(sqlite3* database, Random& random) {
  Transaction transaction(database);
  RETURN_IF_ERROR(transaction.begin());
  RETURN_IF_ERROR(execute(database, kTables));
  RETURN_IF_ERROR(create_identity(database, random));
  RETURN_IF_ERROR(write_format_version(database));
  return transaction.commit();
}

/// Rewrites the facts of an earlier `format`. The release that wrote them then refuses the ledger.
Result<void> upgrade_format(sqlite3* database, int format) {
  Transaction transaction(database);
  RETURN_IF_ERROR(transaction.begin());
  ASSIGN_OR_RETURN(const auto facts, read_facts(database, format));
  for (const FactUpdate& fact : facts) {
    const FactRow row = encode_fact(fact);
    Statement update(database, "UPDATE facts SET value = ? WHERE name = ? AND subject = ?");
    RETURN_IF_ERROR(update.bind(row.value).bind(row.name).bind(row.subject).run());
  }
  RETURN_IF_ERROR(write_format_version(database));
  return transaction.commit();
}

/// Writes that a killed process never synced are still readable. A synced commit makes them durable
/// before a decision depends on them. It also syncs the WAL's directory entry. Otherwise a power
/// cut could bring back an older WAL, with transactions that had failed.
Result<void> sync_recovered_state(sqlite3* database) {
  Transaction transaction(database);
  RETURN_IF_ERROR(transaction.begin());
  RETURN_IF_ERROR(execute(database, kCountWrite));
  return transaction.commit();
}

Result<void> check_integrity(sqlite3* database) {
  Statement check(database, "PRAGMA quick_check(1)");
  RETURN_IF_ERROR(check.step());
  if (check.text(0) == "ok") return {};
  return ledger_corruption(check.text(0));
}

/// Decodes every stored value, so that a malformed one is reported before any decision is made.
Result<void> check_values(sqlite3* database) {
  RETURN_IF_ERROR(read_facts(database));
  RETURN_IF_ERROR(read_intents(database, std::nullopt));
  Statement query(database, "SELECT DISTINCT kind FROM events");
  RETURN_IF_ERROR(
      query.rows<EventKind>([](const Statement& row) { return decode_event_kind(row.text(0)); }));
  return {};
}

Result<void> prepare_database(sqlite3* database, Random& random) {
  ASSIGN_OR_RETURN(const int format, read_format_version(database));
  const bool is_new = format == 0;
  if (!is_new) RETURN_IF_ERROR(check_ledger_format(format));
  RETURN_IF_ERROR(execute(database, "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL"));
  if (is_new) RETURN_IF_ERROR(create_tables(database, random));
  RETURN_IF_ERROR(check_integrity(database));
  if (!is_new && format < kLedgerFormat) RETURN_IF_ERROR(upgrade_format(database, format));
  RETURN_IF_ERROR(check_values(database));
  return sync_recovered_state(database);
}

}  // namespace

Result<std::unique_ptr<Ledger>> open_sqlite_ledger(const std::string& path) {
  {
    // Create the file here, so that it and its WAL are never readable by others. Do not open an
    // existing file: closing it would release the POSIX locks of this process's other connections
    // (sqlite.org/howtocorrupt.html, 2.2).
    const Descriptor file(::open(path.c_str(), O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC, 0600));
    if (!file.is_open() && errno != EEXIST) {
      return Error{Code::Unavailable, "ledger: open " + path + ": " + std::strerror(errno)};
    }
    if (::chmod(path.c_str(), 0600) != 0) {
      return Error{Code::Unavailable, "ledger: chmod " + path + ": " + std::strerror(errno)};
    }
  }
  SystemRandom random;
  return open_sqlite_ledger(path, nullptr, random);
}

Result<std::unique_ptr<Ledger>> open_sqlite_ledger(const std::string& path, const char* vfs,
                                                   Random& random) {
  sqlite3* handle = nullptr;
  constexpr int kFlags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX;
  const int status = sqlite3_open_v2(path.c_str(), &handle, kFlags, vfs);
  Database database(handle);
  if (status != SQLITE_OK) return to_error(handle, status).within(path);
  sqlite3_busy_timeout(handle, kBusyTimeoutMs);
  if (auto done = prepare_database(handle, random); !done)
    return std::move(done).error().within(path);
  return std::unique_ptr<Ledger>(std::make_unique<SqliteLedger>(std::move(database)));
}

}  // namespace skep::coordinator
