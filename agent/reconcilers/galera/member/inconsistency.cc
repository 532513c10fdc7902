#include "agent/reconcilers/galera/member/inconsistency.h"

#include <optional>
#include <string>
#include <utility>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"
#include "agent/reconcilers/galera/member/saved_view.h"
#include "common/machine_name.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

/// Each check runs du on the data directory.
constexpr Duration kInconsistentRecheck{5'000};

std::string marker_path(const Desired& desired, std::string_view name) {
  return database::data_directory(desired.spec) + "/" + std::string(name);
}

/// The file is empty, so that it can be created on a full volume.
Change create_marker(std::string description, const Desired& desired, std::string_view name) {
  return {.description = std::move(description),
          .effect = ReplaceFile{.path = marker_path(desired, name), .text = ""}};
}

/// Galera logs an error before it gives up a member's state (galera.md 2.10). Both status files
/// are lost in a reboot, and position recovery writes one that says nothing about the last run.
bool cannot_have_lost_vote(const Facts& facts) {
  using enum database::ServerState;
  const database::ServerState state = facts.server_state;
  return facts.ran_without_errors &&
         (state == Joining || state == Synced || state == NonPrimary || state == Stopping);
}

bool is_known_to_differ(const Facts& facts, const Desired& desired) {
  return desired.spec.galera.has_unique_rows || contains(facts.volume, datadir::kDiffersName);
}

/// After a full outage, Consul can still list members that are down. Only a view without this
/// member shows that its data is not needed for a bootstrap.
bool has_cluster_moved_on(const Facts& facts) {
  const LastView& view = facts.view;
  if (!facts.donor_available || !view.published) return false;
  if (view.saved) return view.is_evicted();
  return view.published->epoch >= view.epoch && !view.published->has(view.self);
}

std::optional<Wait> await_position_recovery(const Facts& facts) {
  if (!facts.recovery || !facts.recovery->running()) return std::nullopt;
  return Wait{.reason = Reason::PositionRecoveryRunning,
              .message = "position recovery is using the data directory"};
}

}  // namespace

std::optional<Wait> await_space(const datadir::Space& space, const protocol::NodeSpec& spec) {
  if (space.fits_second_copy()) return std::nullopt;
  const std::string data = database::data_directory(spec);
  const std::string node = configured_name(spec.node).value;
  return Wait{
      .reason = Reason::NoSpaceToSetAside,
      .message =
          "MariaDB stays stopped: its data may differ from the cluster's, and there is no space "
          "to set it aside",
      .explanation = {.cause = "Rejoining would overwrite " + data +
                               ", which may hold rows that no other member has.",
                      .evidence = {describe_space(space)},
                      .fix = {"Free or add space on " + spec.disk.mysql_path +
                                  ". The member then rejoins automatically.",
                              "skep set-aside export " + node +
                                  " data --tar > FILE  # to save the data elsewhere",
                              "skep set-aside delete " + node +
                                  " data  # to rejoin without keeping it"}},
      .recheck_after = kInconsistentRecheck};
}

std::optional<Change> mark_inconsistent(const Facts& facts, const Desired& desired) {
  const bool voted_out = (facts.status && facts.status->state == "Inconsistent") ||
                         (facts.lost_vote && facts.data.has_zeroed_uuid());
  if (!voted_out || facts.data.marked_inconsistent) return std::nullopt;
  return create_marker("mark the data directory as inconsistent", desired,
                       database::kInconsistentName);
}

std::optional<Decision> set_aside_inconsistent(const Facts& facts, const Desired& desired) {
  const auto& spec = desired.spec;
  if (!facts.data_exists && !datadir::find_set_aside(spec, facts.volume).empty()) {
    // This syncs the volume's directory, and with it the rename.
    return Change{.description = "create an empty data directory",
                  .effect = MakeDirectory{.path = database::data_directory(spec), .mode = 0750}};
  }
  if (!facts.data.is_inconsistent()) return std::nullopt;
  if (auto wait = await_position_recovery(facts)) return *std::move(wait);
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

std::optional<Change> protect_unique_rows(const Facts& facts, const Desired& desired) {
  // A server that is killed just after it has lost a vote still has its UUID.
  const bool differs = is_known_to_differ(facts, desired) || facts.lost_vote;
  if (!facts.has_state() || facts.data.marked_inconsistent == differs) return std::nullopt;
  if (differs) {
    return create_marker("protect the data from an SST: it differs from the cluster's", desired,
                         database::kInconsistentName);
  }
  return Change{.description = "allow an SST again: the data is no longer known to differ",
                .effect = RemoveFile{.path = marker_path(desired, database::kInconsistentName)}};
}

std::optional<Decision> set_aside_interrupted(const Facts& facts, const Desired& desired) {
  if (!facts.data.may_have_lost_vote()) return std::nullopt;
  const auto& spec = desired.spec;
  if (cannot_have_lost_vote(facts) && !is_known_to_differ(facts, desired)) {
    return create_marker("record that MariaDB stopped without losing a consistency vote", desired,
                         database::kNoVoteLostName);
  }
  if (auto wait = await_position_recovery(facts)) return *std::move(wait);
  if (!has_cluster_moved_on(facts)) {
    Wait wait = await_primary_after_ddl();
    wait.recheck_after = kInconsistentRecheck;
    return wait;
  }
  if (auto wait = await_space(facts.space, spec)) return *std::move(wait);
  return move_data_aside(spec, datadir::interrupted_path(spec, facts.volume));
}

Change move_data_aside(const protocol::NodeSpec& spec, const std::string& path) {
  return {.description = "set the data aside in " + path,
          .effect = datadir::rename_directory(database::data_directory(spec), path)};
}

}  // namespace skep::agent::galera
