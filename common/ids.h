// Identifier and counter types that the agent and the coordinator share.

#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <utility>

namespace skep {

/// A string identifier. `Kind` is a tag that keeps different kinds of id from being mixed up.
template <typename Kind>
struct Id {
  std::string value;

  Id() = default;
  explicit Id(std::string text) : value(std::move(text)) {}
  bool empty() const { return value.empty(); }
  auto operator<=>(const Id&) const = default;
};

/// 16 lower-case hex digits, generated when the cluster is created.
using ClusterId = Id<struct ClusterKind>;
/// Identifies one copy of the ledger, the coordinator's database. Changes on import or adoption.
using InstanceId = Id<struct InstanceKind>;
/// The host name of a node, such as "sw1".
using NodeId = Id<struct NodeKind>;
/// One of the names in protocol/reconciler_names.h.
using ReconcilerName = Id<struct ReconcilerKind>;

/// Increases when a coordinator starts from an imported, restored or adopted ledger. Agents refuse
/// a coordinator with a lower term.
using Term = std::uint64_t;
/// The version of a node's spec. Increases whenever the spec changes.
using Generation = std::uint64_t;
/// Numbers the attempts to bootstrap Galera. It is stored in the ledger before any node sees it.
using Epoch = std::uint64_t;

}  // namespace skep
