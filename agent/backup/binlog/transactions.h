// Groups binlog events into transactions. A DDL statement counts as a transaction.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "agent/backup/binlog/event_reader.h"
#include "agent/backup/binlog/fingerprint.h"
#include "protocol/mariadb/binlog_settings.h"

namespace skep::backup::binlog {

enum class Origin : std::uint8_t {
  Cluster,
  Local,     // It ran on one member only.
  Imported,  // It has the GTID of another server: a live import's source, or a replica's primary.
};

struct Transaction {
  protocol::Gtid gtid;
  Origin origin = Origin::Imported;
  Utc time{};               // When its last statement started. Times do not always increase.
  std::uint64_t begin = 0;  // Offsets in the file.
  std::uint64_t end = 0;
  bool internal = true;  // It only changes rows of Skep's own schema, or mysql.gtid_slave_pos.
  /// It only announces an ALTER. Galera logs the half that has an effect as a local transaction.
  bool is_half_alter = false;
  /// It changes the account CURRENT_USER. Only the client's member logs which account that was.
  bool lacks_invoker = false;
  bool is_maintenance = false;  // A restore does not need it.
  std::string fingerprint;      // See fingerprint.h.
  std::string statement;        // If it is a single one, such as DDL: its statement_excerpt().
  std::string table;            // Otherwise the first table that it changes, as DATABASE.TABLE.

  bool is_of_cluster() const { return origin == Origin::Cluster; }
  bool is_local() const { return origin == Origin::Local; }
};

enum class Next { Continue, Stop };

/// Only `on_transaction` is required. The others are called before it is known whether the
/// transaction is complete and intact.
struct Visitor {
  std::function<Result<Next>(const Transaction&)> on_transaction{};
  std::function<void(const Event&)> on_event{};
  /// Receives the bytes of a transaction, of which only the fields up to `begin` are valid yet.
  std::function<Result<void>(const Transaction&, std::string_view)> on_bytes{};
  /// Receives EventReader::format() before all transactions.
  std::function<void(const std::string&)> on_format{};
  /// Is called where the server has noted that it could not log some changes.
  std::function<void()> on_incident{};
  /// Of the cluster's last transaction before the input, if it is known.
  std::string previous_fingerprint{};
  /// The GTID domain of the cluster that wrote the input. Without it, all counts as imported.
  std::optional<std::uint32_t> domain{};
};

enum class Ending {
  Stopped,  // By the visitor.
  Rotated,  // The same server process continued in the next file.
  Input,    // The input ended, possibly within a transaction.
};

/// Reads transactions from `events`, after its read_format(). Fails like `events` or `visitor`.
Result<Ending> read_transactions(EventReader& events, const Visitor& visitor);

}  // namespace skep::backup::binlog
