// Which role should this node's member have, and may this node propose another writer now?
//
// Each agent changes only its own member. The invariant is that the writer port leads only to the
// recorded writer, and only once that has the writer's role, which it takes after its predecessor
// has lost its clients (succession.h).

#include "agent/routing/role_keeper.h"

#include <algorithm>
#include <utility>

#include "agent/clients/haproxy.h"
#include "agent/effects/results.h"
#include "agent/routing/succession.h"
#include "agent/routing/time_true.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

/// Long enough for a probe to show the new role.
constexpr Duration kRoleRepeatDelay{100};
constexpr Duration kRoleRetryDelay{1'000};

/// Returns whether the agent of the recorded writer has shown that it knows the record.
bool has_writer_reported(const Snapshot& snapshot) {
  const HandoverRecord* handover = snapshot.find_handover(snapshot.record.writer);
  return handover != nullptr && handover->version == snapshot.record.version;
}

}  // namespace

void RoleKeeper::advance(const protocol::NodeSpec& spec, Snapshot& snapshot,
                         const LocalMember& local, bool proxy_holds, Tick now,
                         std::vector<Request>& requests) {
  if (std::exchange(version_, snapshot.record.version) != version_) {
    planned_since_.reset();
    writer_idle_since_.reset();
  }
  if (snapshot.record.writer == spec.node) {
    last_as_writer_ = version_;
  } else if (version_ > 0) {
    last_as_writer_ = std::min(last_as_writer_, version_ - 1);
  }
  time_true(is_move_planned(spec, snapshot), planned_since_, now);

  const Member* own = snapshot.find(spec.node);
  const bool is_in_view = own != nullptr && own->usability != Usability::Down;
  // A joiner is in the view, but has not opened its socket yet.
  const bool has_open_socket = is_in_view && (own->role || local.synced);
  const bool is_up = has_open_socket && snapshot.record.version > 0;
  SessionCloser::Goal goal = SessionCloser::Goal::None;
  if (spec.endpoint.single_writer && is_up && own->role == MemberRole::Writer) {
    if (planned_since_) goal = SessionCloser::Goal::EndLongTransactions;
    if (snapshot.record.writer != spec.node) goal = SessionCloser::Goal::EndAllSessions;
  }
  if (auto sql = closer_.next(goal, floor_, now))
    requests.push_back({{RequestKind::Sessions}, *std::move(sql)});
  snapshot.proposal = choose_proposal_rule(spec, snapshot, proxy_holds, now);

  if (!is_up || in_flight_ || now < not_before_) return;
  if (auto sql = next_role(spec, snapshot, *own)) {
    in_flight_ = true;
    if (own->role) log::info("changing_role", {{"writer", snapshot.record.writer.value}});
    // If its client port cannot be probed, the member's role is assigned again and again.
    repeat_delay_ = own->role ? kRoleRepeatDelay : kRoleRetryDelay;
    requests.push_back({{RequestKind::Role}, *std::move(sql)});
  }
}

ProposalRule RoleKeeper::choose_proposal_rule(const protocol::NodeSpec& spec,
                                              const Snapshot& snapshot, bool proxy_holds,
                                              Tick now) {
  // Only its own agent can give a member the role. One that has reported is merely catching up.
  const bool is_writer_idle = spec.endpoint.single_writer && proxy_holds &&
                              is_writer_port_vacated(spec, snapshot) &&
                              !has_writer_reported(snapshot);
  if (time_true(is_writer_idle, writer_idle_since_, now) >= kRecordDeliveryTime)
    return ProposalRule::OwnMember;
  if (!planned_since_) return ProposalRule::Usual;

  // Only the writer's agent sees the transactions. The others step in if it is down.
  const Duration waited = now - *planned_since_;
  const bool may_move = snapshot.record.writer == spec.node
                            ? closer_.is_done() || waited >= spec.endpoint.drain_timeout
                            : waited >= spec.endpoint.drain_timeout + kRecordDeliveryTime;
  return may_move ? ProposalRule::Usual : ProposalRule::NotYet;
}

std::optional<RunSql> RoleKeeper::next_role(const protocol::NodeSpec& spec,
                                            const Snapshot& snapshot, const Member& own) const {
  if (!spec.endpoint.single_writer) {
    const bool has_role = own.role.value_or(MemberRole::None) != MemberRole::None;
    return has_role ? std::optional(clear_role(spec)) : std::nullopt;
  }

  if (snapshot.record.writer == spec.node) {
    const bool accepts_all_proxies = own.proxies == haproxy::source_addresses(spec);
    const bool is_sync_wait_right = own.sync_wait == kWriterSyncWait || !sets_sync_wait(spec);
    const bool is_complete =
        own.role == MemberRole::Writer && accepts_all_proxies && is_sync_wait_right;
    if (is_complete || !is_writer_port_vacated(spec, snapshot)) return std::nullopt;
    return take_writer_role(spec, snapshot.record.version);
  }
  // A connection that a proxy sent too late would stay read-only in its client's pool. So the role
  // stays until all proxies have left, or those that have not are evidently without an agent.
  const bool lacks_writer_role = own.role == MemberRole::None || own.role == MemberRole::Reader;
  const bool have_clients_left = closer_.is_done() && have_all_proxies_followed(spec, snapshot);
  const bool is_record_delivered = snapshot.record_age >= kRecordDeliveryTime;
  const bool may_step_down = lacks_writer_role || have_clients_left || is_record_delivered;
  const std::string proxies = proxies_of_reader(spec, snapshot, last_as_writer_);
  const bool is_complete = own.role == MemberRole::Reader && own.proxies == proxies;
  if (is_complete || !may_step_down) return std::nullopt;
  // A server without a role has restarted, and counts its sessions from 1 again.
  return take_reader_role(spec, own.role == MemberRole::None ? 0 : floor_, proxies);
}

void RoleKeeper::on_result(RequestKind kind, const EffectResult& result, Tick now) {
  if (kind == RequestKind::Sessions) return closer_.on_result(result, now);
  in_flight_ = false;
  const auto rows = as<Rows>(result);
  not_before_ = now + (rows ? repeat_delay_ : kRoleRetryDelay);
  if (!rows) return log::warn("role_change_failed", {{"error", rows.error().message}});
  if (rows->rows.size() != 1 || rows->rows[0].size() != 2) return;
  const MemberRole previous = parse_role(rows->rows[0][0]);
  if (previous == MemberRole::None) floor_ = 0;
  if (previous == MemberRole::Reader)
    floor_ = parse_integer<std::uint64_t>(rows->rows[0][1]).value_or(0);
}

std::optional<Duration> RoleKeeper::planned_for(Tick now) const {
  return planned_since_ ? std::optional(now - *planned_since_) : std::nullopt;
}

}  // namespace skep::agent::routing
