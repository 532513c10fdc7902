// Which members have other accounts or schemas than the rest?
//
// Galera does not notice such a difference until a write fails on it. So each node stores checksums
// of its member's accounts and schemas, its *catalog*, in a replicated table. A member is *odd* if
// a majority of the data members agree with each other and not with it. An odd member is avoided as
// the next writer (writer_choice.cc), and its data is protected from an SST (difference_marker.cc).

#include "agent/routing/odd_catalogs.h"

#include <algorithm>

namespace skep::agent::routing {
namespace {

/// The checksums of schemas are comparable only within a series of MariaDB. Without this exception,
/// a rolling upgrade would make members odd.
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
  // A member without a row still counts in `members`, so a few early rows are no majority.
  const auto has_majority = [&](const auto& row) {
    const auto agrees = [&](const auto& other) { return catalogs_agree(row.second, other.second); };
    return 2 * std::ranges::count_if(rows, agrees) > members;
  };
  // Without a majority, nothing shows which copy is the usual one. That happens after DDL, while
  // only some members have been scanned, and must not clear a member that was odd before.
  const auto majority = std::ranges::find_if(rows, has_majority);
  if (majority == rows.end()) return known;

  std::set<NodeId> odd;
  for (const auto& [node, catalog] : rows) {
    if (!catalogs_agree(catalog, majority->second)) odd.insert(node);
  }
  return odd;
}

}  // namespace skep::agent::routing
