// Whether applications can use the cluster. Pure.

#pragma once

#include <algorithm>

#include "coordinator/model/view/status_summary.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Like View::serving, but false if all running members are unusable, for example read-only. Such a
/// cluster still has its quorum, and needs no recovery.
inline bool has_usable_member(const View& view) {
  const auto is_usable = [](const NodeView& node) {
    if (node.arbitrator || is_unusable(node) || node.condition == NodeCondition::Lost) return false;
    return serves_clients(node) ||
           (node.health && node.health->galera.answered && node.health->galera.ready);
  };
  return view.serving && (std::ranges::none_of(view.nodes, is_unusable) ||
                          std::ranges::any_of(view.nodes, is_usable));
}

}  // namespace skep::coordinator
