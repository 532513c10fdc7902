// Intents: ledger records of actions that must be neither repeated nor forgotten after a crash.
//
// An intent is committed to the ledger (the coordinator's database) before its action starts, and
// is closed once the result was observed. Repeated actions are told apart by an epoch (the number
// of a Galera bootstrap attempt) or an incarnation (the period between two `skep down` commands).

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "coordinator/model/ledger/fact_keys.h"
#include "protocol/mariadb/position.h"

namespace skep::coordinator {

/// The provider creates the node's machine, or starts it if it exists.
struct ProvisionIntent {
  bool operator==(const ProvisionIntent&) const = default;
};

/// The agent is installed on the node over SSH.
struct InstallIntent {
  bool operator==(const InstallIntent&) const = default;
};

/// The node initializes the swarm.
struct SwarmInitIntent {
  Incarnation incarnation = 0;
  bool operator==(const SwarmInitIntent&) const = default;
};

/// The node creates the overlay network.
struct NetworkCreateIntent {
  Incarnation incarnation = 0;
  bool operator==(const NetworkCreateIntent&) const = default;
};

/// The node bootstraps Galera.
struct BootstrapIntent {
  Epoch epoch = 0;
  std::optional<protocol::Position> from{};  // nullopt: from an empty data directory.
  bool operator==(const BootstrapIntent&) const = default;
};

/// The cluster recovers from a full outage.
struct RecoveryIntent {
  Epoch epoch = 0;                 // The epoch in which the recovery started.
  std::vector<NodeId> excluded{};  // The nodes that the operator declared missing.
  bool operator==(const RecoveryIntent&) const = default;
};

/// The node holds the permit for a disruptive change.
struct PermitIntent {
  std::uint64_t number = 0;
  ReconcilerName reconciler{};  // The reconciler that asked for it.
  bool operator==(const PermitIntent&) const = default;
};

/// The operator allows the node to erase and use a disk.
struct DiskGrantIntent {
  std::string disk;          // Its serial number, or its device path if it has none.
  std::string machine_id{};  // The Machine::id, if the agent was not installed at the time.
  bool operator==(const DiskGrantIntent&) const = default;
};

/// A billed guest (virtual server) is ordered for the node.
struct PurchaseIntent {
  std::string nonce;  // Identifies the guest if the response to the order is lost.
  bool operator==(const PurchaseIntent&) const = default;
};

/// The node's billed guest is cancelled.
struct CancelIntent {
  std::int64_t guest_id = 0;
  bool operator==(const CancelIntent&) const = default;
};

using IntentParams = std::variant<ProvisionIntent, InstallIntent, SwarmInitIntent,
                                  NetworkCreateIntent, BootstrapIntent, RecoveryIntent,
                                  PermitIntent, DiskGrantIntent, PurchaseIntent, CancelIntent>;

/// The alternatives of IntentParams, in the same order.
enum class IntentKind : std::uint8_t {
  Provision,
  Install,
  SwarmInit,
  NetworkCreate,
  Bootstrap,
  Recovery,
  Permit,
  DiskGrant,
  Purchase,
  Cancel,
};

constexpr std::array<std::string_view, std::variant_size_v<IntentParams>> enum_names(IntentKind) {
  return {"provision", "install", "swarm_init", "network_create", "bootstrap",
          "recovery",  "permit",  "disk_grant", "purchase",       "cancel"};
}

enum class IntentState : std::uint8_t { Open, Done, Failed };

constexpr std::array<std::string_view, 3> enum_names(IntentState) {
  return {"open", "done", "failed"};
}

/// The result of a closed intent.
struct IntentOutcome {
  std::string message{};      // For people. No decision depends on it.
  bool refused = false;       // Failed bootstrap: MariaDB never started, so no data was changed.
  std::int64_t guest_id = 0;  // Completed purchase: the guest that was bought.

  bool operator==(const IntentOutcome&) const = default;
};

struct Intent {
  std::int64_t id = 0;  // Assigned by the ledger.
  NodeId node{};        // Empty if the intent is about the whole cluster.
  IntentParams params{};
  IntentState state = IntentState::Open;
  Utc at{};  // When it was opened.
  IntentOutcome outcome{};

  IntentKind kind() const { return static_cast<IntentKind>(params.index()); }

  /// Returns the parameters. The intent must be of that kind.
  template <typename Params>
  const Params& as() const {
    return std::get<Params>(params);
  }

  bool operator==(const Intent&) const = default;
};

}  // namespace skep::coordinator
