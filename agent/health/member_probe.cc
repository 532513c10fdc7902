#include "agent/health/member_probe.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include "agent/clients/garbd.h"
#include "agent/health/limits.h"
#include "agent/health/stall_probes.h"
#include "agent/workload/counters.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

/// Cheap next to a state transfer, and it lets the next joiner start that much sooner.
constexpr Duration kJoinProbeInterval{200};
/// The interval once a join has taken longer than kLongJoin.
constexpr Duration kLongJoinProbeInterval{1'000};
constexpr Duration kLongJoin{120'000};
/// How long a view change takes; a graceful leave needs one second (galera.md 0.10).
constexpr Duration kViewChangeDuration{1'500};
/// Detects a hung member before the coordinator considers the node silent (4 s).
constexpr Duration kSqlProbeTimeout{3'000};
/// Two counters can be added without overflow.
constexpr std::int64_t kMaxCounter = std::numeric_limits<std::int64_t>::max() / 2;

constexpr std::string_view kMemberVariables =
    "'wsrep_local_state_comment', 'wsrep_cluster_status', 'wsrep_cluster_state_uuid',"
    " 'wsrep_cluster_size', 'wsrep_cluster_weight', 'wsrep_cluster_conf_id', 'wsrep_ready',"
    " 'wsrep_last_committed', 'wsrep_incoming_addresses', 'wsrep_local_index',"
    " 'wsrep_local_cert_failures', 'wsrep_local_bf_aborts', 'wsrep_replicated', 'wsrep_received',"
    " 'wsrep_local_recv_queue', 'wsrep_local_send_queue', 'wsrep_evs_repl_latency'";

/// These move while the seqno stays the same, because one write set takes long to apply.
constexpr std::array<std::string_view, 6> kApplyCounters{
    "handler_write",     "handler_update",       "handler_delete",
    "innodb_pages_read", "innodb_pages_created", "innodb_onlineddl_pct_progress"};

/// Parses a decimal and multiplies it by `factor`. Returns 0 if it is invalid or out of range.
std::uint32_t parse_scaled(std::string_view text, double factor) {
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  const double scaled = value * factor;
  if (error != std::errc{} || !(scaled >= 0) || scaled > 4e9) return 0;
  return static_cast<std::uint32_t>(scaled);
}

void read_load(std::string_view name, const std::string& value, protocol::GaleraLoad& load) {
  const auto count = [&value] {
    return std::max<std::int64_t>(parse_integer<std::int64_t>(value).value_or(0), 0);
  };
  if (name == "wsrep_local_cert_failures" || name == "wsrep_local_bf_aborts") {
    load.conflicts += std::min(count(), kMaxCounter);
  }
  if (name == "wsrep_replicated" || name == "wsrep_received") {
    load.write_sets += std::min(count(), kMaxCounter);
  }
  if (name == "wsrep_local_recv_queue")
    load.receive_queue = parse_integer<std::uint32_t>(value).value_or(0);
  // The current length. The average covers the server's entire uptime.
  if (name == "wsrep_local_send_queue") parse_integer_into(value, load.send_queue);
  // "min/avg/max/deviation/count", in seconds. One lost packet is enough to raise the maximum.
  if (name == "wsrep_evs_repl_latency")
    load.latency_us = parse_scaled(text_between(value, "/", "/"), 1e6);
}

/// Returns the rows, or null on failure. Avoids copying hundreds of rows for each sample.
const Rows* result_rows(const EffectResult& result) {
  return result ? std::get_if<Rows>(&*result) : nullptr;
}

/// Returns the value of a status variable, or an empty string. `name` is in lower case.
std::string_view status_value(const EffectResult& result, std::string_view name) {
  const Rows* rows = result_rows(result);
  if (rows == nullptr) return {};
  for (const auto& row : rows->rows) {
    if (row.size() >= 2 && row[0].size() == name.size() && to_lower(row[0]) == name) return row[1];
  }
  return {};
}

std::uint64_t read_apply_work(const EffectResult& result) {
  std::uint64_t sum = 0;
  for (const std::string_view name : kApplyCounters)
    sum += parse_integer<std::uint64_t>(status_value(result, name)).value_or(0);
  return sum;
}

/// A backup desyncs the member for a moment at its end. Clients keep using the member, so it still
/// counts as Synced. A pause that is long enough to change their routes is reported.
bool is_briefly_paused_by_backup(const HealthState& state, Tick now) {
  constexpr Duration kMaxBackupPause{10'000};
  const bool backing_up = state.backup && state.backup->job &&
                          state.backup->job->kind == protocol::BackupJobKind::Create;
  const bool desynced = state.member.state == "Donor/Desynced" || state.member.state == "Joined";
  const MemberRun& run = state.run;
  return backing_up && desynced && run.synced && run.synced_at &&
         now - *run.synced_at < kMaxBackupPause;
}

void record_status(const EffectResult& result, HealthState& state, Tick now) {
  state.set_running(true, now);
  protocol::GaleraSample& member = state.member;
  MemberRun& run = state.run;
  run.workload.add(workload::read_counters(*result_rows(result), member), now);
  run.paused = false;
  run.server_state = database::ServerState::Unknown;
  // During IST, wsrep_cluster_status describes the last view that was applied (galera.md 1.5).
  run.joiner_without_quorum =
      member.state.starts_with("Joining") && status_value(result, "wsrep_cluster_weight") == "0";
  if (run.joiner_without_quorum) member.cluster_status = "non-Primary";
  const bool primary = member.cluster_status == "Primary";
  if (member.state == "Synced") run.synced_at = now;
  if (is_briefly_paused_by_backup(state, now)) member.state = "Synced";
  // A donor was Synced before, even if the agent started too late to see that.
  const bool was_synced = member.state == "Synced" || member.state == "Donor/Desynced";
  // Measured a minute later, the data from an SST would look like a volume that fills quickly.
  if (was_synced && !run.synced) state.schedule(ProbeId::Disk, now);
  // A member that lost quorum has to join again, and may never finish.
  run.synced = was_synced || (run.synced && primary);
  const std::string& pinned = state.context.persistent_state.state_uuid;
  const bool has_pinned_uuid = !pinned.empty() && member.state_uuid == pinned;
  const bool good = member.state == "Synced" && primary && member.ready && has_pinned_uuid;
  state.good_samples = good ? state.good_samples + 1 : 0;
  if (has_pinned_uuid) state.highest_seqno = std::max(state.highest_seqno, member.last_committed);
}

Duration member_interval(const HealthState& state, Tick now) {
  if (state.view_changed_at && now - *state.view_changed_at < kViewChangeDuration)
    return kJoinProbeInterval;
  if (!state.running() || state.member.state == "Synced") return kHeartbeatInterval;
  return now - state.run.started_at < kLongJoin ? kJoinProbeInterval : kLongJoinProbeInterval;
}

}  // namespace

protocol::GaleraSample read_member(const EffectResult& result) {
  protocol::GaleraSample sample;
  const Rows* rows = result_rows(result);
  if (rows == nullptr) return sample;
  for (const auto& row : rows->rows) {
    if (row.size() < 2) continue;
    const std::string name = to_lower(row[0]);
    const std::string& value = row[1];
    if (name == "wsrep_local_state_comment") sample.state = value;
    if (name == "wsrep_cluster_status") sample.cluster_status = value;
    if (name == "wsrep_cluster_state_uuid") sample.state_uuid = value;
    if (name == "wsrep_cluster_size") sample.size = parse_integer<std::uint32_t>(value).value_or(0);
    if (name == "wsrep_last_committed")
      sample.last_committed = parse_integer<std::int64_t>(value).value_or(-1);
    if (name == "wsrep_ready") sample.ready = value == "ON";
    if (name == "wsrep_cluster_conf_id")
      sample.view = parse_integer<std::uint64_t>(value).value_or(0);
    read_load(name, value, sample.load);
  }
  sample.container_running = true;
  sample.answered = true;
  return sample;
}

bool MemberProbe::enabled(const HealthState& state) const {
  return !state.arbitrator() && (state.member_expected() || state.running());
}

Effect MemberProbe::request(const HealthState& state) const {
  std::string names = std::string(kMemberVariables) + ", " + workload::counter_names();
  for (const std::string_view name : kApplyCounters) names.append(", '").append(name).append("'");
  return RunSql{.socket = state.socket,
                .statements = {"SHOW GLOBAL STATUS WHERE Variable_name IN (" + names + ")"},
                .timeout = kSqlProbeTimeout};
}

Duration MemberProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  const std::int64_t previous_seqno = state.member.last_committed;
  state.member = read_member(result);
  state.member_at = now;
  const std::uint64_t work = read_apply_work(result);
  const bool seqno_moved = state.member.last_committed != previous_seqno;
  if (std::exchange(state.run.apply_work, work) != work || seqno_moved) state.run.applied_at = now;
  state.socket_closed = !result && result.error().code == Code::NotFound;
  state.run.sql_error.reset();
  if (!result && !state.socket_closed) state.run.sql_error = result.error().message;
  const auto members =
      garbd::parse_incoming_addresses(status_value(result, "wsrep_incoming_addresses"));
  state.member.arbitrators = members.arbitrators;
  state.first_in_view =
      status_value(result, "wsrep_local_index") == std::to_string(members.first_data_index);
  if (state.member.answered) {
    record_status(result, state, now);
  } else {
    state.good_samples = 0;
    state.check_container = true;
  }
  track_blocked_commits(state, seqno_moved, now);
  return member_interval(state, now);
}

}  // namespace skep::agent
