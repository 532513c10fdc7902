#include "agent/health/sentinel.h"

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>

#include "agent/clients/own_table.h"
#include "agent/effects/results.h"
#include "common/reasons/galera.h"
#include "common/sql.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::agent::sentinel {
namespace {

constexpr Duration kSentinelTimeout{20'000};
/// The range of IDs to keep. IDs step by the cluster size, so three members keep 1,000 rows.
constexpr std::uint64_t kRetainedBeats = 3'000;
constexpr std::size_t kMaxDigestLength = 32;

constexpr OwnTable kSentinelTable{
    "sentinel", "beat bigint(20) unsigned auto_increment, writer varchar(64), at_ms bigint(20)",
    "beat", "beat < 1 << 62"};

}  // namespace

RunSql checksum_query(const std::string& socket, const std::string& node, bool writes,
                      bool repairs) {
  RunSql sql{.socket = socket, .statements = {}, .timeout = kSentinelTimeout};
  const auto add = [&sql](std::string statement) {
    sql.statements.push_back(std::move(statement));
  };
  const std::string table = base_table(kSentinelTable.name);
  if (repairs) {
    add(kOwnTableSession);
    for (std::string& statement : repair_table(kSentinelTable)) add(std::move(statement));
  }
  add(kOwnTableSession);
  add(fmt::format("SET SESSION wsrep_sync_wait = 1, max_statement_time = {}",
                  kSentinelTimeout / 1s));
  // While commits are blocked, a causal read ends by itself. Nothing could end a write.
  add("SELECT 1");
  add(check_table(kSentinelTable));
  if (writes) {
    const std::string row =
        fmt::format("NULL, {}, ROUND(UNIX_TIMESTAMP(NOW(3)) * 1000)", quote_string(node));
    add("INSERT " + into_base_table(kSentinelTable.name, row));
    // Prune by ID, so that the same rows remain on every member.
    add(fmt::format("DELETE skep.sentinel FROM {} WHERE beat + {} < LAST_INSERT_ID()", table,
                    kRetainedBeats));
  }
  add(
      fmt::format("SELECT COALESCE(MAX(beat), 0), COUNT(*),"
                  " HEX(COALESCE(BIT_XOR(CRC32(CONCAT_WS(':', beat, writer, at_ms))), 0)),"
                  " (SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS"
                  " WHERE VARIABLE_NAME = 'WSREP_LAST_COMMITTED') FROM {0}"
                  // Gives the same checksum before and after the writer's DELETE.
                  " WHERE beat + {1} >= (SELECT MAX(beat) FROM {0})",
                  table, kRetainedBeats));
  return sql;
}

RunSql seqno_query(const std::string& socket) {
  // The same columns as checksum_query() returns for an empty table.
  return {.socket = socket,
          .statements = {"SET SESSION wsrep_sync_wait = 1",
                         "SELECT 0, 0, '0', VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS"
                         " WHERE VARIABLE_NAME = 'WSREP_LAST_COMMITTED'"},
          .timeout = kSentinelTimeout};
}

std::uint64_t commits_of_write(const protocol::Sentinel& after) {
  return after.heartbeat > kRetainedBeats ? 2 : 1;
}

bool is_table_missing(const EffectResult& result) {
  return !result && result.error().reason == Reason::SqlTableMissing;
}

std::optional<protocol::Sentinel> read(const EffectResult& result) {
  const auto rows = as<Rows>(result);
  if (!rows || rows->rows.size() != 1 || rows->rows.front().size() != 4) return std::nullopt;
  const auto& cells = rows->rows.front();
  protocol::Sentinel sample{.digest = cells[2].substr(0, kMaxDigestLength)};
  if (!parse_integer_into(cells[0], sample.heartbeat) || !parse_integer_into(cells[1], sample.rows))
    return std::nullopt;
  if (!parse_integer_into(cells[3], sample.committed)) return std::nullopt;
  return sample;
}

}  // namespace skep::agent::sentinel
