// The cluster's part in a pairing (agent/site/README.md), as status and metrics show it.

#pragma once

#include <string>
#include <vector>

#include "protocol/report/site_status.h"

namespace skep::coordinator {

/// A paired site that follows this one.
struct PairedReplicaView {
  std::string name{};
  bool promotable = false;
  protocol::ReplicaReport report{};
};

struct SiteView {
  /// While no node reports, the role is Unknown and the leadership is the ledger's.
  protocol::SiteStatus status{};
  std::string primary{};  // The name of the primary site.
  /// The site that this one follows, which need not be the primary. Empty unless it is a replica.
  std::string source{};
  std::vector<PairedReplicaView> replicas{};

  /// Returns how the site follows its source, or null if it has none.
  const protocol::ReplicaProgress* progress() const {
    return source.empty() || !status.progress ? nullptr : &*status.progress;
  }
};

}  // namespace skep::coordinator
