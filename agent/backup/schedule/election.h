// Chooses the backup node. See "The backup node" in agent/backup/README.md.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"

namespace skep::backup {

/// What a member's service says about itself. The drawbacks are listed worst first. Being the
/// writer is the least one.
struct Candidate {
  NodeId node;
  bool no_repository = false;   // It cannot reach the repository.
  bool cannot_archive = false;  // It has tried to continue the archive, and failed.
  bool standby = false;         // See BackupSettings::standby.
  bool operator==(const Candidate&) const = default;
};

/// The transactions that the backup node has archived since it last told the others.
struct ArchivedRun {
  std::uint64_t since = 0;  // GTID sequence numbers: the last one before the run, and its own last.
  std::uint64_t last = 0;   // 0 if it is not known.
  std::uint64_t transactions = 0;

  bool has_holes() const { return last > since && transactions < last - since; }
  bool operator==(const ArchivedRun&) const = default;
};

/// What a member in the cluster's Primary view sees.
struct MemberView {
  NodeId holder{};  // The recorded backup node. It may be absent.
  NodeId writer{};
  std::vector<Candidate> candidates{};  // Those whose member is in the view.
  std::vector<NodeId> absent{};         // The others.
  std::string address{};                // Identifies this member in the view.
  bool synced = true;
  bool has_binlog = true;
  bool has_job_elsewhere = false;  // Another candidate is running a job.
  std::uint64_t heartbeat = 0;     // The holder keeps changing it. 0 if it has written none.
  ArchivedRun archived{};
  std::uint64_t gap = 0;               // Changes when a service has recorded a gap.
  bool is_first = false;               // No other data member precedes it in the view.
  bool has_impostor = false;           // Another node's row has this member's address.
  std::optional<Error> table_error{};  // Why the holder and the candidates are not known.

  /// Returns null if `node` is not among the candidates.
  const Candidate* find(const NodeId& node) const;
};

/// What a service tells the others about its work.
struct Progress {
  ArchivedRun archived{};
  std::uint64_t gap = 0;  // The sequence number of the last gap that it has recorded.
  bool has_job = false;   // It is running a job, although it is not the backup node.
  bool operator==(const Progress&) const = default;
};

enum class RoleChange : std::uint8_t {
  Register,      // Stores the node's own Candidate, and removes impostors.
  Withdraw,      // Removes it.
  Take,          // Becomes the backup node, unless the holder has changed since the view.
  Resign,        // Leaves the role to a better candidate.
  RemoveAbsent,  // Keeps the others from waiting for members that are still rejoining.
  RemoveHolder,  // Removes the Candidate of a holder that hangs, which leaves the role vacant.
};

class Election {
 public:
  /// The holder publishes its Progress at least this often, unless an upload takes longer.
  static constexpr Duration kHeartbeatInterval{30'000};
  /// Above the time after which the holder itself gives up on a restic that hangs.
  static constexpr Duration kHeartbeatTimeout{90'000};

  /// Returns what `self` should write, if anything. A node that is `busy` resigns only to one that
  /// can archive when it cannot.
  ///
  /// The best candidate takes a vacant role at once. In case its service is dead, each of the
  /// others follows a few seconds later, and then keeps the role for slow_retry_delay().
  std::optional<RoleChange> next(const MemberView& view, const Candidate& self, bool busy,
                                 Tick now);

 private:
  std::optional<RoleChange> next_as_holder(const MemberView& view, const Candidate& self, bool busy,
                                           Tick now);
  std::optional<RoleChange> next_while_vacant(const MemberView& view, const Candidate& self,
                                              Tick now);
  /// Only this node's monotonic clock counts, so a wrong clock removes no holder.
  bool is_holder_silent(const MemberView& view, Tick now);

  std::pair<NodeId, std::uint64_t> heartbeat_;
  Tick heartbeat_at_{};
  std::optional<Tick> vacant_since_;
  Tick keep_until_{};
  std::uint32_t fallbacks_ = 0;  // How often in a row a better candidate did not take the role.
};

}  // namespace skep::backup
