// Identifier and counter types that the agent and the coordinator share.
//
// The ledger is the coordinator's database of the cluster. A spec is the desired state of one node,
// which the coordinator sends to that node's agent.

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

/// Identifies a cluster, so that an agent can refuse the coordinator of any other. It is generated
/// when the cluster is created and has 16 lower-case hex digits.
using ClusterId = Id<struct ClusterKind>;
/// Identifies one copy of the ledger. A ledger that is imported, or rebuilt by adopting running
/// nodes, gets a new id. Agents use it to tell two coordinators with the same Term apart.
using InstanceId = Id<struct InstanceKind>;
/// The host name of a node, such as "sw1".
using NodeId = Id<struct NodeKind>;
/// Names a reconciler, the agent's code that manages one part of a node, such as Consul. The names
/// are listed in protocol/reconciler_names.h.
using ReconcilerName = Id<struct ReconcilerKind>;

/// Numbers the handovers of a cluster from one copy of the ledger to another. It increases when a
/// coordinator starts from an imported, restored or adopted ledger. Agents refuse any term below
/// the highest that they have accepted, which locks out the previous coordinator.
using Term = std::uint64_t;
/// The version number of a node's spec, which increases whenever the spec changes. An agent's
/// reports include it, to show which version they refer to.
using Generation = std::uint64_t;
/// The number of an attempt to bootstrap Galera, that is, to start the cluster from a single node.
/// It is stored in the ledger before any node sees it. A node never bootstraps in an epoch below
/// the highest that it has seen, so a superseded attempt cannot form a second cluster.
using Epoch = std::uint64_t;

}  // namespace skep
