// Writes this node's proposals and observations to the routing tables, and repairs them.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/routing/request.h"
#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

class TableUpdater {
 public:
  /// Appends the writes that are needed now. `synced` is whether the local member is Synced.
  void advance(const protocol::NodeSpec& spec, const Snapshot& snapshot, bool synced, Tick now,
               std::vector<Request>& requests);
  /// Takes the result of a request of kind Record, Reachability or Repair.
  void on_result(RequestKind kind, const EffectResult& result, Tick now);

  /// Returns why the tables have been unusable on the local member for a long time, or "".
  const std::string& error() const { return error_; }
  bool is_repairing() const { return repair_.in_flight; }

 private:
  /// Allows one write of a kind at a time, and spaces repeated ones further and further apart.
  struct Pacer {
    bool in_flight = false;
    Tick not_before{};
    Duration delay{0};

    /// Returns whether to write now. The first repetition waits for `first_delay`.
    bool start(bool needed, Duration first_delay, Tick now);
  };

  void repair(const protocol::NodeSpec& spec, const Snapshot& snapshot, bool synced, Tick now,
              std::vector<Request>& requests);

  Pacer record_;
  Pacer reachability_;
  Pacer repair_;
  std::optional<Tick> record_lost_since_;
  std::optional<Tick> inaccessible_since_;
  std::optional<Tick> account_outdated_since_;
  std::string error_;
};

}  // namespace skep::agent::routing
