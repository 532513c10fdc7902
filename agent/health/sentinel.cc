#include "agent/health/sentinel.h"

#include <cstddef>
#include <cstdint>

#include "agent/effects/results.h"
#include "common/reason.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::agent::sentinel {
namespace {

constexpr Duration kSentinelTimeout{20'000};
/// The range of IDs to keep. IDs step by the cluster size, so three members keep 1,000 rows.
constexpr std::uint64_t kRetainedBeats = 3'000;
constexpr std::size_t kMaxDigestLength = 32;

}  // namespace

RunSql checksum_query(const std::string& socket, const std::string& node, bool writes,
                      bool creates_table) {
  RunSql sql{.socket = socket, .statements = {}, .timeout = kSentinelTimeout};
  const auto add = [&sql](std::string statement) {
    sql.statements.push_back(std::move(statement));
  };
  if (writes && creates_table) {
    add("CREATE DATABASE IF NOT EXISTS skep");
    add("CREATE TABLE IF NOT EXISTS skep.sentinel (beat BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY,"
        " writer VARCHAR(64) NOT NULL, at_ms BIGINT NOT NULL) ENGINE=InnoDB");
  }
  if (writes) {
    add("INSERT INTO skep.sentinel (writer, at_ms) VALUES ('" + node +
        "', ROUND(UNIX_TIMESTAMP(NOW(3)) * 1000))");
    // Prune by ID, so that the same rows remain on every member.
    add("DELETE FROM skep.sentinel WHERE beat + " + std::to_string(kRetainedBeats) +
        " < (SELECT newest FROM (SELECT MAX(beat) AS newest FROM skep.sentinel) AS rows_now)");
  }
  add("SET SESSION wsrep_sync_wait = 1");
  add("SELECT COALESCE(MAX(beat), 0), COUNT(*),"
      " HEX(COALESCE(BIT_XOR(CRC32(CONCAT_WS(':', beat, writer, at_ms))), 0)),"
      " (SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS"
      " WHERE VARIABLE_NAME = 'WSREP_LAST_COMMITTED') FROM skep.sentinel"
      // Gives the same checksum before and after the writer's DELETE.
      " WHERE beat + " +
      std::to_string(kRetainedBeats) + " >= (SELECT MAX(beat) FROM skep.sentinel)");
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
