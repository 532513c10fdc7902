#include "agent/reconcilers/galera/member/inconsistency.h"

#include <optional>
#include <string>
#include <utility>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"

namespace skep::agent::galera {
namespace {

/// Each check runs du on the data directory.
constexpr Duration kInconsistentRecheck{5'000};

}  // namespace

std::optional<Wait> await_space(const datadir::Space& space, const protocol::NodeSpec& spec) {
  if (space.fits_second_copy()) return std::nullopt;
  const std::string data = database::data_directory(spec);
  return Wait{
      .reason = Reason::NoSpaceToSetAside,
      .message =
          "MariaDB stays stopped: its data differs from the cluster's, and there is no space to "
          "set it aside",
      .explanation = {.cause = "Rejoining would overwrite " + data +
                               ", which may hold rows that no other member has.",
                      .evidence = {describe_space(space)},
                      .fix = {"Free or add space on " + spec.disk.mysql_path +
                                  ". The member then rejoins automatically.",
                              "Or move " + data + " to another disk and run `skep up`."}},
      .recheck_after = kInconsistentRecheck};
}

std::optional<Change> mark_inconsistent(const Facts& facts, const Desired& desired) {
  const bool voted_out = (facts.status && facts.status->state == "Inconsistent") ||
                         (facts.lost_vote && facts.data.has_zeroed_uuid());
  if (!voted_out || facts.data.marked_inconsistent) return std::nullopt;
  // Empty, so that it can be created on a full volume.
  return Change{.description = "mark the data directory as inconsistent",
                .effect = ReplaceFile{.path = database::data_directory(desired.spec) + "/" +
                                              std::string(database::kInconsistentName),
                                      .text = ""}};
}

std::optional<Decision> set_aside_inconsistent(const Facts& facts, const Desired& desired) {
  const auto& spec = desired.spec;
  if (!facts.data_exists && !datadir::find_set_aside(spec, facts.volume).empty()) {
    // This syncs the volume's directory, and with it the rename.
    return Change{.description = "create an empty data directory",
                  .effect = MakeDirectory{.path = database::data_directory(spec), .mode = 0750}};
  }
  if (!facts.data.is_inconsistent()) return std::nullopt;
  if (facts.recovery && facts.recovery->running()) {
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .message = "position recovery is using the data directory"};
  }
  // If every member has left, this data may be the best to bootstrap from.
  if (!facts.donor_available) {
    return Wait{.reason = Reason::InconsistentDataHeld,
                .message =
                    "MariaDB stays stopped: its data is inconsistent, and no other member is "
                    "serving",
                .explanation = {.fix = {"If the whole cluster is down, run `skep recover`."}},
                .recheck_after = kInconsistentRecheck};
  }
  if (auto wait = await_space(facts.space, spec)) return *std::move(wait);
  return move_data_aside(spec, datadir::set_aside_path(spec, facts.volume, facts.log));
}

Change move_data_aside(const protocol::NodeSpec& spec, const std::string& path) {
  return {.description = "set the inconsistent data aside in " + path,
          .effect = RunTool{
              .argv = {"mv", "--no-target-directory", database::data_directory(spec), path}}};
}

}  // namespace skep::agent::galera
