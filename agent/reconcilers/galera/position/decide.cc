#include "agent/reconcilers/galera/position/decide.h"

namespace skep::agent::position {
namespace {

// packaging/database/README.md: 64 to 69 are the start program's own refusals.
constexpr int kFirstRefusal = 64;
constexpr int kLastRefusal = 69;
// Nobody looks again after a refusal until a person asks, who has mended something by then.  Longer
// than a room pauses between two looks.
constexpr std::int64_t kStaleSeconds = 60;

Change remove_recovery(std::string description) {
  return {.description = std::move(description),
          .effect = docker::remove_container(std::string(database::kRecoverContainer))};
}

std::string last_log_line(const Facts& facts) {
  return facts.recovery_log.empty() ? "no words" : facts.recovery_log.back();
}

bool has_generation(const docker::Container& recovery, std::uint64_t generation) {
  const auto label = recovery.labels.find(std::string(database::kGenerationLabel));
  return label != recovery.labels.end() && label->second == std::to_string(generation);
}

/// A refusal is looked at again once a person asks.
Explanation recovery_advice(const protocol::NodeSpec& spec) {
  return {.fix = {"mend what it says (a full disk, say), then `skep up`",
                  "where the data are damaged, and the others have every row:  save a copy of " +
                      database::data_directory(spec) + " and take it away; it joins anew"}};
}

/// ENOSPC, as InnoDB says it and as all others do.  That may pass with nobody there to ask again.
bool ran_out_of_space(const Facts& facts) {
  const std::string line = last_log_line(facts);
  return line.ends_with("error 28") || line.find("No space left") != std::string::npos;
}

/// Of a recovery that ended well.  Its own word repeats MariaDB's last, by another stream, and was
/// seen to be missing from the log of a busy engine.
std::optional<database::Position> logged_position(const Facts& facts) {
  if (auto own = database::recovered_position(facts.recovery_log)) return own;
  constexpr std::string_view kMarker = "WSREP: Recovered position: ";
  const std::string last = last_log_line(facts);
  const std::size_t at = last.find(kMarker);
  if (at == std::string::npos) return std::nullopt;
  return database::parse_position(last.substr(at + kMarker.size()));
}

Result<Decision> handle_exit(const Facts& facts, const protocol::NodeSpec& spec) {
  const int exit = facts.recovery->exit_code;
  if (exit == 0) {
    if (const auto found = logged_position(facts)) {
      return Change{.description = "keep the position " + to_string(*found),
                    .effect = ReplaceFile{
                        .path = std::string(database::kPositionPath),
                        .text = serialize({.generation = spec.galera.recovery_generation, .position = *found})}};
    }
    // Its engine was stopped before it came to that.
    if (facts.recovery_log.empty()) {
      return remove_recovery("remove the recovery that was ended before it said a word");
    }
  } else if (exit < kFirstRefusal || exit > kLastRefusal) {
    return remove_recovery("remove a recovery that was cut (exit " + std::to_string(exit) + ")");
  }
  // Below 0 the clock was set back since.
  const std::int64_t ago = facts.seconds_since_recovery.value_or(0);
  if (ago >= kStaleSeconds || ago < 0) {
    return remove_recovery("remove a recovery that failed, to try again");
  }
  if (ran_out_of_space(facts)) {
    return Error{Code::Unavailable,
                 "no position can be recovered on a full disk: " + last_log_line(facts),
                 Reason::PositionRecoveryNoSpace,
                 {.fix = {"make room on the volume of " + database::data_directory(spec) +
                          "; it is tried again by itself"}}};
  }
  // On a full disk the engine keeps no more of what it says.
  const char* why =
      exit == 0 ? "the recovery named no position; it said: " : "no position can be recovered: ";
  return refusal(Reason::PositionRecoveryFailed, why + last_log_line(facts), recovery_advice(spec));
}

Result<Decision> recover(const Facts& facts, const Desired& desired) {
  const std::string name(database::kRecoverContainer);
  const std::uint64_t generation = desired.spec.galera.recovery_generation;
  if (const std::string text = database::config_text(desired.spec, desired.host);
      facts.config != text) {
    return Change{.description = "write the database's configuration",
                  .effect = ReplaceFile{.path = std::string(database::kConfigPath), .text = text}};
  }
  if (!facts.recovery) {
    return Change{.description = "make the container that recovers the position",
                  .effect = docker::create_container(name, database::recovery_container(desired.spec, generation))};
  }
  if (facts.recovery->running()) {
    const std::string detail = facts.recovery_log.empty() ? "" : ": " + last_log_line(facts);
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .message = "the position is being recovered" + detail,
                .recheck_after = Duration(500)};
  }
  if (facts.recovery->is_partly_removed()) return remove_recovery("remove what is left of a recovery");
  if (!has_generation(*facts.recovery, generation)) {
    return remove_recovery("remove the recovery of an earlier round");
  }
  if (facts.recovery->status == "created") {
    return Change{.description = "recover the position", .effect = docker::start_container(name)};
  }
  return handle_exit(facts, desired.spec);
}

bool is_cache_current(const Facts& facts, const Desired& desired) {
  return facts.cached && facts.cached->generation == desired.spec.galera.recovery_generation;
}

}  // namespace

