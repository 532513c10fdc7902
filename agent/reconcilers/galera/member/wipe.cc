#include "agent/reconcilers/galera/member/wipe.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/galera/member/inconsistency.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kWipeTimeout = 10min;
/// The data directory is renamed to this first, so that a crash cannot leave half a database.
constexpr std::string_view kWiped = "wiped";
/// The number of probes that precede those of the inner reconciler.
constexpr std::size_t kWipeProbes = 5;

using Names = std::vector<std::string>;

struct WipeFacts {
  bool volume_claimed = false;  // Skep mounted the volume. Otherwise nothing is deleted.
  Names volume;                 // The volume's top-level entries.
  Names data;
  bool bootstrapping = false;  // The first bootstrap's marker exists.
  bool position = false;       // A recovered position is cached.
};

Result<WipeFacts> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto volume, as<DirectoryListing>(results[0]));
  ASSIGN_OR_RETURN(auto data, as<DirectoryListing>(results[1]));
  ASSIGN_OR_RETURN(auto bootstrapping, file_text(results[2]));
  ASSIGN_OR_RETURN(auto position, file_text(results[3]));
  ASSIGN_OR_RETURN(auto claim, claim_from_result(results[4]));
  return WipeFacts{.volume_claimed = claim && claim->step(kMountStep) == Progress::Done,
                   .volume = volume.names.value_or(Names{}),
                   .data = data.names.value_or(Names{}),
                   .bootstrapping = bootstrapping.has_value(),
                   .position = position.has_value()};
}

RunTool tool(std::vector<std::string> argv) {
  return {.argv = std::move(argv),
          .input = "",
          .environment = {},
          .timeout = kWipeTimeout,
          .idle_timeout = kWipeTimeout};
}

std::string bootstrap_marker_path(const protocol::NodeSpec& spec) {
  return database::control_file(spec, database::kBootstrappingName);
}

Decision next_wipe_step(const WipeFacts& facts, const protocol::NodeSpec& spec) {
  if (!facts.volume_claimed) return Satisfied{};
  const std::string& volume = spec.disk.mysql_path;
  if (contains(facts.volume, kWiped)) {
    const std::string path = volume + "/" + std::string(kWiped);
    return Change{.description = "remove " + path,
                  .effect = tool({"rm", "-rf", "--one-file-system", path})};
  }
  if (facts.bootstrapping) {
    return Change{.description = "remove the bootstrap marker",
                  .effect = RemoveFile{.path = bootstrap_marker_path(spec)}};
  }
  if (facts.position) {
    return Change{.description = "discard the cached position",
                  .effect = RemoveFile{.path = std::string(database::kPositionPath)}};
  }
  // The mount reconciler recreates the directory.
  if (facts.data.empty()) return Satisfied{};
  // The operator may not know yet that this member has rows of its own.
  if (contains(facts.data, database::kInconsistentName)) {
    return move_data_aside(spec, datadir::set_aside_path(spec, facts.volume, {}));
  }
  return Change{.description = "rename the data directory for deletion",
                .effect = tool({"mv", "--no-target-directory", database::data_directory(spec),
                                volume + "/" + std::string(kWiped)})};
}

}  // namespace

WipeDataReconciler::WipeDataReconciler(std::unique_ptr<Reconciler> inner, protocol::NodeSpec spec)
    : inner_(std::move(inner)), spec_(std::move(spec)) {}

std::vector<Effect> WipeDataReconciler::probes() const {
  std::vector<Effect> all{ListDirectory{.path = spec_.disk.mysql_path},
                          ListDirectory{.path = database::data_directory(spec_)},
                          ReadFile{.path = bootstrap_marker_path(spec_)},
                          ReadFile{.path = std::string(database::kPositionPath)}, probe_claim()};
  std::ranges::move(inner_->probes(), std::back_inserter(all));
  return all;
}

std::vector<Effect> WipeDataReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  return inner_->follow_up_probes(results.subspan(kWipeProbes));
}

Result<Decision> WipeDataReconciler::decide(std::span<const EffectResult> results) const {
  auto decision = inner_->decide(results.subspan(kWipeProbes));
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  ASSIGN_OR_RETURN(auto facts, read(results));
  return next_wipe_step(facts, spec_);
}

Findings WipeDataReconciler::findings(std::span<const EffectResult> results) const {
  return inner_->findings(results.subspan(kWipeProbes));
}

}  // namespace skep::agent::galera
