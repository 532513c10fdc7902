// The ledger: the coordinator's persistent state. It holds facts (typed key-value pairs), intents
// (records of actions, written before they start) and an event log.
//
// One process writes at a time, under the coordinator lock. After a failed write the caller must
// close and reopen the ledger, because the write may have been applied, either fully or not at all.
// Everything that is visible after opening is durable. A read never returns a partial result: if
// the file cannot be read, the process prints an error and exits.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/random.h"
#include "common/result.h"
#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/ledger/intent.h"
#include "coordinator/model/ledger/ledger_event.h"

namespace skep::coordinator {

/// The number of events that the ledger keeps. Older ones are deleted.
inline constexpr std::int64_t kMaxEvents = 100'000;
/// The most events in one response. 10,000 events of 300 bytes fit in a control message.
inline constexpr std::size_t kMaxEventsPerResponse = 10'000;

class Ledger {
 public:
  virtual ~Ledger() = default;

  /// Returns all facts. References into the result are valid until the next call on this ledger.
  virtual const Facts& facts() const = 0;

  /// Reads one fact, like Facts::get() and Facts::has().
  template <typename T>
  T get(Fact<T> key) const {
    return facts().get(key);
  }
  template <typename T>
  bool has(Fact<T> key) const {
    return facts().has(key);
  }

  /// Applies all updates or none, and syncs them to disk.
  virtual Result<void> put(const FactUpdates& updates) = 0;

  /// Opens an intent, syncs it to disk and returns its ID. Ignores its ID, state and outcome.
  virtual Result<std::int64_t> begin(const Intent& intent) = 0;

  /// Closes an intent and syncs it to disk. Fails with Code::NotFound for an unknown ID.
  virtual Result<void> end(std::int64_t id, IntentState state, const IntentOutcome& outcome) = 0;

  /// Returns the intents of one kind, or all of them, oldest first.
  virtual std::vector<Intent> intents(std::optional<IntentKind> kind = std::nullopt) const = 0;

  /// Runs `writes` as one synced transaction. It may call put(), begin() and end() on the ledger
  /// that it is given, but not transact() or record(). After a failure, `writes` may be run again
  /// later on a reopened ledger, so it must capture by value.
  using Writes = std::function<Result<void>(Ledger&)>;
  virtual Result<void> transact(const Writes& writes) = 0;

  /// Appends an event. The event survives a crash of the process, but not of the machine.
  virtual Result<void> record(const LedgerEvent& event) = 0;

  /// Returns the `last` newest events of `node`, oldest first. An empty `node` matches all events.
  virtual std::vector<LedgerEvent> events(const NodeId& node, std::size_t last) const = 0;
};

/// Opens the ledger at `path`, or creates it with mode 0600 and a new identity (store/identity.h).
///
/// Fails with Code::Corrupt if the file is damaged or any stored value is malformed, and with
/// Code::Refused if it has another format version. The contents are left unchanged in both cases.
Result<std::unique_ptr<Ledger>> open_sqlite_ledger(const std::string& path);

/// Like the above, on the registered sqlite3_vfs named `vfs` (null for the default). `random`
/// generates the identity of a new ledger.
Result<std::unique_ptr<Ledger>> open_sqlite_ledger(const std::string& path, const char* vfs,
                                                   Random& random);

/// Returns an empty ledger in memory, for read-only commands that run before a ledger exists.
std::unique_ptr<Ledger> make_memory_ledger();

}  // namespace skep::coordinator
