#include "agent/live_import/decide.h"

#include <algorithm>
#include <array>

namespace skep::agent::live_import {
namespace {

using protocol::ImportSpec;
using protocol::ImportState;

/// The errors with which a view change, a shutdown or a conflict rolls a transaction back.
/// Source: MariaDB manual, "MariaDB Error Code Reference".
constexpr std::array<unsigned, 7> kInterruptions{1047, 1053, 1180, 1205, 1213, 1317, 1927};

bool was_interrupted(const Replica& replica) {
  return std::ranges::count(kInterruptions, replica.apply_errno) > 0;
}

bool has_failed(const Replica& replica) {
  return !replica.applying && replica.apply_errno != 0 && !was_interrupted(replica);
}

/// Returns whether the row has yet to learn that a transaction has failed.
bool has_new_failure(const Observation& seen) {
  const bool operator_has_resumed = seen.row->started_id != seen.row->id;
  return has_failed(seen.replica) && !operator_has_resumed && seen.row->error.empty();
}

/// Like resume_position(), for a row with a file position.
std::optional<FilePosition> resume_file_position(const Observation& seen) {
  if (seen.row->exact) return seen.row->file_position;
  // The other members may have committed a transaction that was interrupted here.
  if (seen.row->holder != Holder::Self || was_interrupted(seen.replica)) return std::nullopt;
  return seen.replica.applied;
}

bool knows_position(const Observation& seen) {
  return seen.row->file_position ? resume_file_position(seen).has_value()
                                 : resume_position(seen).has_value();
}

/// Only the relay log shows which statement is next. Restarting the applier discards that log
/// unless the replica is receiving, and always discards its UNTIL.
bool can_skip_failure(const Standing& standing, const Replica& replica) {
  const bool has_end = standing.site && !standing.site->until.empty();
  return replica.is_failure_harmless && replica.receiving && !has_end;
}

bool may_follow(const ImportSpec& spec, const Standing& standing, const Row& row) {
  return row.id == spec.id && row.error.empty() && !spec.interrupted_ddl && !standing.leaving;
}

bool is_finishing(const Standing& standing) {
  return standing.site && standing.site->finishing;
}

/// Each member of a replica needs this before the source writes to a sequence. If it fails, the
/// member does not claim or start. But it must not keep a replica from stopping or finishing.
bool must_record_in_memory(const Standing& standing, const Observation& seen) {
  const bool follows_site = standing.site && seen.row && !is_finishing(standing);
  return follows_site && seen.is_recorded_on_disk && !seen.replica.is_running();
}

/// Returns whether a new start could get the replica further than it gets now.
bool needs_new_connection(const Standing& standing, const Replica& replica) {
  if (!standing.site) return !replica.receiving && !replica.source_lacks_position();
  const bool has_received_until = !standing.site->until.empty() && replica.receive_errno == 0;
  // A start discards the relay log, which may be all that is left of a lost site.
  return !replica.is_connected() && !has_received_until && standing.site->may_connect;
}

/// Only a new start makes the follower forget the GTIDs that it has recorded.
bool must_restart_to_forget(const Standing& standing, const Replica& replica) {
  if (!standing.site || !standing.has_recorded_many) return false;
  const bool may_restart = !standing.paused && !standing.site->is_awaited;
  const bool follows_freely = replica.is_connected() && !replica.is_held;
  return may_restart && follows_freely;
}

Change finish(const ImportSpec& spec, const SiteTerms& site, const Observation& seen) {
  const Replica& replica = seen.replica;
  const bool may_pass_until = !site.until.empty() && seen.row->started_id != spec.id;
  if (replica.is_running() && may_pass_until) return {Action::Stop};
  if (replica.is_held) return {Action::EndHold};
  if (replica.receiving) return {Action::StopReceiving};
  if (replica.applying) return {replica.has_applied_all ? Action::Stop : Action::None};
  const auto position = resume_position(seen);
  if (!position) return {Action::Resign};
  return {seen.row->exact ? Action::None : Action::Finish, *position};
}

/// Returns Action::None if the running replica may go on as it is.
Action correct_running_replica(const ImportSpec& spec, const Standing& standing,
                               const Observation& seen) {
  const Replica& replica = seen.replica;
  const bool current = seen.row->started_id == seen.row->id;  // The operator has not resumed since.
  const bool works =
      (replica.applying || replica.is_held) && !needs_new_connection(standing, replica);
  if (!may_follow(spec, standing, *seen.row) || !current || !works) return Action::Stop;
  if (must_restart_to_forget(standing, replica)) return Action::Stop;
  const bool is_awaited = standing.site && standing.site->is_awaited;
  return replica.is_held && (is_awaited || standing.is_held_too_long) ? Action::EndHold
                                                                      : Action::None;
}

/// No member records which of MySQL's transactions it has. So the row is made exact whenever the
/// replica stops, and the replica starts only from an exact row.
Change follow_by_file(const ImportSpec& spec, const Standing& standing, const Observation& seen) {
  const Replica& replica = seen.replica;
  const auto position = resume_file_position(seen);
  if (position && has_new_failure(seen))
    return {can_skip_failure(standing, replica) ? Action::SkipFailed : Action::Fail, {}, position};
  if (replica.is_running()) {
    const Action action = correct_running_replica(spec, standing, seen);
    // A stop rolls back the present transaction. One that takes long must get to its end.
    const bool has_advanced = replica.applied != seen.row->file_position;
    const bool stores_position =
        standing.is_file_position_old && has_advanced && !replica.is_held && !standing.paused;
    return {action == Action::None && stores_position ? Action::Stop : action};
  }
  if (position && !seen.row->exact) return {Action::Finish, {}, position};
  if (!position || standing.leaving || standing.paused) return {Action::Resign};
  return {may_follow(spec, standing, *seen.row) ? Action::Start : Action::None, {}, position};
}

Change follow_by_gtid(const ImportSpec& spec, const Standing& standing, const Observation& seen) {
  const Row& row = *seen.row;
  const Replica& replica = seen.replica;
  if (has_new_failure(seen))
    return {can_skip_failure(standing, replica) ? Action::SkipFailed : Action::Fail, seen.recorded};
  if (is_finishing(standing)) return finish(spec, *standing.site, seen);

  if (replica.is_running()) {
    const Action action = correct_running_replica(spec, standing, seen);
    if (action != Action::None) return {action};
    return {seen.recorded == row.checkpoint ? Action::None : Action::Checkpoint, seen.recorded};
  }
  const auto position = resume_position(seen);
  const bool resigns = standing.leaving || standing.paused;
  // Without the table, this may be the only member that can tell the position. A new start deletes
  // the connection, which is its only evidence until it has logged a transaction.
  const bool may_lose_position =
      !seen.is_recorded_on_disk && !row.exact && (resigns || seen.logged.domains.empty());
  if (position && may_lose_position) return {Action::Finish, *position};
  if (resigns || !position) return {Action::Resign};
  const bool can_start =
      !standing.site || (standing.site->may_connect && !standing.has_reached_until);
  return {may_follow(spec, standing, row) && can_start ? Action::Start : Action::None, *position};
}

}  // namespace

std::optional<GtidPosition> resume_position(const Observation& seen) {
  GtidPosition position = seen.row->checkpoint;
  if (seen.row->exact) return position;
  position.advance_to(seen.logged);
  if (!seen.is_recorded_on_disk) {
    // An empty binary log means that nothing was applied, unless an SST has emptied it. That would
    // also have deleted the member's connection to the source.
    const bool can_tell = !seen.logged.domains.empty() || seen.replica.configured;
    return can_tell ? std::optional(position) : std::nullopt;
  }
  // What the table has beyond the binary log changed nothing, so it must be tried again: it may be
  // DDL that has failed. Without a binary log, that cannot be told from what did change the data.
  GtidPosition unexplained = seen.recorded;
  for (const auto& [domain, last] : seen.logged.domains) unexplained.domains.erase(domain);
  if (position.distance_to(unexplained) > 0) return std::nullopt;
  return position;
}

Change decide(const ImportSpec& spec, const Standing& standing, const Observation& seen) {
  const Replica& replica = seen.replica;
  if (spec.has_ended()) return {replica.configured ? Action::Remove : Action::None};
  // Its last commit may have reached only the others, so its position must not be used again.
  if (!seen.in_primary && replica.follows_by_file) return {Action::Remove};
  // An idle replica survives a partition, during which another member may take over.
  if (!seen.in_primary) return {replica.is_running() ? Action::Stop : Action::None};
  if (!seen.row_is_known) return {};
  if (must_record_in_memory(standing, seen)) return {Action::RecordInMemory};
  if (seen.row && seen.row->holder == Holder::Self) {
    return seen.row->file_position ? follow_by_file(spec, standing, seen)
                                   : follow_by_gtid(spec, standing, seen);
  }
  if (replica.configured) return {Action::Remove};

  const bool vacant = seen.row && seen.row->holder == Holder::Absent;
  if (!vacant && standing.has_recorded_many) return {Action::ForgetRecorded};
  if (!vacant || !standing.may_claim || standing.paused || !knows_position(seen)) return {};
  const bool has_work =
      is_finishing(standing) ? !seen.row->exact : may_follow(spec, standing, *seen.row);
  return {has_work ? Action::Claim : Action::None};
}

protocol::ImportStatus describe(const ImportSpec& spec, const Observation& seen) {
  protocol::ImportStatus status{.id = spec.id};
  if (!seen.row_is_known) return status;
  if (!seen.row || seen.row->id != spec.id) {
    status.state = ImportState::RecordMissing;
    return status;
  }
  const Row& row = *seen.row;
  const Replica& replica = seen.replica;
  if (row.holder != Holder::Absent) status.follower = row.node;
  status.position = row.file_position ? row.file_position->text() : row.checkpoint.text();
  const bool is_started = row.started_id == row.id && (replica.applying || replica.is_held);
  if (!row.error.empty()) {
    status.state = ImportState::CannotApply;
    status.error = row.error;
  } else if (row.holder == Holder::Self && is_started) {
    if (!row.file_position) status.position = seen.recorded.text();
    if (row.file_position && replica.applied) status.position = replica.applied->text();
    status.error = replica.receive_error;
    if (!status.error.empty()) {
      status.state = ImportState::CannotReceive;
    } else if (replica.lag || replica.is_held) {
      status.state = ImportState::Following;
      status.lag = replica.lag.value_or(Duration{0});
    }
  } else if (row.holder == Holder::Absent && !knows_position(seen)) {
    status.state = ImportState::PositionUnknown;
  }
  return status;
}

}  // namespace skep::agent::live_import
