// Links: which machines hear one another now, beside the coordinator's own ways to them.
//
// One partition at a time; it parts the machines in two.  A one-way loss is the same to a group
// that wants every word acknowledged.

#pragma once

#include <set>
#include <utility>

#include "common/ids.h"

namespace skep::sim {

class Links {
 public:
  bool connected(const NodeId& a, const NodeId& b) const {
    return isolated_.contains(a) == isolated_.contains(b);
  }
  /// Parts these from all others; nobody: the links are whole again.
  void partition(std::set<NodeId> isolated) { isolated_ = std::move(isolated); }
  bool is_intact() const { return isolated_.empty() && frozen_.empty(); }
  const std::set<NodeId>& isolated() const { return isolated_; }

  /// Whose member somebody has frozen: it hears none of the others, and they not it.  Nobody: it
  /// goes on.
  void freeze(const NodeId& node) { frozen_ = node; }
  bool is_frozen(const NodeId& node) const { return !frozen_.empty() && node == frozen_; }
  /// Of members.
  bool members_connected(const NodeId& a, const NodeId& b) const {
    return connected(a, b) && (a == b || (!is_frozen(a) && !is_frozen(b)));
  }

 private:
  std::set<NodeId> isolated_;
  NodeId frozen_;
};

}  // namespace skep::sim
