// The inputs (Event) and outputs (Action) of the agent's core.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/messages.h"

namespace skep::agent {

using EffectId = std::uint64_t;

/// The first event after the agent starts. Each `*_file` is a file's contents, or nullopt if the
/// file does not exist.
struct Started {
  std::string boot_id;
  protocol::HostFacts facts;
  std::optional<std::string> state_file;         // protocol::kStatePath
  std::optional<std::string> spec_file;          // protocol::kSpecPath
  std::optional<std::string> applied_spec_file;  // kAppliedSpecPath
};

/// The handshake with the coordinator has completed. The core responds with Hello.
struct Connected {};
struct Disconnected {};

/// A decoded message from the coordinator. The event loop itself refuses malformed messages.
struct MessageReceived {
  std::uint64_t sequence = 0;
  protocol::Message message;
};

/// The results of an ExecuteEffects, one for each effect. Delivered exactly once.
struct EffectsCompleted {
  EffectId id = 0;
  std::vector<EffectResult> results;
};

/// The latest output line of a running effect. The runtime may drop these events.
struct EffectProgress {
  EffectId id = 0;
  std::string message;
};

/// A line that a followed container has logged since its last start.
struct LogLine {
  std::string container;
  std::string line;
};

/// A Docker event for a container, with an action such as "start", "die", "destroy" or "oom".
struct ContainerEvent {
  std::string container;  // The name, not the ID.
  std::string action;
};

/// A node was added to the swarm or removed from it. Only managers receive this event.
struct SwarmEvent {};

/// A systemd unit's ActiveState changed to `active`. If `active` is empty, it may have changed.
struct UnitEvent {
  std::string unit;
  std::string active;
};

/// One of watched_files() was modified or replaced.
struct FileEvent {
  std::string path;
};

/// Galera reported a membership change. The core probes the member to learn the new view.
struct ViewChanged {};

/// The time returned by Core::due() has come. Spurious events are harmless.
struct TimerFired {};

using Event = std::variant<Started, Connected, Disconnected, MessageReceived, EffectsCompleted,
                           EffectProgress, LogLine, ContainerEvent, SwarmEvent, UnitEvent,
                           FileEvent, ViewChanged, TimerFired>;

/// The worker thread that executes an effect. Quick is for effects that finish within 10 s, and
/// Long for those that can take minutes. Member is for quick SQL, so that a hung Docker cannot
/// delay it. Task is for all effects of tasks, so that they cannot delay a repair.
/// Precondition and Catalog are for those checks, which may be slow and must delay nothing else.
/// Routing alone runs its effects concurrently, so that a dead peer delays nothing.
enum class Lane : std::uint8_t { Quick, Long, Member, Task, Precondition, Catalog, Routing };
constexpr std::size_t kLaneCount = static_cast<std::size_t>(Lane::Routing) + 1;

/// Executes effects in order and delivers one EffectsCompleted. There are several only if they are
/// probes of the same source.
struct ExecuteEffects {
  EffectId id = 0;
  std::vector<Effect> effects;
  Lane lane = Lane::Quick;
};

/// Aborts the Docker request of an ExecuteEffects, which then completes with an error. Does nothing
/// if the request has already finished.
struct CancelEffects {
  EffectId id = 0;
};

/// Sends a message to the coordinator. The event loop assigns the sequence number. Emitted only
/// between Connected and Disconnected.
struct Send {
  protocol::Message message;
};

/// Delivers a container's log as LogLine events, from its last start until it exits. Does nothing
/// if the container is already being followed.
struct FollowLog {
  std::string container;
};

/// Notifies systemd with STATUS=`message` and, the first time, READY=1.
struct NotifyReady {
  std::string message;
};

using Action = std::variant<ExecuteEffects, CancelEffects, Send, FollowLog, NotifyReady>;

/// Chooses the lane for an effect from its type and timeout.
Lane lane_for(const Effect& effect);

}  // namespace skep::agent
