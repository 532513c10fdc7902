#include "agent/catalog/table_converter.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "common/job_account.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::catalog {
namespace {

constexpr Duration kConverterRetryDelay{1'000};
constexpr Duration kConverterTimeout{120'000};
/// A statement is counted when it begins, so its table may appear only later.
constexpr Duration kRelistDelay{500};
constexpr Duration kIdleListingInterval{60'000};

/// Holds the lock for a minute, and on while a write is waiting for its table. It lets go at once
/// for a backup or FLUSH, and for a write whose table has not been converted in 10 s.
constexpr const char* kHoldBackupLock = R"sql(
BEGIN NOT ATOMIC
  DECLARE polls, waiting, must_yield INT DEFAULT 0;
  REPEAT
    SET polls = polls + 1 + SLEEP(0.2);
    SELECT COUNT(*), IFNULL(MAX(TIME >= 10 OR INFO RLIKE '^(BACKUP|FLUSH) '), 0)
      INTO waiting, must_yield
      FROM information_schema.PROCESSLIST WHERE STATE = 'Waiting for backup lock';
  UNTIL must_yield OR polls >= IF(waiting, 450, 300) END REPEAT;
END)sql";

/// Waits up to half a second for a new table or a waiting write.
constexpr std::string_view kAwaitActivity = R"sql(
BEGIN NOT ATOMIC
  DECLARE polls INT DEFAULT 0;
  REPEAT
    SET polls = polls + 1 + SLEEP(0.1);
    SELECT VARIABLE_VALUE INTO @created FROM information_schema.GLOBAL_STATUS
      WHERE VARIABLE_NAME = 'COM_CREATE_TABLE';
    SELECT COUNT(*) INTO @waiting FROM information_schema.PROCESSLIST
      WHERE STATE = 'Waiting for backup lock';
  UNTIL @waiting OR @created <> {} OR polls = 5 END REPEAT;
END)sql";

/// The order is random, so that tables which cannot be converted do not hide the others.
constexpr const char* kListOtherEngines =
    "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES"
    " WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', "
    "'skep')"
    " AND TABLE_TYPE = 'BASE TABLE' AND ENGINE IN ('MyISAM', 'Aria', 'MEMORY')"
    " ORDER BY RAND() LIMIT 50";

/// A table with rows is left alone: they are not replicated, so the members would differ. DDL that
/// timed out here would still run on the others.
constexpr std::string_view kConvertIfEmpty =
    "IF NOT EXISTS (SELECT 1 FROM {}) THEN SET STATEMENT lock_wait_timeout = 86400 FOR"
    " ALTER TABLE {} ENGINE = InnoDB, ROW_FORMAT = DYNAMIC; END IF";

RunSql converter_session(std::vector<std::string> statements, Grants grants = {}) {
  statements.insert(statements.begin(),
                    "SET NAMES utf8mb4, sql_mode = '', wsrep_sync_wait = 0, max_statement_time = 0,"
                    " lock_wait_timeout = 1");
  return {std::string(database::kSocket), std::move(statements), kConverterTimeout,
          std::move(grants)};
}

}  // namespace

std::optional<Tick> WriteDelay::due() const {
  return active_ && !in_flight_ ? std::optional(due_) : std::nullopt;
}

RunSql WriteDelay::next() {
  in_flight_ = true;
  return converter_session(
      {"BACKUP STAGE START", "BACKUP STAGE FLUSH", kHoldBackupLock, "BACKUP STAGE END"});
}

void WriteDelay::on_result(const EffectResult& result, Tick now) {
  in_flight_ = false;
  due_ = result ? now : now + kConverterRetryDelay;
}

std::optional<Tick> TableConverter::due() const {
  return active_ && awaiting_ == Awaiting::Nothing ? std::optional(due_) : std::nullopt;
}

RunSql TableConverter::next(Tick now) {
  if (!tables_.empty()) {
    awaiting_ = Awaiting::Conversion;
    const protocol::TableName& table = tables_.front();
    return converter_session({fmt::format(kConvertIfEmpty, protocol::base_table_sql(table),
                                          protocol::qualified_name(table))},
                             {"SELECT, INSERT, CREATE, ALTER ON *.*"});
  }
  if (now < listing_due_) {
    awaiting_ = Awaiting::Activity;
    return converter_session(
        {fmt::format(kAwaitActivity, created_tables_), "SELECT @created, @waiting"});
  }
  awaiting_ = Awaiting::Tables;
  listing_due_ = now + (std::exchange(relist_, false) ? kRelistDelay : kIdleListingInterval);
  return converter_session({kListOtherEngines}, {kDescribeTables});
}

void TableConverter::on_result(const EffectResult& result, Tick now) {
  const Awaiting awaited = std::exchange(awaiting_, Awaiting::Nothing);
  const auto rows = as<Rows>(result);
  if (awaited == Awaiting::Conversion) {
    if (!rows) {
      log::warn("table_not_converted",
                {{"table", to_string(tables_.front())}, {"error", rows.error().message}});
    }
    return tables_.pop_front();
  }
  due_ = rows ? now : now + kConverterRetryDelay;
  if (!rows) return;
  for (const SqlRow& row : rows->rows) {
    if (row.size() != 2) continue;
    if (awaited == Awaiting::Tables) {
      tables_.push_back({row[0], row[1]});
      continue;
    }
    const std::uint64_t created = parse_integer<std::uint64_t>(row[0]).value_or(0);
    if (std::exchange(created_tables_, created) == created && row[1] == "0") continue;
    listing_due_ = now;
    relist_ = true;
  }
}

}  // namespace skep::agent::catalog
