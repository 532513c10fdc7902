// Event: what reaches the agent's core; Act: what the core wants done about it.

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

/// First event of a life.  The texts are the files as they lie on the disk.
struct Started {
  std::string boot_id;
  protocol::HostFacts facts;
  std::optional<std::string> state_file;  // /var/lib/skep/state.json; nothing: no such file
  std::optional<std::string> spec_file;  // /var/lib/skep/spec
  std::optional<std::string> applied_spec_file;  // kMadePath
  std::string certificate_request;  // PEM
};

/// The dealer's handshake is through: the core says Hello.
struct Connected {};
struct Disconnected {};

/// A message that decoded.  What does not decode, the loop refuses by itself.
struct MessageReceived {
  std::uint64_t sequence = 0;
  protocol::Message message;
};

/// What came of a CarryOut, for each of its effects.  Every CarryOut is answered once.
struct EffectsCompleted {
  EffectId id = 0;
  std::vector<EffectResult> results;
};

/// The last line that the tool behind a CarryOut printed; may be left out at will.
struct EffectProgress {
  EffectId id = 0;
  std::string message;
};

/// A line of a container that is followed, written since that container's last start.
struct LogLine {
  std::string container;
  std::string line;
};

/// From Docker's event stream: "start", "die", "destroy", "oom"...
struct ContainerEvent {
  std::string container;  // its name
  std::string action;
};

/// From the same stream, on a manager: a node of the swarm is there that was not, or is not any
/// more.
struct SwarmEvent {};

/// A unit's ActiveState has changed: "docker.service", "active"; or may have, where it is empty.
struct UnitEvent {
  std::string unit;
  std::string active;
};

/// A watched file was changed or replaced: "/etc/resolv.conf".
struct FileEvent {
  std::string path;
};

/// The member tells of another view; what it is, a look says.
struct ViewChanged {};

/// Core::due() has come.  One too many does no harm.
struct TimerFired {};

using Event = std::variant<Started, Connected, Disconnected, MessageReceived, EffectsCompleted, EffectProgress, LogLine,
                           ContainerEvent, SwarmEvent, UnitEvent, FileEvent, ViewChanged, TimerFired>;

/// Quick: looks that end within 10 s.  Long: tools, pulls, units, disks: they may take minutes.
/// Member: its quick statements, which an engine that answers nothing does not hold up.
enum class Lane : std::uint8_t { Quick, Long, Member };
constexpr std::size_t kLaneCount = 3;

/// One after another, and answered together: several only where they are looks at one source.
struct ExecuteEffects {
  EffectId id = 0;
  std::vector<Effect> effects;
  Lane lane = Lane::Quick;
};

/// Nobody waits for this order any more: its call of the engine ends soon, answered as one that
/// failed.  Where it has ended, nothing.
struct CancelEffects {
  EffectId id = 0;
};

/// To the coordinator; the loop numbers it.  Given only between Connected and Disconnected.
struct Send {
  protocol::Message message;
};

/// Hand on this container's lines from its last start on, until it ends.
/// Asked again for one that is followed: nothing to do.
struct FollowLog {
  std::string container;
};

/// For the service manager: READY=1 once, and STATUS=words.
struct NotifyReady {
  std::string message;
};

using Action = std::variant<ExecuteEffects, CancelEffects, Send, FollowLog, NotifyReady>;

/// The lane for an effect, by its kind and deadline.
Lane lane_for(const Effect& effect);

}  // namespace skep::agent
