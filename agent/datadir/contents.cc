#include "agent/datadir/contents.h"

#include <algorithm>

#include "agent/clients/server_state.h"
#include "common/strings.h"

namespace skep::agent::datadir {
namespace {

Kind kind_with_grastate(const Contents& data, const std::vector<std::string>& names) {
  if (data.has_uuid()) return Kind::Member;
  // Position recovery does not need a readable grastate.dat.
  if (!data.saved) return data.has_database ? Kind::Member : Kind::NoState;
  if (data.marked_ahead) return Kind::Ahead;
  if (data.open || data.marked_inconsistent || contains(names, database::kInterruptedDdlName)) {
    return Kind::InterruptedDdl;
  }
  if (contains(names, database::kSstDirectoryName)) return Kind::NoState;
  if (contains(names, database::kIntactName)) return Kind::SstAbandoned;
  // An SST deletes this marker, so a server has used the database since and has closed it.
  const bool was_used = data.has_database && contains(names, database::kSeriesName);
  return was_used ? Kind::InterruptedDdl : Kind::NoState;
}

}  // namespace

Contents classify(const std::vector<std::string>& names, const std::optional<std::string>& grastate,
                  bool bootstrapping) {
  Contents data{.saved = grastate ? database::parse_grastate(*grastate) : std::nullopt,
                .has_database = contains(names, "ibdata1") || contains(names, "mysql"),
                .has_cache = contains(names, database::kGcacheName),
                .open = contains(names, database::kTempTablespaceName),
                .sst_in_progress = contains(names, database::kSstMarkerName),
                .marked_ahead = contains(names, database::kAheadName),
                .marked_inconsistent = contains(names, database::kInconsistentName),
                .marked_no_vote_lost = contains(names, database::kNoVoteLostName)};
  data.ahead_unverified =
      data.marked_ahead && (data.open || contains(names, database::kVerifyingAheadName));
  if (data.sst_in_progress) {
    data.kind = contains(names, database::kIntactName) ? Kind::SstRequested : Kind::InterruptedSst;
  } else if (grastate) {
    data.kind = kind_with_grastate(data, names);
  } else if (data.has_database && !bootstrapping) {
    // Except in the first bootstrap, a member writes grastate.dat before it has a database.
    data.kind = Kind::Standalone;
  } else if (std::ranges::any_of(names, [](const auto& name) { return name != "lost+found"; })) {
    data.kind = Kind::NoState;
  }
  return data;
}

}  // namespace skep::agent::datadir
