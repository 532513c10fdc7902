#include "agent/backup/binlog/transactions.h"

#include <algorithm>
#include <optional>

#include "agent/backup/binlog/crc32.h"
#include "agent/backup/binlog/statement.h"

namespace skep::backup::binlog {
namespace {

constexpr std::string_view kOwnSchema = "skep";

Origin origin_of(const protocol::Gtid& gtid, std::optional<std::uint32_t> cluster_domain) {
  if (!cluster_domain) return Origin::Imported;
  if (gtid.domain == *cluster_domain) return Origin::Cluster;
  const auto site = protocol::site_of_domain(*cluster_domain);
  const bool is_local = site && gtid.domain == protocol::binlog_identity(*site).local_domain;
  return is_local ? Origin::Local : Origin::Imported;
}

/// Collects what the events of one transaction reveal.
class OpenTransaction {
 public:
  OpenTransaction(const Event& gtid, std::uint64_t offset, std::optional<std::uint32_t> domain)
      : standalone_(is_standalone(gtid)) {
    transaction_.gtid = decode_gtid(gtid);
    transaction_.origin = origin_of(transaction_.gtid, domain);
    transaction_.time = gtid.time;
    transaction_.begin = offset;
    transaction_.is_half_alter = transaction_.is_of_cluster() && is_start_alter(gtid);
  }

  const Transaction& so_far() const { return transaction_; }

  /// Returns true if `event` is the last one.
  bool add(const Event& event) {
    switch (event.type) {
      case EventType::TableMap:
        rows_time_ = std::max(rows_time_, event.time);
        add_table(decode_table_map(event));
        return false;
      case EventType::Query:
      case EventType::CompressedQuery: {
        const Statement statement = decode_query(event);
        transaction_.internal = false;
        if (standalone_) statement_crc_ = crc32(statement.text);
        if (standalone_ && event.type == EventType::Query) describe(statement);
        return standalone_ || statement.text == "COMMIT" || statement.text == "ROLLBACK";
      }
      case EventType::Xid:
        galera_seqno_ = integer_at<std::uint64_t>(event.body, 0);
        return true;
      default:
        return event.type == EventType::XaPrepare;
    }
  }

  // Each member writes its own events, and little else is equal: see README.md.
  const Transaction& finish(std::uint64_t offset, std::string_view previous) {
    transaction_.end = offset;
    const bool only_records_position =
        records_position_ && transaction_.internal && transaction_.table.empty();
    if (only_records_position) transaction_.is_maintenance = true;
    transaction_.fingerprint =
        make_fingerprint(galera_seqno_, rows_time_, statement_crc_, previous);
    return transaction_;
  }

 private:
  void add_table(const TableName& name) {
    // A follower records its position there, also within the transactions that it applies. A
    // replay ignores these rows.
    if (name.database == "mysql" && name.table == "gtid_slave_pos") {
      records_position_ = true;
      return;
    }
    if (name.database != kOwnSchema) transaction_.internal = false;
    if (transaction_.table.empty())
      transaction_.table.append(name.database).append(".").append(name.table);
  }

  void describe(const Statement& statement) {
    transaction_.statement = statement_excerpt(statement.text);
    transaction_.is_maintenance = is_maintenance(statement.text);
    transaction_.lacks_invoker = changes_current_account(statement.text) && !has_invoker(statement);
  }

  Transaction transaction_;
  bool standalone_;
  bool records_position_ = false;
  std::uint64_t galera_seqno_ = 0;
  Utc rows_time_{};
  std::uint32_t statement_crc_ = 0;
};

}  // namespace

Result<Ending> read_transactions(EventReader& events, const Visitor& visitor) {
  if (visitor.on_format) visitor.on_format(events.format());
  std::optional<OpenTransaction> open;
  std::string previous = visitor.previous_fingerprint;
  const Sink sink = [&](std::string_view bytes) {
    return open && visitor.on_bytes ? visitor.on_bytes(open->so_far(), bytes) : Result<void>{};
  };
  while (true) {
    ASSIGN_OR_RETURN(const auto peeked, events.peek());
    if (!peeked) return Ending::Input;
    const Event& event = *peeked;
    if (open && (event.type == EventType::Gtid || event.type == EventType::Rotate)) {
      return events.malformed("unfinished transaction");
    }
    if (event.type == EventType::Gtid) open.emplace(event, events.offset(), visitor.domain);
    if (open && visitor.on_event) visitor.on_event(event);
    const bool is_last = open && open->add(event);

    ASSIGN_OR_RETURN(const auto complete, events.consume(event, sink));
    if (!complete) return Ending::Input;
    if (event.type == EventType::Rotate) return Ending::Rotated;
    if (event.type == EventType::Incident && visitor.on_incident) visitor.on_incident();
    if (!is_last) continue;

    const Transaction& finished = open->finish(events.offset(), previous);
    if (finished.is_of_cluster()) previous = finished.fingerprint;
    ASSIGN_OR_RETURN(const auto next, visitor.on_transaction(finished));
    if (next == Next::Stop) return Ending::Stopped;
    open.reset();
  }
}

}  // namespace skep::backup::binlog
