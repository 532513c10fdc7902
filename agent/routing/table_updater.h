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
  /// Appends the checks and writes that are needed now. `handover` is that of this node's proxy.
  void advance(const protocol::NodeSpec& spec, const Snapshot& snapshot, const LocalMember& local,
               const HandoverRecord& handover, Tick now, std::vector<Request>& requests);
  /// Returns the member for Snapshot::stand_in, or an empty ID. Call before each advance().
  NodeId choose_stand_in(const protocol::NodeSpec& spec, const Snapshot& snapshot, Tick now);
  /// Takes the result of a request that advance() has made.
  void on_result(RequestKind kind, const EffectResult& result, Tick now);

  /// Returns why the tables have been unusable for a long time, or "".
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

  std::optional<WriterRecord> next_record(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                          Tick now);
  void repair(const protocol::NodeSpec& spec, const Snapshot& snapshot, const LocalMember& local,
              Tick now, std::vector<Request>& requests);
  /// Returns whether to repair a damaged table or a failing login now. Also updates error().
  bool track_damage(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                    const LocalMember& local, Tick now);
  /// Returns whether to give the monitor account the passwords of `spec` now.
  bool track_revision(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                      const LocalMember& local, Tick now);

  Pacer record_;
  Pacer reachability_;
  Pacer catalog_;
  Pacer handover_;
  Pacer repair_;
  std::optional<Tick> check_due_ = Tick{};  // Unset while a check is in flight.
  std::optional<Error> damage_;             // What the latest check has found.
  std::optional<Tick> record_lost_since_;
  std::optional<Tick> last_resort_since_;
  std::optional<Tick> writer_gone_since_;
  std::optional<Tick> failing_since_;
  std::optional<Tick> account_outdated_since_;
  std::optional<Tick> revision_false_since_;
  std::string error_;
};

}  // namespace skep::agent::routing
