#include "agent/reconcilers/galera/position/decide.h"

namespace skep::agent::census {
namespace {

// packaging/database/README.md: 64 to 69 are the start program's own refusals.
constexpr int kRefusedFirst = 64;
constexpr int kRefusedLast = 69;
// Nobody looks again after a refusal until a person asks, who has mended something by then.  Longer
// than a room pauses between two looks.
constexpr std::int64_t kStaleSeconds = 60;

Change remove_recovery(std::string words) {
  return {.words = std::move(words),
          .effect = docker::remove_container(std::string(database::kRecoverContainer))};
}

std::string last_words(const Facts& facts) {
  return facts.recovery_log.empty() ? "no words" : facts.recovery_log.back();
}

bool of_this_round(const docker::Container& recovery, std::uint64_t round) {
  const auto label = recovery.labels.find(std::string(database::kRoundLabel));
  return label != recovery.labels.end() && label->second == std::to_string(round);
}

/// A refusal is looked at again once a person asks.
Explanation mend(const protocol::NodeSpec& spec) {
  return {.fix = {"mend what it says (a full disk, say), then `skep up`",
                  "where the data are damaged, and the others have every row:  save a copy of " +
                      database::data_folder(spec) + " and take it away; it joins anew"}};
}

/// ENOSPC, as InnoDB says it and as all others do.  That may pass with nobody there to ask again.
bool lacked_space(const Facts& facts) {
  const std::string words = last_words(facts);
  return words.ends_with("error 28") || words.find("No space left") != std::string::npos;
}

/// Of a recovery that ended well.  Its own word repeats MariaDB's last, by another stream, and was
/// seen to be missing from the log of a busy engine.
std::optional<database::Position> named_position(const Facts& facts) {
  if (auto own = database::recovered_position(facts.recovery_log)) return own;
  constexpr std::string_view kMark = "WSREP: Recovered position: ";
  const std::string last = last_words(facts);
  const std::size_t at = last.find(kMark);
  if (at == std::string::npos) return std::nullopt;
  return database::parse_position(last.substr(at + kMark.size()));
}

Result<Decision> ended(const Facts& facts, const protocol::NodeSpec& spec) {
  const int exit = facts.recovery->exit_code;
  if (exit == 0) {
    if (const auto found = named_position(facts)) {
      return Change{.words = "keep the position " + to_string(*found),
                    .effect = ReplaceFile{
                        .path = std::string(database::kPositionPath),
                        .text = to_text({.round = spec.galera.recover_round, .position = *found})}};
    }
    // Its engine was stopped before it came to that.
    if (facts.recovery_log.empty()) {
      return remove_recovery("remove the recovery that was ended before it said a word");
    }
  } else if (exit < kRefusedFirst || exit > kRefusedLast) {
    return remove_recovery("remove a recovery that was cut (exit " + std::to_string(exit) + ")");
  }
  // Below 0 the clock was set back since.
  const std::int64_t ago = facts.recovered_ago.value_or(0);
  if (ago >= kStaleSeconds || ago < 0) {
    return remove_recovery("remove a recovery that failed, to try again");
  }
  if (lacked_space(facts)) {
    return Error{Code::Unavailable,
                 "no position can be recovered on a full disk: " + last_words(facts),
                 Reason::PositionRecoveryNoSpace,
                 {.fix = {"make room on the volume of " + database::data_folder(spec) +
                          "; it is tried again by itself"}}};
  }
  // On a full disk the engine keeps no more of what it says.
  const char* why =
      exit == 0 ? "the recovery named no position; it said: " : "no position can be recovered: ";
  return refusal(Reason::PositionRecoveryFailed, why + last_words(facts), mend(spec));
}

Result<Decision> recover(const Facts& facts, const Wanted& wanted) {
  const std::string name(database::kRecoverContainer);
  const std::uint64_t round = wanted.spec.galera.recover_round;
  if (const std::string text = database::config_text(wanted.spec, wanted.host);
      facts.config != text) {
    return Change{.words = "write the database's configuration",
                  .effect = ReplaceFile{.path = std::string(database::kConfigPath), .text = text}};
  }
  if (!facts.recovery) {
    return Change{.words = "make the container that recovers the position",
                  .effect = docker::create_container(name, database::recovery(wanted.spec, round))};
  }
  if (facts.recovery->running()) {
    const std::string says = facts.recovery_log.empty() ? "" : ": " + last_words(facts);
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .words = "the position is being recovered" + says,
                .again = Duration(500)};
  }
  if (facts.recovery->half_removed()) return remove_recovery("remove what is left of a recovery");
  if (!of_this_round(*facts.recovery, round)) {
    return remove_recovery("remove the recovery of an earlier round");
  }
  if (facts.recovery->status == "created") {
    return Change{.words = "recover the position", .effect = docker::start_container(name)};
  }
  return ended(facts, wanted.spec);
}

bool kept_holds(const Facts& facts, const Wanted& wanted) {
  return facts.kept && facts.kept->round == wanted.spec.galera.recover_round;
}

}  // namespace

bool position_wanted(const Facts& facts, const Wanted& wanted) {
  if (facts.running() || !facts.has_state()) return false;
  const auto& galera = wanted.spec.galera;
  const bool to_run = galera.run && !galera.stopped;
  return !to_run || (galera.recover_round > 0 && !kept_holds(facts, wanted));
}

std::optional<database::Position> position(const Facts& facts, const Wanted& wanted) {
  if (facts.running()) return std::nullopt;
  if (!facts.has_state()) return database::Position{.uuid = std::string(protocol::kZeroUuid)};
  if (facts.saved->position.usable()) return facts.saved->position;
  if (kept_holds(facts, wanted)) return facts.kept->position;
  return std::nullopt;
}

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  // Another may seed now, and the galera room, which removes it too, may wait for long: a start by
  // hand would take it, and be a second group.
  if (facts.token_epoch && *facts.token_epoch < wanted.spec.galera.epoch) {
    return Change{.words = "remove the token of an earlier epoch",
                  .effect = RemoveFile{database::control_folder(wanted.spec) + "/token"}};
  }
  if (facts.reversed) {
    return Change{
        .words = "keep how far this member was ahead of the group that it met",
        .effect = datadir::record_reversal(wanted.spec, *facts.reversed, facts.ahead.has_value())};
  }
  if (facts.gave_up) {
    return Change{.words = "mark the transfer that it asked for in vain",
                  .effect = database::mark_request(wanted.spec)};
  }
  const bool found = position(facts, wanted).has_value();
  if (!found && position_wanted(facts, wanted)) return recover(facts, wanted);
  // What is found is kept: the container has done its part.
  if (facts.recovery && !facts.recovery->running()) {
    return remove_recovery("remove the container that recovered the position");
  }
  return Satisfied{};
}

protocol::DataState kind_of_data(const Facts& facts, const Wanted& wanted) {
  using protocol::DataState;
  if (facts.empty) return DataState::Empty;
  if (facts.transfer_cut) return DataState::InterruptedSst;
  // Who told it to seed may not have heard what came of it, and clients have written since.
  const auto at = position(facts, wanted);
  const bool nothing_came = facts.first_seed_cut && at && !at->usable();
  if (nothing_came && wanted.spec.galera.state_uuid.empty()) return DataState::Partial;
  // It ran in a group that formed without a state.
  if (facts.unsure && at && !at->usable()) return DataState::Partial;
  return facts.has_state() ? DataState::HasState : DataState::Partial;
}

}  // namespace skep::agent::census
