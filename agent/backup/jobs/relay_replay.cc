#include "agent/backup/jobs/relay_replay.h"

#include <fmt/format.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <future>
#include <utility>

#include "agent/backup/archive/replay.h"
#include "agent/backup/binlog/event_reader.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/mariadb/replay_status.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/files.h"
#include "common/spawn.h"
#include "common/sql.h"

namespace skep::backup {
namespace {

constexpr Bytes kRelayLogSize = mib(64);
constexpr Bytes kRelayBufferSize = kib(256);

constexpr const char* kSelectLoginPlugins = R"(
SELECT PLUGIN_NAME, MIN(PLUGIN_LIBRARY) FROM information_schema.ALL_PLUGINS
WHERE PLUGIN_TYPE = 'AUTHENTICATION' GROUP BY PLUGIN_NAME HAVING SUM(PLUGIN_STATUS = 'ACTIVE') = 0)";

/// Has the server apply one relay log after the other.
struct RelayApplier {
  ScratchServer& server;
  std::string directory;  // Of the relay log.
  std::uint32_t domain;   // Of the cluster that was backed up.
  bool is_parallel;
  std::function<void()> on_progress;
  std::optional<protocol::Gtid>& last_applied;

  std::string path() const { return directory + "/" + std::string(kRelayLogName); }

  /// Leaves the replication threads stopped, unless it fails.
  Result<void> apply(const RelayLog& relay) const {
    // Without the name of a source's log, parallel replication crashes the server (11.8.10).
    RETURN_IF_ERROR(query(fmt::format(
        "CHANGE MASTER TO MASTER_LOG_FILE='none.000001', MASTER_LOG_POS=4, RELAY_LOG_FILE='{}',"
        " RELAY_LOG_POS=4",
        kRelayLogName)));
    const auto applied = run_threads(relay);
    const std::uint64_t offset = applied ? relay.size : committed_offset();
    if (const auto gtid = relay.gtid_before(offset, domain)) last_applied = gtid;
    if (applied) return {};
    return explain_replay_failure(applied.error(), relay.gtid_from(offset), last_applied);
  }

  Result<void> run_threads(const RelayLog& relay) const {
    using enum ReplayStallDetector::Verdict;
    const SystemClock clock;
    ReplayStallDetector detector(is_parallel, clock.now().tick);
    for (std::string start = "START SLAVE SQL_THREAD;";; start.clear()) {
      ASSIGN_OR_RETURN(const auto rows, query(start + std::string(replay_status_query())));
      const ReplayStatus status = parse_replay_status(rows);
      if (!status.is_running) return replay_rejected(status);
      const auto verdict = detector.judge(status, clock.now().tick);
      if (verdict == Working) on_progress();
      if (status.has_applied(relay)) break;
      if (verdict == Stalled) return replay_stalled(status);
    }
    RETURN_IF_ERROR(query("STOP SLAVE"));
    return {};
  }

  /// None of these statements takes long, so a server that does not answer has stalled.
  Result<std::vector<SqlRow>> query(const std::string& sql) const {
    auto rows = std::async(std::launch::async, [&] { return server.query(sql); });
    if (rows.wait_for(kReplayStallLimit) == std::future_status::ready) return rows.get();
    server.kill();
    return replay_stalled({.states = {"the server does not answer"}});
  }

  std::uint64_t committed_offset() const {
    return parse_relay_log_info(
        read_file(directory + "/relay.info", kib(4)).value_or("").value_or(""));
  }
};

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
      relay.transactions.push_back({binlog::decode_gtid(*event), relay.size});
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
                          const RelayApplier& applier) {
  binlog::EventReader reader([pipe](std::uint64_t, std::span<char> into) -> Result<std::size_t> {
    const auto size = TEMP_FAILURE_RETRY(::read(pipe, into.data(), into.size()));
    if (size < 0) return errno_error("read the binlog");
    return static_cast<std::size_t>(size);
  });
  ASSIGN_OR_RETURN(const auto started, reader.read_format());
  std::string format = reader.format();
  const std::string path = applier.path();
  const std::string next_path = path + ".next";
  std::future<Result<void>> applying;
  const auto await_previous = [&] { return applying.valid() ? applying.get() : Result<void>{}; };
  for (bool more = started; more;) {
    ASSIGN_OR_RETURN(auto relay, write_relay_log(reader, format, next_path));
    RETURN_IF_ERROR(await_previous());
    more = !relay.is_last;
    if (!more && !is_complete()) break;
    if (::rename(next_path.c_str(), path.c_str()) != 0) return errno_error(path);
    applying = std::async(std::launch::async, &RelayApplier::apply, &applier, std::move(relay));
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

std::vector<std::string> replay_server_options() {
  // A server skips the events that have its own ID.
  return {"--server-id=4294967295",
          // Workers commit in the order of the binlog, and repeat a transaction that conflicts.
          "--slave-parallel-mode=optimistic", "--slave-parallel-max-queued=4M",
          "--relay-log=/tmp/relay", "--relay-log-purge=OFF",
          "--relay-log-info-file=/tmp/relay.info", "--master-info-file=/tmp/master.info",
          "--replicate-ignore-table=mysql.gtid_slave_pos"};
}

Result<std::uint64_t> replay_plan(const JobContext& job, const RestorePlan& plan,
                                  const ReplayTarget& target) {
  ScratchServer& server = target.server;
  const bool is_parallel = target.threads > 1;
  // Without GTIDs, the workers keep one commit order across all domains, such as that of a live
  // import. The flush leaves the first relay log listed but closed, so that it can be replaced.
  RETURN_IF_ERROR(server.query(
      fmt::format("SET GLOBAL gtid_slave_pos='', GLOBAL slave_parallel_threads={};"
                  "CHANGE MASTER TO MASTER_HOST='none', MASTER_USE_GTID=no; FLUSH RELAY LOGS",
                  is_parallel ? target.threads : 0)));
  ASSIGN_OR_RETURN(const auto plugins, install_login_plugins(server));
  std::atomic<Bytes> downloaded;
  const auto report = [&, total = plan.binlog_size()] {
    job.progress("replaying", downloaded, total);
  };
  ASSIGN_OR_RETURN(auto pipe, make_bulk_pipe());
  const std::shared_future written =
      std::async(std::launch::async, [&] {
        const Descriptor output = std::move(pipe.write);
        return write_replay(job.repository, plan, output.get(), [&](Bytes done, Bytes) {
          downloaded = done;
          report();
        });
      }).share();
  const RelayApplier applier{.server = server,
                             .directory = target.scratch.temporary(),
                             .domain = domain_of(plan.backup.gtid),
                             .is_parallel = is_parallel,
                             .on_progress = report,
                             .last_applied = target.last_applied};
  const auto applied = apply_binlog(
      pipe.read.get(), [&] { return written.get().value_or(0) > 0; }, applier);
  pipe.read.close();
  written.wait();
  RETURN_IF_ERROR(applied);
  RETURN_IF_ERROR(uninstall_unused_plugins(server, plugins));
  return written.get();
}

}  // namespace skep::backup
