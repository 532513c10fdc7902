// An in-memory copy of the ledger, the coordinator's database: its facts (key-value state) and its
// intents (actions recorded before they start). Policies read it and return entries to write.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

/// Changes facts.
struct Put {
  FactUpdates facts;
};

/// Opens an intent.
struct Begin {
  Intent intent;
};

/// Closes the newest open intent that has this node and these parameters. One must exist.
struct End {
  NodeId node;
  IntentParams params;
  IntentState state = IntentState::Done;
  IntentOutcome outcome{};

  static End done(const Intent& intent, std::string message);
  static End failed(const Intent& intent, std::string message);
};

/// One write to the ledger.
using Entry = std::variant<Put, Begin, End>;

struct ClusterState {
  Facts facts;
  std::vector<Intent> intents;  // Oldest first.

  /// Reads one fact, like Facts::get(), Facts::find() and Facts::has().
  template <typename T>
  const T& get(Fact<T> key) const {
    return facts.get(key);
  }
  template <typename T>
  std::optional<T> find(Fact<T> key) const {
    return facts.find(key);
  }
  template <typename T>
  bool has(Fact<T> key) const {
    return facts.has(key);
  }

  /// Returns the newest intent with these parameters, in any state, or null.
  const Intent* intent(const IntentParams& params) const;
  /// Returns the open intent of this kind and node, or null.
  const Intent* open(IntentKind kind, const NodeId& node) const;

  void apply(const Entry& entry);
};

/// Returns the names separated by spaces: "sw1 sw2".
std::string join_names(const std::vector<NodeId>& nodes);

/// Returns the nodes that have a recorded agent key and this private address, sorted by name.
std::vector<NodeId> enrolled_nodes_at(const ClusterState& state, std::string_view address);

/// Returns whether the node is enrolled and has not been uninstalled since.
bool has_agent(const ClusterState& state, const NodeId& node);

/// Returns the current incarnation, which counts from 1 and rises when `skep up` follows a `down`.
Incarnation current_incarnation(const ClusterState& state);

/// Returns whether the cluster has passed a milestone in this incarnation. `gate` is either
/// fact::kQuorateGate (Consul may start) or fact::kBootstrapGate (Galera has been bootstrapped).
bool is_gate_open(const ClusterState& state, Fact<Incarnation> gate);

/// Return whether `skep down` has started but not finished, and whether it has finished.
bool is_down_in_progress(const ClusterState& state);
bool is_down_complete(const ClusterState& state);

/// Returns the operation that is running or blocked, or null. Valid until `state` changes.
const Operation* current_operation(const ClusterState& state);

/// Like current_operation(), but returns null if a command does the work. Such an operation can
/// last for days and disrupts no node, so it must not suspend health checks or `skep up`.
const Operation* current_node_operation(const ClusterState& state);

/// Reads all facts and intents.
ClusterState read_cluster_state(const Ledger& ledger);

/// Writes the entries in one synced transaction.
Result<void> write(Ledger& ledger, const std::vector<Entry>& entries);

/// Returns the ID for a new task, which must be recorded as kLastTask.
std::uint64_t next_task_id(const ClusterState& state);

}  // namespace skep::coordinator
