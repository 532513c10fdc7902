#include "agent/reconcilers/galera/member/wipe.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"
#include "agent/effects/answers.h"
#include "agent/reconcilers/galera/member/inconsistency.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kDeadline = 10min;
/// Data on its way out: renamed first, so that a cut leaves no half of a database.
constexpr std::string_view kWiped = "wiped";
/// They are asked before what the room itself asks.
constexpr std::size_t kOurs = 5;

using Names = std::vector<std::string>;

struct Left {
  bool ours = false;  // the volume was mounted by us: nothing else is touched
  Names volume;       // names on it
  Names data;
  bool seeding = false;   // a first seed began here
  bool position = false;  // a census kept one
};

Result<Left> read(std::span<const Answer> seen) {
  auto volume = as<FolderListed>(seen[0]);
  if (!volume) return std::move(volume).error();
  auto data = as<FolderListed>(seen[1]);
  if (!data) return std::move(data).error();
  auto seeding = text_of(seen[2]);
  if (!seeding) return std::move(seeding).error();
  auto position = text_of(seen[3]);
  if (!position) return std::move(position).error();
  auto claim = claim_of(seen[4]);
  if (!claim) return std::move(claim).error();
  return Left{.ours = *claim && (*claim)->step(kMountStep) == Progress::Made,
              .volume = volume->names.value_or(Names{}),
              .data = data->names.value_or(Names{}),
              .seeding = seeding->has_value(),
              .position = position->has_value()};
}

RunTool tool(std::vector<std::string> argv) {
  return {.argv = std::move(argv),
          .input = "",
          .environment = {},
          .deadline = kDeadline,
          .silence = kDeadline};
}

std::string seeding_path(const protocol::NodeSpec& spec) {
  return database::control_folder(spec) + "/seeding";
}

Decision next(const Left& left, const protocol::NodeSpec& spec) {
  if (!left.ours) return Satisfied{};
  const std::string& volume = spec.disk.mysql_path;
  const auto leftover = std::ranges::find_if(left.volume, [](const std::string& name) {
    return name == kWiped || name.starts_with("aside.");
  });
  if (leftover != left.volume.end()) {
    const std::string path = volume + "/" + *leftover;
    return Change{.words = "remove " + path,
                  .effect = tool({"rm", "-rf", "--one-file-system", path})};
  }
  if (left.seeding) {
    return Change{.words = "forget the first seed",
                  .effect = RemoveFile{.path = seeding_path(spec)}};
  }
  if (left.position) {
    return Change{.words = "forget the position",
                  .effect = RemoveFile{.path = std::string(database::kPositionPath)}};
  }
  // The mount's room makes the folder again.
  if (left.data.empty()) return Satisfied{};
  // The operator may not know yet that this member has rows of its own.
  if (contains(left.data, database::kInconsistentName)) {
    return move_data_aside(spec, datadir::set_aside_path(spec, left.volume, {}));
  }
  return Change{.words = "take the data out of use",
                .effect = tool({"mv", "--no-target-directory", database::data_folder(spec),
                                volume + "/" + std::string(kWiped)})};
}

}  // namespace

WipeRoom::WipeRoom(std::unique_ptr<Room> room, protocol::NodeSpec spec)
    : room_(std::move(room)), spec_(std::move(spec)) {}

std::vector<Effect> WipeRoom::looks() const {
  std::vector<Effect> all{ListFolder{.path = spec_.disk.mysql_path},
                          ListFolder{.path = database::data_folder(spec_)},
                          ReadFile{.path = seeding_path(spec_)},
                          ReadFile{.path = std::string(database::kPositionPath)}, look_at_claim()};
  std::ranges::move(room_->looks(), std::back_inserter(all));
  return all;
}

std::vector<Effect> WipeRoom::further_looks(std::span<const Answer> seen) const {
  return room_->further_looks(seen.subspan(kOurs));
}

Result<Decision> WipeRoom::decide(std::span<const Answer> seen) const {
  auto decision = room_->decide(seen.subspan(kOurs));
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  auto left = read(seen);
  if (!left) return std::move(left).error();
  return next(*left, spec_);
}

Findings WipeRoom::found(std::span<const Answer> seen) const {
  return room_->found(seen.subspan(kOurs));
}

}  // namespace skep::agent::galera
