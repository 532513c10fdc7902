// LayerRoom: a room of `down` whose work needs the engine, made safe to ask after the engine is
// off.
//
// `down` takes the engine's own layer off last.  From then on no other room has anything to take
// off, and none may ask a stopped engine or start it; before that an engine that does not run (the
// machine has just booted) is started once more, since its containers and its place in the swarm
// are still there; and one that hangs is restarted.
//
// An engine without that layer, on a host whose volumes were never mounted, and whose package did
// not come with Skep, is somebody's own: `up` was refused there.  It is left as it is, with its
// containers and its swarm, also while it starts; and so it is while nobody can tell whose it is.

#pragma once

#include <memory>
#include <string>

#include "agent/reconcile/reconciler.h"

namespace skep::agent {

/// A file that stands for as long as there is something to take off.
struct Mark {
  std::string path;
  /// What it says counts, too.
  bool (*stands)(const std::string& text) = [](const std::string& /*text*/) { return true; };
};

class LayerRoom : public Room {
 public:
  /// The engine's own room has more to take off than the mark tells.
  enum class Needs : std::uint8_t { Nothing, Engine, NoMark };

  /// `hangs`: EngineSilence.
  LayerRoom(std::unique_ptr<Room> room, Mark mark, Needs needs, bool hangs);

  std::string_view name() const override { return room_->name(); }
  protocol::Stage stage() const override { return room_->stage(); }
  std::vector<Effect> looks() const override;
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override;
  Result<Decision> decide(std::span<const Answer> seen) const override;
  std::vector<Effect> proof() const override;
  Result<void> proved(std::span<const Answer> seen) const override;
  Findings found(std::span<const Answer> seen) const override;

 private:
  std::unique_ptr<Room> room_;
  Mark mark_;
  Needs needs_;
  bool hangs_;
};

}  // namespace skep::agent
