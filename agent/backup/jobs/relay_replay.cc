#include "agent/backup/jobs/relay_replay.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <future>
#include <utility>

#include "agent/backup/archive/replay.h"
#include "agent/backup/binlog/event_reader.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/reasons/backup.h"
#include "common/spawn.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Bytes kRelayLogSize = mib(64);
constexpr Bytes kRelayBufferSize = kib(256);
constexpr const char* kRelayLogName = "relay.000001";

/// Waits up to ten seconds for the replication threads to become idle, and then shows their status.
/// Waiting in the server is much cheaper than starting a client for each check.
constexpr const char* kAwaitReplay = R"(
DELIMITER //
BEGIN NOT ATOMIC waiting: FOR i IN 1..500 DO
  DO SLEEP(0.02);
  IF NOT EXISTS (SELECT 1 FROM information_schema.processlist
                 WHERE command IN ('Slave_SQL', 'Slave_worker')
                 AND IFNULL(state, '') NOT RLIKE 'has read all|Waiting for work') THEN LEAVE waiting; END IF;
END FOR; END //
SHOW SLAVE STATUS //
SELECT @@gtid_slave_pos)";

constexpr const char* kSelectLoginPlugins = R"(
SELECT PLUGIN_NAME, MIN(PLUGIN_LIBRARY) FROM information_schema.ALL_PLUGINS
WHERE PLUGIN_TYPE = 'AUTHENTICATION' GROUP BY PLUGIN_NAME HAVING SUM(PLUGIN_STATUS = 'ACTIVE') = 0)";

// Columns of SHOW SLAVE STATUS.
constexpr std::size_t kRelayLogFile = 7;
constexpr std::size_t kRelayLogPos = 8;
constexpr std::size_t kSlaveSqlRunning = 11;
constexpr std::size_t kLastError = 19;

Error replay_failed(ScratchServer& server, const std::string& cause) {
  Error error{Code::Corrupt,
              "an archived transaction cannot be applied to the backup",
              Reason::ReplayFailed,
              {.cause = "The live data was not changed.",
               .evidence = {truncated(first_line(cause), 400)},
               .fix = {"Take a new backup with `skep backup create`.",
                       "To restore, name a later backup, or stop earlier with --to-gtid."}}};
  // The rest of the message quotes the statement, which can contain a password.
  std::string& line = error.explanation.evidence.front();
  line.resize(std::min(line.size(), line.find(" Query: ")));
  ASSIGN_OR_RETURN(const auto applied, server.query("SELECT @@gtid_slave_pos"));
  for (const SqlRow& row : applied) {
    error.explanation.evidence.push_back("last GTID applied: " + join(row, ""));
  }
  return error;
}

struct RelayLog {
  std::uint64_t size = 0;
  std::string last_gtid{};
  bool is_last = false;  // The input has ended, possibly within a transaction.
};

/// Applies the relay log, and leaves the replication threads stopped.
Result<void> apply_relay_log(ScratchServer& server, const RelayLog& relay) {
  // Without the name of a source's log, parallel replication crashes the server (MariaDB 11.8.10).
  std::string start =
      "CHANGE MASTER TO MASTER_LOG_FILE='none.000001', MASTER_LOG_POS=4, RELAY_LOG_FILE='" +
      std::string(kRelayLogName) + "', RELAY_LOG_POS=4; START SLAVE SQL_THREAD;";
  while (true) {
    ASSIGN_OR_RETURN(const auto rows, server.query(std::exchange(start, "") + kAwaitReplay));
    const SqlRow status = rows.empty() ? SqlRow{} : rows.front();
    if (status.size() <= kLastError) return replay_failed(server, "no replication status");
    if (status[kSlaveSqlRunning] != "Yes") return replay_failed(server, status[kLastError]);
    const bool is_read = status[kRelayLogFile] != kRelayLogName ||
                         status[kRelayLogPos] == std::to_string(relay.size);
    // STOP SLAVE would drop the transactions that still wait for a worker.
    const bool is_applied =
        relay.last_gtid.empty() || contains(split(join(rows.back(), ""), ','), relay.last_gtid);
    if (is_read && is_applied) {
      RETURN_IF_ERROR(server.query("STOP SLAVE"));
      return {};
    }
  }
}

/// Writes transactions until the file reaches kRelayLogSize. `format` is the format description
/// event that is in force.
Result<RelayLog> write_relay_log(binlog::EventReader& reader, std::string& format,
                                 const std::string& path) {
  ASSIGN_OR_RETURN(const auto file, create_database_file(path, ""));
  std::string buffer = std::string(binlog::kMagic) + format;
  RelayLog relay{.size = buffer.size()};
  while (!relay.is_last) {
    ASSIGN_OR_RETURN(const auto next, reader.peek());
    const std::optional<binlog::Event>& event = next;
    relay.is_last = !event;
    if (!event) break;
    if (event->type == binlog::EventType::Gtid && relay.size >= kRelayLogSize.count) break;
    if (event->type == binlog::EventType::Gtid)
      relay.last_gtid = to_string(binlog::decode_gtid(*event));
    const bool is_format = event->type == binlog::EventType::FormatDescription;
    if (is_format) format.clear();
    relay.size += event->size;
    ASSIGN_OR_RETURN(const auto whole,
                     reader.consume(*event, [&](std::string_view bytes) -> Result<void> {
                       if (is_format) format += bytes;
                       if (buffer.append(bytes).size() < kRelayBufferSize.count) return {};
                       return write_fully(file.get(), std::exchange(buffer, ""));
                     }));
    relay.is_last = !whole;
  }
  RETURN_IF_ERROR(write_fully(file.get(), buffer));
  return relay;
}

