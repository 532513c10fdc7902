// The state that all parts of the coordinator core share during one run (one command, or one
// monitoring period of the service), and the queue of effects that they produce.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "coordinator/core/events.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

class RunState {
 public:
  /// `state` is the content of the ledger (the coordinator's database) at the start time `now`.
  RunState(Config config, Request request, ClusterState state, Now now, Keyring keyring = {});

  /// Returns skep.yaml with the roster (model/nodes/roster.h) as its nodes, in node order.
  const Config& config() const { return config_; }
  const Request& request() const { return request_; }
  /// Returns the ledger's content, including entries that are queued but not yet written.
  const ClusterState& state() const { return state_; }
  /// Returns what this run has observed about each node. Unlike state(), it is only in memory.
  const Fleet& fleet() const { return fleet_; }
  Fleet& fleet() { return fleet_; }
  /// Returns the input of policy functions. The result refers to this object.
  PolicyInput policy_input() const;
  /// Returns false for a read-only run, which must not change the ledger or any node.
  bool may_write() const { return request_.kind() != RunKind::Observe; }

  const Now& started_at() const { return started_at_; }
  /// Returns the time of the events that are being handled.
  const Now& now() const { return now_; }
  void set_now(Now now) { now_ = now; }

  /// Returns the provider's network environment. It is empty until set_environment() is called.
  const ProviderEnvironment& environment() const { return environment_; }
  void set_environment(ProviderEnvironment environment);
  /// Returns true if agents cannot dial the coordinator and must be relayed over SSH.
  bool uses_relay() const { return environment_.listen.empty(); }
  /// Returns true once the socket for agents is bound.
  bool listening() const { return listening_; }
  void set_listening() { listening_ = true; }
  /// Returns a counter that increases whenever state(), environment() or keyring() changes.
  std::uint64_t change_count() const { return change_count_; }

  /// Returns the material that state() refers to. It is incomplete while awaits_material().
  const Keyring& keyring() const { return keyring_; }
  bool awaits_material() const { return awaited_material_ > 0; }
  /// Queues an effect that is answered by MaterialStored.
  void request_material(Action effect);
  void on_material_stored(const MaterialStored& event);

  /// Queues an effect. Effects are executed in the order in which they were queued.
  void emit(Action effect) { effects_.push_back(std::move(effect)); }
  std::vector<Action> take_effects() { return std::exchange(effects_, {}); }
  /// Applies `entries` to state() and queues one atomic ledger write for them. Material for a new
  /// version of a credential is created before that write, and retired material is deleted after.
  /// A read-only run changes only state().
  void save(std::vector<Entry> entries);
  void save(Entry entry) { save(std::vector{std::move(entry)}); }
  /// Raises fact::kRevision, and above `seen`, without another change. save() does that by itself.
  void raise_revision(std::uint64_t seen = 0);

  /// Like save(), for entries that may add or remove machines. This invalidates all references
  /// into config() and fleet().
  void save_and_update_roster(std::vector<Entry> entries);
  /// Returns a counter that increases whenever a machine is added or removed.
  std::uint64_t roster_revision() const { return roster_revision_; }
  /// Returns the machines that were removed since the last call.
  std::vector<NodeId> take_removed() { return std::exchange(removed_, {}); }
  /// Adds an entry to the event log. An empty `node` means the whole cluster. A node's connection
  /// and stage reach the ledger only once something else has happened to it in this run.
  void log_event(const NodeId& node, const std::string& reconciler, EventKind kind,
                 const std::string& message, Duration duration = Duration{0});
  /// Returns the events logged in this run, timed by the monotonic clock.
  const std::vector<LedgerEvent>& events() const { return events_; }

  /// Moves `node` to the Phase (the state of its machine and connection) that follows `trigger`,
  /// and logs any change. Opens an SSH relay if the node now waits for an agent that needs one.
  void transition(NodeState& node, PhaseEvent trigger);
  /// Stops work on `node` for the rest of the run, because `error` needs an operator.
  void refuse(NodeState& node, Error error);

  /// Requests that health be evaluated again without waiting for the next interval.
  void invalidate_health() { health_invalid_ = true; }
  /// Returns true if health must be evaluated again (see invalidate_health()), and resets that.
  bool take_health_invalid() { return std::exchange(health_invalid_, false); }

 private:
  void update_server_roles();
  bool counts_revisions() const;

  Config parsed_config_;
  Config config_;
  Request request_;
  ClusterState state_;
  Fleet fleet_;
  Now started_at_;
  Now now_;
  Keyring keyring_;
  std::size_t awaited_material_ = 0;
  ProviderEnvironment environment_;
  bool listening_ = false;
  bool health_invalid_ = true;
  std::uint64_t change_count_ = 0;
  std::uint64_t roster_revision_ = 0;
  std::vector<NodeId> removed_;
  std::vector<Action> effects_;
  std::vector<LedgerEvent> events_;
  std::set<NodeId> eventful_nodes_;
};

}  // namespace skep::coordinator
