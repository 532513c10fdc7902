// Gives the node's own member its role in single-writer mode, and times this node's part in moving
// the writer. See SINGLE_WRITER.md.

#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "agent/routing/request.h"
#include "agent/routing/session_closer.h"
#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

class RoleKeeper {
 public:
  /// Appends the statements to run now, and sets Snapshot::proposal. `proxy_holds` is whether
  /// clients of this node's proxy are waiting for the recorded writer.
  void advance(const protocol::NodeSpec& spec, Snapshot& snapshot, const LocalMember& local,
               bool proxy_holds, Tick now, std::vector<Request>& requests);
  /// Takes the result of a request that advance() has made.
  void on_result(RequestKind kind, const EffectResult& result, Tick now);
  /// Returns when to call advance() at the latest, or nullopt if the next probe is soon enough.
  std::optional<Tick> due() const { return closer_.due(); }

  /// Returns for how long a move of the writer has been planned, or nullopt if none is.
  std::optional<Duration> planned_for(Tick now) const;

 private:
  ProposalRule choose_proposal_rule(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                    bool proxy_holds, Tick now);
  std::optional<RunSql> next_role(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                  const Member& own) const;

  SessionCloser closer_;
  /// Sessions up to this ID are from the member's time as a reader, so they are read-only and may
  /// stay. 0 if that is not known.
  std::uint64_t floor_ = 0;
  /// The highest version of the writer record that may have named this member.
  std::uint64_t last_as_writer_ = std::numeric_limits<std::uint64_t>::max();
  std::optional<Tick> planned_since_;
  std::optional<Tick> writer_idle_since_;
  std::uint64_t version_ = 0;  // Of the writer record that the two times above are about.
  bool in_flight_ = false;
  Duration repeat_delay_{0};
  Tick not_before_{};
};

}  // namespace skep::agent::routing
