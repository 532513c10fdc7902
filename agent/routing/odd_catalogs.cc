#include "agent/routing/odd_catalogs.h"

#include <algorithm>

namespace skep::agent::routing {
namespace {

bool catalogs_agree(const CatalogRecord& a, const CatalogRecord& b) {
  return a.accounts == b.accounts && (a.series != b.series || a.schemas == b.schemas);
}

}  // namespace

std::set<NodeId> find_odd_catalogs(const std::vector<protocol::Peer>& peers,
                                   const std::map<NodeId, CatalogRecord>& catalogs,
                                   const std::set<NodeId>& known) {
  std::ptrdiff_t members = 0;
  std::map<NodeId, CatalogRecord> rows;
  for (const protocol::Peer& peer : peers) {
    if (peer.arbitrator || peer.excluded) continue;
    ++members;
    if (const auto row = catalogs.find(peer.node); row != catalogs.end()) rows.insert(*row);
  }
  const auto has_majority = [&](const auto& row) {
    const auto agrees = [&](const auto& other) { return catalogs_agree(row.second, other.second); };
    return 2 * std::ranges::count_if(rows, agrees) > members;
  };
  const auto majority = std::ranges::find_if(rows, has_majority);
  if (majority == rows.end()) return known;

  std::set<NodeId> odd;
  for (const auto& [node, catalog] : rows) {
    if (!catalogs_agree(catalog, majority->second)) odd.insert(node);
  }
  return odd;
}

}  // namespace skep::agent::routing
