// Opens and closes the node's own member to applications' writes. Pure. See README.md.

#pragma once

#include <optional>

#include "agent/clients/site_mark.h"
#include "agent/effects/effect.h"

namespace skep::agent::site {

/// The server's variables.
struct Gate {
  SiteMark mark{};
  bool read_only = false;
  bool tx_read_only = false;

  bool is_open() const { return mark.gate == GateState::Open || mark.gate == GateState::Unmarked; }
};

/// Returns the statements that give the member the mark `wanted`, or nullopt if it has that and is
/// as the mark says. They may have to be repeated. Either change disconnects the applications,
/// because a session keeps the tx_read_only with which it began.
std::optional<RunSql> move_gate(const Gate& gate, const SiteMark& wanted);

}  // namespace skep::agent::site
