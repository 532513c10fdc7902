// Attempts: how often in a row the engine did not start one container, in one run of the engine.
//
// Some faults of an engine last as long as it runs, and another try never helps: then it is
// restarted.  Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/reconcile/reconciler.h"
#include "common/result.h"

namespace skep::agent {

/// After so many the engine is restarted.  An attachment takes it 20 s; a manager that is elected
/// late costs one or two.  A worker does not know whether there is one, and gives it minutes.
inline constexpr std::uint32_t kMaxFailedStarts = 3;
inline constexpr std::uint32_t kMaxFailedWorkerStarts = 10;

/// The mend of such a fault.  Disruptive: it ends every container of the node.
Change restart_docker(std::string description);

struct StartAttempts {
  std::uint32_t failed = 0;
  std::string last_container;        // the id of the container that was counted last
  std::string invocation;  // of the engine
};

std::string to_text(const StartAttempts& attempts);

/// From their file and the engine's unit.  What was counted in another run of the engine counts no
/// more.
Result<StartAttempts> read_attempts(const EffectResult& file, const EffectResult& unit);

/// Counts that this container did not start, in the file at `path`; restarts the engine after
/// `most` in a row (disruptive), with `words`.  Nothing where it was counted and others may follow.
std::optional<Change> handle_failed_start(const StartAttempts& attempts, const docker::Container& container,
                                    std::string_view path, const std::string& description,
                                    std::uint32_t limit = kMaxFailedStarts);

/// So many starts in a row that ended like this one tell that the engine attaches nothing any more,
/// for as long as it runs: seen after a power cut of all, after a full disk, and after the manager
/// that it spoke to had died (12 tries of 20 s each, and no end).  Nothing: this end tells no such
/// thing.  A swarm without a leader attaches nothing either, of which only managers know.
std::optional<std::uint32_t> attach_failure_limit(const docker::Container& container,
                                                    const docker::Info& info);

}  // namespace skep::agent
