#include "agent/health/outcome_probes.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/clients/probe_container.h"
#include "agent/health/sessions_probe.h"
#include "agent/workload/redact.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr Duration kCommitProbeInterval{1'000};
constexpr Duration kCommitProbeTimeout{20'000};
constexpr Duration kMinCommitPause{1'000};

constexpr Duration kErrorProbeInterval{4'000};
constexpr Duration kErrorProbeTimeout{3'000};
/// Fewer failures can be the ordinary noise of a busy application, such as a few lock timeouts.
constexpr std::uint64_t kMinFailedPercent = 1;

/// The errors that a correct statement gets if the server is in trouble. Source: MariaDB's
/// "Error Code Reference".
constexpr const char* kServerErrors =
    "1,2,3,4,5,6,23,"                                // It cannot open, read or write a file.
    "1004,1015,1016,1017,1021,1023,1024,1026,1114,"  // The same, or a disk or table is full.
    "126,144,145,1030,1033,1034,1194,1195,1296,"     // A storage engine fails.
    "1712,1812,1877,1932,"                           // A table is corrupt or has lost its file.
    "1036,1290,1836,"                                // It is read-only.
    "1037,1038,1041,1135,1197,1206,1461,1637,"       // It is out of memory or of another resource.
    "1047,1180,1181,1205,1534,1598,1815";            // It cannot get a lock, commit or log.

/// The errors with which a working application lives, and which depend on its data.
constexpr const char* kOrdinaryErrors =
    "1020,1213,"                           // A conflict, after which it tries again.
    "1022,1062,1586,1216,1217,1451,1452,"  // A key rejects the row.
    "1048,1264,1265,1292,1366,1406,4025,"  // A column or a constraint rejects a value.
    "1305,1317,1644";                      // A savepoint is gone; KILL QUERY; SIGNAL.

/// Returns the number of recent statements, how many of them have failed, and the latest failure.
/// Skep's own sessions have no default database. Any other without one counts while it is
/// connected over TCP. The timers count picoseconds.
///
/// An error that is in neither list counts if the statement is known to be valid: it has often
/// succeeded, or it has been prepared. A stored program may handle the errors of its own
/// statements.
constexpr std::string_view kServerErrorQuery = R"(
WITH recent AS (
  SELECT TIMER_END, MYSQL_ERRNO, IF(MYSQL_ERRNO IN ({errors}), MESSAGE_TEXT, '') AS message, SQL_TEXT,
    MYSQL_ERRNO IN ({errors}) OR MYSQL_ERRNO NOT IN (0, {ordinary})
      AND EVENT_NAME NOT LIKE 'statement/sp/%' AND (EVENT_NAME = 'statement/com/Execute'
        OR DIGEST IS NOT NULL AND DIGEST IN (
          SELECT DIGEST FROM performance_schema.events_statements_summary_by_digest
          WHERE DIGEST IS NOT NULL AND COUNT_STAR >= SUM_ERRORS + 10)) AS failed
  FROM performance_schema.events_statements_history_long
  WHERE (CURRENT_SCHEMA IS NOT NULL OR THREAD_ID IN (SELECT THREAD_ID FROM performance_schema.threads
      WHERE PROCESSLIST_HOST <> 'localhost' AND PROCESSLIST_USER NOT RLIKE '{own_users}'))
    AND TIMER_END + {period_ms} * 1e9 >
    (SELECT MAX(TIMER_END) FROM performance_schema.events_statements_history_long))
SELECT COUNT(*) OVER (), SUM(failed) OVER (), MYSQL_ERRNO, message, SQL_TEXT
FROM recent ORDER BY failed DESC, TIMER_END DESC LIMIT 1)";

constexpr Duration kHolderProbeInterval{4'000};
constexpr Duration kHolderProbeTimeout{3'000};

/// Returns the client with the most connections, if the server or its account is near the limit.
constexpr const char* kConnectionHolderQuery = R"(
WITH clients AS (
  SELECT USER AS name, REGEXP_REPLACE(HOST, ':[0-9]+$', '') AS address, COMMAND = 'Sleep' AS idle,
    COUNT(*) OVER () AS of_server, COUNT(*) OVER (PARTITION BY USER) AS of_account
  FROM information_schema.PROCESSLIST)
SELECT name, address, COUNT(*), SUM(idle) FROM clients
WHERE address NOT IN ('', 'localhost')
  AND name NOT RLIKE '^(skep_monitor|skep_site_|unauthenticated user)'
  AND (of_server >= 0.9 * @@max_connections OR of_account >= 0.9 * NULLIF(@@max_user_connections, 0)
    OR of_account >= 0.9 * (SELECT MIN(NULLIF(max_user_connections, 0)) FROM mysql.user
      WHERE User = name))
GROUP BY name, address ORDER BY COUNT(*) DESC LIMIT 1)";

/// Nothing listens on this port of a probe container, so an attempt is one packet each way.
constexpr std::uint16_t kClosedProbePort = network::kProbePort + 1;
/// Shorter than the second after which TCP would send the packet again.
constexpr Duration kLinkProbeTimeout{800};
constexpr Duration kLinkProbeInterval{1'000};
/// After a loss, probes follow each other faster, to tell a lossy link from a single lost packet.
constexpr Duration kFastLinkProbeInterval{200};
constexpr Duration kFastLinkProbeTime{20'000};

std::vector<const protocol::Peer*> linked_peers(const protocol::NodeSpec& spec) {
  std::vector<const protocol::Peer*> peers;
  for (const protocol::Peer& peer : spec.peers) {
    if (peer.node != spec.node && !peer.excluded) peers.push_back(&peer);
  }
  return peers;
}

}  // namespace

bool CommitProbe::enabled(const HealthState& state) const {
  return state.running() && state.run.synced && !state.arbitrator();
}

Effect CommitProbe::request(const HealthState& state) const {
  return RunSql{.socket = state.socket,
                .statements = {"SET SESSION wsrep_sync_wait = 1", "SELECT 'causal read'"},
                .timeout = kCommitProbeTimeout};
}

void CommitProbe::on_start(HealthState& state, Tick now) const {
  state.run.causal_read_since = state.run.causal_read_since.value_or(now);
}

Duration CommitProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  // A stall can outlast the probe's timeout.
  if (result || !state.run.blocked_since) state.run.causal_read_since.reset();

  // An agent that was not running itself cannot tell how long the server took.
  const Tick started = std::max(state.started_at(ProbeId::Commit), state.awake_since);
  OutcomeHistory& history = state.outcomes;
  if (now - started >= kMinCommitPause) history.commit_pauses.add(started, now);
  if (!result) return kCommitProbeInterval;
  history.commit_latency.add(now - started);
  if (!state.run.workload.is_paused()) history.commit_pauses.end();
  return kCommitProbeInterval;
}

bool ServerErrorProbe::enabled(const HealthState& state) const {
  return state.member.answered && state.member.ready;
}

Effect ServerErrorProbe::request(const HealthState& state) const {
  const std::string query = fmt::format(
      fmt::runtime(kServerErrorQuery), fmt::arg("errors", kServerErrors),
      fmt::arg("ordinary", kOrdinaryErrors), fmt::arg("own_users", database::kOwnUsersPattern),
      fmt::arg("period_ms", kErrorProbeInterval.count()));
  return RunSql{.socket = state.socket,
                .statements = {kProcessListSession, query},
                .timeout = kErrorProbeTimeout};
}

Duration ServerErrorProbe::on_result(const EffectResult& result, HealthState& state,
                                     Tick now) const {
  const auto rows = as<Rows>(result);
  if (!rows) return kErrorProbeInterval;
  const bool has_row = rows->rows.size() == 1 && rows->rows[0].size() == 5;
  const auto number = [&](std::size_t column) -> std::uint64_t {
    return has_row ? parse_integer<std::uint32_t>(rows->rows[0][column]).value_or(0) : 0;
  };
  const std::uint64_t statements = number(0);
  const std::uint64_t failed = number(1);

  OutcomeHistory& history = state.outcomes;
  if (failed == 0 || 100 * failed < kMinFailedPercent * statements) {
    history.server_errors.end();
    return kErrorProbeInterval;
  }
  history.server_errors.add(now - kErrorProbeInterval, now);
  history.last_error = {
      static_cast<std::uint32_t>(number(2)),
      truncated(rows->rows[0][3], protocol::kMaxStatementBytes),
      truncated(workload::redact_statement(rows->rows[0][4]), protocol::kMaxStatementBytes)};
  return kErrorProbeInterval;
}

bool ConnectionHolderProbe::enabled(const HealthState& state) const {
  return state.member.answered && state.member.ready &&
         state.run.workload.recent_work().refused_logins > 0;
}

Effect ConnectionHolderProbe::request(const HealthState& state) const {
  return RunSql{.socket = state.socket,
                .statements = {kProcessListSession, kConnectionHolderQuery},
                .timeout = kHolderProbeTimeout};
}

Duration ConnectionHolderProbe::on_result(const EffectResult& result, HealthState& state,
                                          Tick /*now*/) const {
  state.run.connection_holder.reset();
  const auto rows = as<Rows>(result);
  if (!rows || rows->rows.size() != 1 || rows->rows[0].size() != 4) return kHolderProbeInterval;
  const std::vector<std::string>& row = rows->rows[0];
  state.run.connection_holder = {.user = truncated(row[0], protocol::kMaxStatementBytes),
                                 .address = truncated(row[1], protocol::kMaxStatementBytes),
                                 .connections = parse_integer<std::uint32_t>(row[2]).value_or(0),
                                 .idle = parse_integer<std::uint32_t>(row[3]).value_or(0)};
  return kHolderProbeInterval;
}

bool LinkProbe::enabled(const HealthState& state) const {
  // It goes on while the member is ejected, which lasts until the link is steady.
  const protocol::NodeSpec& spec = state.context.spec;
  const bool has_joined = state.highest_seqno >= 0 || spec.galera.stopped || state.arbitrator();
  return has_joined && !spec.down && state.stage >= protocol::Stage::Networked &&
         !linked_peers(spec).empty();
}

void LinkProbe::on_start(HealthState& state, Tick /*now*/) const {
  const auto peers = linked_peers(state.context.spec);
  const std::size_t number = state.outcomes.link_probes++;
  state.outcomes.probed_peer = *peers[number % peers.size()];
  state.outcomes.probe_is_large = number / peers.size() % 2 == 1;
}

Effect LinkProbe::request(const HealthState& state) const {
  return Dial{.address = network::probe_address(state.outcomes.probed_peer.overlay_address),
              .port = kClosedProbePort,
              .timeout = kLinkProbeTimeout,
              .from_container = network::probe_container_name(state.context.spec.node),
              .pings = state.outcomes.probe_is_large};
}

Duration LinkProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  auto& losses = state.outcomes.packet_loss;
  std::erase_if(losses, [&](const auto& entry) {
    return !entry.second.has_recent(protocol::kEpisodeMemory, now);
  });
  // An error means that this node's probe container is not running, so nothing was sent.
  const auto dial = as<DialResult>(result);
  if (!dial) return kLinkProbeInterval;

  const NodeId& peer = state.outcomes.probed_peer.node;
  if (dial->outcome == DialOutcome::NoResponse) {
    losses[peer].add(state.started_at(ProbeId::Link), now);
  } else if (losses.contains(peer)) {
    losses[peer].end();
  }
  const bool is_suspect = std::ranges::any_of(
      losses, [&](const auto& entry) { return entry.second.has_recent(kFastLinkProbeTime, now); });
  return is_suspect ? kFastLinkProbeInterval : kLinkProbeInterval;
}

protocol::Outcomes report_outcomes(const HealthState& state, Tick now) {
  const OutcomeHistory& history = state.outcomes;
  protocol::Outcomes outcomes{.commit_pauses = history.commit_pauses.report(now),
                              .commit_latency = history.commit_latency.summary(),
                              .disk_waits = history.disk_waits.report(now),
                              .lock_waits = history.lock_waits.report(now),
                              .server_errors = history.server_errors.report(now)};
  if (!outcomes.lock_waits.empty()) outcomes.last_lock_holder = history.last_lock_holder;
  if (!outcomes.server_errors.empty()) outcomes.last_error = history.last_error;
  if (ConnectionHolderProbe().enabled(state))
    outcomes.connection_holder = state.run.connection_holder;
  for (const auto& [peer, losses] : history.packet_loss)
    outcomes.peers.push_back({.node = peer, .packet_loss = losses.report(now)});
  return outcomes;
}

}  // namespace skep::agent