/// Applies the binlog from `pipe` in parts, each while the next is downloaded. The last part is
/// applied only if `is_complete`.
Result<void> apply_binlog(int pipe, const std::function<bool()>& is_complete,
                          const std::string& path, ScratchServer& server) {
  binlog::EventReader reader([pipe](std::uint64_t, std::span<char> into) -> Result<std::size_t> {
    const auto size = TEMP_FAILURE_RETRY(::read(pipe, into.data(), into.size()));
    if (size < 0) return errno_error("read the binlog");
    return static_cast<std::size_t>(size);
  });
  ASSIGN_OR_RETURN(const auto started, reader.read_format());
  std::string format = reader.format();
  const std::string next_path = path + ".next";
  std::future<Result<void>> applying;
  const auto await_previous = [&] { return applying.valid() ? applying.get() : Result<void>{}; };
  for (bool more = started; more;) {
    ASSIGN_OR_RETURN(const auto relay, write_relay_log(reader, format, next_path));
    RETURN_IF_ERROR(await_previous());
    more = !relay.is_last;
    if (!more && !is_complete()) break;
    if (::rename(next_path.c_str(), path.c_str()) != 0) return errno_error(path);
    applying = std::async(std::launch::async, apply_relay_log, std::ref(server), relay);
  }
  return await_previous();
}

/// INSTALL PLUGIN is not in the binary log, but a CREATE USER that needs the plugin is. Returns the
/// names of those that were installed. One that cannot start did not run on the members either.
Result<std::vector<std::string>> install_login_plugins(ScratchServer& server) {
  ASSIGN_OR_RETURN(const auto available, server.query(kSelectLoginPlugins));
  std::vector<std::string> installed;
  for (const SqlRow& row : available) {
    if (row.size() == 2 && server.query("INSTALL PLUGIN " + quote_identifier(row[0]) + " SONAME " +
                                        quote_string(row[1])))
      installed.push_back(row[0]);
  }
  return installed;
}

Result<void> uninstall_unused_plugins(ScratchServer& server,
                                      const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(
        const auto users,
        server.query("SELECT 1 FROM mysql.global_priv WHERE JSON_SEARCH(Priv, 'one', " +
                     quote_string(name) + ", NULL, '$**.plugin') IS NOT NULL LIMIT 1"));
    if (!users.empty()) continue;
    RETURN_IF_ERROR(server.query("UNINSTALL PLUGIN " + quote_identifier(name)));
  }
  return {};
}

}  // namespace

std::vector<std::string> replay_server_options(unsigned threads) {
  // A server skips the events that have its own ID.
  return {"--server-id=4294967295",
          // They commit in the order of the binlog, and repeat a transaction that conflicts.
          "--slave-parallel-threads=" + std::to_string(threads > 1 ? threads : 0),
          "--slave-parallel-mode=optimistic", "--slave-parallel-max-queued=4M",
          "--relay-log=/tmp/relay", "--relay-log-purge=OFF",
          "--relay-log-info-file=/tmp/relay.info", "--master-info-file=/tmp/master.info",
          "--replicate-ignore-table=mysql.gtid_slave_pos"};
}

Result<std::uint64_t> replay_plan(const JobContext& job, const RestorePlan& plan,
                                  const ScratchDirectory& scratch, ScratchServer& server) {
  // This leaves the first relay log listed but closed, so that it can be replaced.
  RETURN_IF_ERROR(server.query(
      "SET GLOBAL gtid_slave_pos=''; CHANGE MASTER TO MASTER_HOST='none', MASTER_USE_GTID=no;"
      "FLUSH RELAY LOGS"));
  ASSIGN_OR_RETURN(const auto plugins, install_login_plugins(server));
  ASSIGN_OR_RETURN(auto pipe, make_bulk_pipe());
  const std::shared_future written =
      std::async(std::launch::async, [&] {
        const Descriptor output = std::move(pipe.write);
        return write_replay(job.repository, plan, output.get(), [&](Bytes done, Bytes total) {
          job.progress("replaying", done, total);
        });
      }).share();
  const auto applied = apply_binlog(
      pipe.read.get(), [&] { return written.get().value_or(0) > 0; },
      scratch.temporary() + "/" + kRelayLogName, server);
  pipe.read.close();
  written.wait();
  RETURN_IF_ERROR(applied);
  RETURN_IF_ERROR(uninstall_unused_plugins(server, plugins));
  return written.get();
}

}  // namespace skep::backup
