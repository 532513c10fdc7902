// Typed keys for facts, the key-value pairs in the ledger (the coordinator's database). facts.def
// lists and documents them.

#pragma once

#include <array>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "coordinator/model/ledger/availability_history.h"
#include "coordinator/model/ledger/credential.h"
#include "coordinator/model/ledger/data_check.h"
#include "coordinator/model/ledger/health_history.h"
#include "coordinator/model/ledger/operation.h"
#include "coordinator/model/ledger/pairing.h"
#include "protocol/mariadb/position.h"
#include "protocol/report/findings.h"
#include "protocol/report/health.h"
#include "protocol/spec/node_spec.h"
#include "protocol/stage.h"

namespace skep::coordinator {

/// Counts the periods between one `skep down` and the next, from 1. The swarm, the overlay network
/// and the record of which startup steps are complete belong to one incarnation.
using Incarnation = std::uint64_t;

/// A Galera sequence number. -1 means unknown.
using Seqno = std::int64_t;

/// The progress of `skep down`.
enum class DownState : std::uint8_t { NotRequested, InProgress, Done };

constexpr std::array<std::string_view, 3> enum_names(DownState) {
  return {"not_requested", "in_progress", "done"};
}

/// Records that an outage recovery continued without a node.
struct Exclusion {
  /// The position from which the cluster continued. Unset until the recovery has bootstrapped.
  std::optional<protocol::Position> diverged_at;

  bool operator==(const Exclusion&) const = default;
};

/// Asks `survivor` to restart Consul and the swarm alone, from the Raft state that it has.
struct QuorumRecoveryRequest {
  Epoch epoch = 0;  // The number of the Galera bootstrap attempt that the request accompanies.
  NodeId survivor;

  bool operator==(const QuorumRecoveryRequest&) const = default;
};

/// The part of a node's entry in skep.yaml that is needed to reach and manage its machine.
struct RosterEntry {
  std::string address;
  std::string private_address;
  std::string user;
  std::uint32_t port = 0;
  std::string key;
  std::string disk;
  bool arbitrator = false;
  std::string zone{};

  bool operator==(const RosterEntry&) const = default;
};

/// A machine that the service has replaced. It is out of the cluster, but still has its disk.
struct KeptMachine {
  std::string id;  // Machine::id
  std::string private_address;
  bool powered_off = false;  // The provider has confirmed that once. The operator may start it.

  bool operator==(const KeptMachine&) const = default;
};

/// A serialized API document that the service keeps across restarts. No policy reads one.
struct JsonObject {
  std::string text;

  bool operator==(const JsonObject&) const = default;
};

using FactValue = std::variant<
    bool, std::uint64_t, Seqno, std::string, ClusterId, InstanceId, NodeId, Utc, Duration,
    DownState, Exclusion, QuorumRecoveryRequest, std::vector<QuorumRecoveryRequest>, JsonObject,
    protocol::Position, protocol::SavedView, protocol::QuorumRecovery, protocol::Stage,
    std::vector<protocol::Peer>, RosterEntry, std::vector<Operation>, Maintenance,
    protocol::TaskSpec, protocol::ServerSettings, CredentialState, std::vector<IssuedCertificate>,
    protocol::SwarmKind, TableDifferences, DataCheckHistory, DataCheck, KeptMachine,
    std::vector<Utc>, protocol::LedgerVersion, std::vector<ConditionAge>, TrendHistory,
    AvailabilityHistory, std::vector<Pairing>, std::vector<protocol::SiteNumber>,
    protocol::Leadership, protocol::SiteSeed, protocol::SiteRequest>;

enum class FactScope : std::uint8_t { Cluster, Node, Named };

struct FactDefinition {
  std::string_view name;  // As stored.
  FactScope scope;
};

inline constexpr FactDefinition kFactSchema[] = {
#define FACT(key, name, type) {name, FactScope::Cluster},
#define NODE_FACT(key, name, type) {name, FactScope::Node},
#define NAMED_FACT(key, name, type) {name, FactScope::Named},
#include "coordinator/model/ledger/facts.def"
#undef FACT
#undef NODE_FACT
#undef NAMED_FACT
};

/// An index into kFactSchema. It is never stored.
using FactId = std::size_t;
inline constexpr FactId kFactCount = std::size(kFactSchema);

/// Returns the fact with this stored name, or kFactCount if there is none.
constexpr FactId fact_id(std::string_view name) {
  FactId id = 0;
  while (id < kFactCount && kFactSchema[id].name != name) ++id;
  return id;
}

/// The key of one value of type T.
template <typename T>
struct Fact {
  using Value = T;

  FactId id;
  std::string_view subject{};  // The node or name. Empty for a fact about the cluster.
};

/// A fact that has one value for each node.
template <typename T>
struct NodeFact {
  FactId id;

  /// The returned key refers to `node` and must not outlive it.
  Fact<T> of(const NodeId& node) const { return {id, node.value}; }
};

/// A fact that has one value for each non-empty name.
template <typename T>
struct NamedFact {
  FactId id;

  /// The returned key refers to `name` and must not outlive it.
  Fact<T> of(std::string_view name) const { return {id, name}; }
};

namespace fact {
#define FACT(key, name, type) inline constexpr Fact<type> key{fact_id(name)};
#define NODE_FACT(key, name, type) inline constexpr NodeFact<type> key{fact_id(name)};
#define NAMED_FACT(key, name, type) inline constexpr NamedFact<type> key{fact_id(name)};
#include "coordinator/model/ledger/facts.def"
#undef FACT
#undef NODE_FACT
#undef NAMED_FACT
}  // namespace fact

}  // namespace skep::coordinator
