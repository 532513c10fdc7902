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
  const auto own = catalogs_.find(spec.node);
  if (in_flight_ || now < retry_at_ || !local.synced || own == catalogs_.end() ||
      own->second != local.catalog)
    return std::nullopt;

  const bool differs = now - unchanged_since_ >= kDifferenceConfirmation &&
                       find_odd_catalogs(spec.peers, catalogs_, {}).contains(spec.node);
  const bool agrees = !find_odd_catalogs(spec.peers, catalogs_, {spec.node}).contains(spec.node);
  if ((!differs && !agrees) || marked_ == differs) return std::nullopt;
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
