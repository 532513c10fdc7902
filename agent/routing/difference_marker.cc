// Might this node's member have accounts or tables that no other member has?
//
// An SST replaces all of a member's data with a donor's, so a table that this member alone has
// would be lost. The *marker* is a file on the data volume that makes the Galera reconciler set the
// data aside first. It has to be written in advance: a member that needs an SST is no longer
// running, and cannot be compared.
//
// The evidence is each member's *catalog*, the checksums in skep.catalog (odd_catalogs.h). Both
// creating and removing the marker need a majority that agrees. In doubt, it stays as it is.

#include "agent/routing/difference_marker.h"

#include <string>
#include <utility>

#include "agent/datadir/set_aside.h"
#include "agent/routing/odd_catalogs.h"

namespace skep::agent::routing {
namespace {

/// After DDL, one member is scanned before the others. This is longer than the scan interval.
constexpr Duration kDifferenceConfirmation{15'000};
constexpr Duration kMarkerRetryDelay{5'000};

/// A member that is down has a row too, but nobody keeps it up to date.
std::map<NodeId, CatalogRecord> current_catalogs(const Snapshot& snapshot) {
  if (!snapshot.tables || !snapshot.tables->catalogs) return {};
  auto catalogs = *snapshot.tables->catalogs;
  std::erase_if(catalogs, [&](const auto& row) {
    const Member* member = snapshot.find(row.first);
    return member == nullptr || member->usability == Usability::Down;
  });
  return catalogs;
}

}  // namespace

std::optional<Effect> DifferenceMarker::next(const protocol::NodeSpec& spec,
                                             const Snapshot& snapshot, const LocalMember& local,
                                             Tick now) {
  if (auto catalogs = current_catalogs(snapshot); catalogs != catalogs_) {
    catalogs_ = std::move(catalogs);
    unchanged_since_ = now;
  }
  if (in_flight_ || now < retry_at_) return std::nullopt;
  // The table may still have this member's checksums from before DDL or an SST.
  const auto own = catalogs_.find(spec.node);
  const bool own_row_is_current =
      local.synced && own != catalogs_.end() && own->second == local.catalog;
  if (!own_row_is_current) return std::nullopt;

  // Without a majority, find_odd_catalogs() returns its last argument. The two calls pass opposite
  // assumptions, so that neither `differs` nor `agrees` is true then.
  const bool differs = now - unchanged_since_ >= kDifferenceConfirmation &&
                       find_odd_catalogs(spec.peers, catalogs_, {}).contains(spec.node);
  const bool agrees = !find_odd_catalogs(spec.peers, catalogs_, {spec.node}).contains(spec.node);
  const bool is_in_doubt = !differs && !agrees;
  if (is_in_doubt || marked_ == differs) return std::nullopt;
  marked_ = differs;
  in_flight_ = true;
  const std::string path = spec.disk.mysql_path + "/" + std::string(datadir::kDiffersName);
  if (differs) return ReplaceFile{.path = path, .text = ""};
  return RemoveFile{.path = path};
}

void DifferenceMarker::on_result(const EffectResult& result, Tick now) {
  in_flight_ = false;
  if (result) return;
  marked_.reset();
  retry_at_ = now + kMarkerRetryDelay;
}

}  // namespace skep::agent::routing
