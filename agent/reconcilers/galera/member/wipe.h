// WipeRoom: what `down --wipe-data` adds to the member's room.  Once that has nothing left to take
// off, the data go.
//
// It looks at files alone: after a `down` that kept the data the engine is off, and stays so.

#pragma once

#include <memory>

#include "agent/reconcile/reconciler.h"
#include "protocol/node_spec.h"

namespace skep::agent::galera {

class WipeRoom : public Room {
 public:
  WipeRoom(std::unique_ptr<Room> room, protocol::NodeSpec spec);

  std::string_view name() const override { return room_->name(); }
  protocol::Stage stage() const override { return room_->stage(); }
  std::vector<Effect> looks() const override;
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override;
  Result<Decision> decide(std::span<const Answer> seen) const override;
  std::vector<Effect> proof() const override { return room_->proof(); }
  Result<void> proved(std::span<const Answer> seen) const override { return room_->proved(seen); }
  Findings found(std::span<const Answer> seen) const override;

 private:
  std::unique_ptr<Room> room_;
  protocol::NodeSpec spec_;
};

}  // namespace skep::agent::galera
