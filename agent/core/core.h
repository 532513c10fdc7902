// The agent's state machine: events go in, actions come out. It owns all state and does no I/O.
//
// The core accepts and persists specs, runs the reconcile loop, tasks and the health monitor, and
// reports to the coordinator.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/core/event.h"
#include "agent/reconcile/registry.h"
#include "common/random.h"
#include "common/time.h"
#include "protocol/encoding/state_file.h"

namespace skep::agent {

struct Settings {
  NodeId node;
  std::string version;  // The agent's version, sent in Hello.
  std::string state_path = protocol::kStatePath;
  std::string spec_path = protocol::kSpecPath;
  std::string socket = "/run/skep/mysqld/mysqld.sock";  // MariaDB's unix socket.
  Registry registry;
};

/// Return the files and units for which the runtime must deliver a FileEvent or UnitEvent. It must
/// also watch all mount units. docker.service is not listed: its socket shows changes sooner.
std::vector<std::string> watched_files();
std::set<std::string> watched_units();

class Core {
 public:
  /// `random` provides the jitter for retries and must outlive the core.
  Core(Settings settings, Random& random);
  Core(Core&&) noexcept;
  ~Core();

  /// Handles one event and returns the actions to start, in order. The first event must be Started.
  /// The same events, times and random numbers always produce the same actions.
  std::vector<Action> on(Event event, Now now);

  /// Returns when to deliver the next TimerFired, or nullopt if no timer is needed.
  std::optional<Tick> due() const;

  /// Returns the state that the agent keeps across restarts.
  const protocol::PersistentState& persistent_state() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace skep::agent
