// PurgeRoom: what `down` adds to the engine's room.  Once that has nothing left to take off,
// packages update the initramfs again, also where their installation never came to its end; with
// --purge those go that came with Skep.
//
// What the disk is read with stays, since the disk does; so does what another package needs.

#pragma once

#include <memory>

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/packages/names.h"

namespace skep::agent::packages {

class PurgeRoom : public Room {
 public:
  PurgeRoom(std::unique_ptr<Room> room, const Context& context);

  std::string_view name() const override { return room_->name(); }
  protocol::Stage stage() const override { return room_->stage(); }
  std::vector<Effect> looks() const override;
  /// Each package by itself: would the package system remove it, and nothing else with it?
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override;
  Result<Decision> decide(std::span<const Answer> seen) const override;
  std::vector<Effect> proof() const override { return room_->proof(); }
  Result<void> proved(std::span<const Answer> seen) const override { return room_->proved(seen); }
  Findings found(std::span<const Answer> seen) const override;

 private:
  std::unique_ptr<Room> room_;  // asks for no further looks
  Backend backend_;
  bool purges_;
  std::size_t ours_;  // looks, before the room's own
};

}  // namespace skep::agent::packages