bool needs_position(const Facts& facts, const Desired& desired) {
  if (facts.running() || !facts.has_state()) return false;
  const auto& galera = desired.spec.galera;
  const bool should_run = galera.run && !galera.stopped;
  return !should_run || (galera.recovery_generation > 0 && !is_cache_current(facts, desired));
}

std::optional<database::Position> known_position(const Facts& facts, const Desired& desired) {
  if (facts.running()) return std::nullopt;
  if (!facts.has_state()) return database::Position{.uuid = std::string(protocol::kZeroUuid)};
  if (facts.saved->position.usable()) return facts.saved->position;
  if (is_cache_current(facts, desired)) return facts.cached->position;
  return std::nullopt;
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  // Another may seed now, and the galera room, which removes it too, may wait for long: a start by
  // hand would take it, and be a second group.
  if (facts.token_epoch && *facts.token_epoch < desired.spec.galera.epoch) {
    return Change{.description = "remove the token of an earlier epoch",
                  .effect = RemoveFile{database::control_directory(desired.spec) + "/token"}};
  }
  if (facts.reversal) {
    return Change{
        .description = "keep how far this member was ahead of the group that it met",
        .effect = datadir::record_reversal(desired.spec, *facts.reversal, facts.ahead.has_value())};
  }
  if (facts.sst_abandoned) {
    return Change{.description = "mark the transfer that it asked for in vain",
                  .effect = database::restore_sst_marker(desired.spec)};
  }
  const bool found = known_position(facts, desired).has_value();
  if (!found && needs_position(facts, desired)) return recover(facts, desired);
  // What is found is kept: the container has done its part.
  if (facts.recovery && !facts.recovery->running()) {
    return remove_recovery("remove the container that recovered the position");
  }
  return Satisfied{};
}

protocol::DataState classify_data(const Facts& facts, const Desired& desired) {
  using protocol::DataState;
  if (facts.empty) return DataState::Empty;
  if (facts.sst_interrupted) return DataState::InterruptedSst;
  // Who told it to seed may not have heard what came of it, and clients have written since.
  const auto at = known_position(facts, desired);
  const bool nothing_committed = facts.bootstrap_unconfirmed && at && !at->usable();
  if (nothing_committed && desired.spec.galera.state_uuid.empty()) return DataState::Partial;
  // It ran in a group that formed without a state.
  if (facts.interrupted_ddl && at && !at->usable()) return DataState::Partial;
  return facts.has_state() ? DataState::HasState : DataState::Partial;
}

}  // namespace skep::agent::census
