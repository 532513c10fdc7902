// How the position of a member that does not run is found, without starting it.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/position/facts.h"
#include "common/result.h"

namespace skep::agent::position {

struct Desired {
  protocol::NodeSpec spec;
  protocol::HostFacts host;
  Epoch promised_epoch = 0;
};

/// Whether somebody will ask for the position: a member that is to run finds
/// its own at its start, unless a new round of recovery is wanted.
bool needs_position(const Facts& facts, const Desired& desired);

/// The position as far as it is known now.
std::optional<database::Position> known_position(const Facts& facts, const Desired& desired);

/// Code::Refused: the recovery itself says that no position can be found.
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// Classifies the data directory. Never returns Unknown.
protocol::DataState classify_data(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::census
