// The state machine for the connection to a node, from no machine to an online agent. This phase is
// separate from the node's stage (protocol/stage.h), which says how far its setup has come. A key
// is pinned once it is stored in the ledger (the coordinator's database); no other is accepted.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace skep::coordinator {

enum class Phase : std::uint8_t {
  Unknown,    // The provider has not been asked yet.
  Absent,     // The machine does not exist or is off.
  Booting,    // The machine is running, but SSH does not work yet.
  Reachable,  // SSH works, with the pinned host key.
  Enrolled,   // The agent's key is pinned, but it has not connected.
  Online,     // The agent is connected.
  Lost,       // The agent has stopped reporting.
  Refused,    // The operator must act.
};

enum class PhaseEvent : std::uint8_t {
  MachineOff,         // The machine does not exist or is off.
  MachineOn,          // The machine is running, and the ledger has no agent key for it.
  EnrolledMachineOn,  // The machine is running, and the ledger has its agent key.
  SshConnected,       // An SSH handshake succeeded.
  Installed,          // The agent was installed and its key pinned.
  Hello,              // The agent sent a Hello.
  Silence,            // The agent sent nothing within the timeout.
  AgentOutdated,      // The agent's build differs from the one we would install.
  KeysReplaced,       // The coordinator has a key that the agent does not know yet.
  Refusal,            // A call or the agent reported a problem that needs the operator.
};

struct PhaseTransition {
  Phase from;
  PhaseEvent event;
  Phase to;
  std::string_view message;
};

namespace phase_table {

using enum Phase;
using enum PhaseEvent;

// clang-format off
inline constexpr std::array kRows{
    PhaseTransition{Unknown,   MachineOff,        Absent,    "the machine is not running"},
    PhaseTransition{Unknown,   MachineOn,         Booting,   "waiting for SSH"},
    PhaseTransition{Unknown,   EnrolledMachineOn, Enrolled,  "waiting for the agent to connect"},
    PhaseTransition{Unknown,   Hello,             Online,    "the agent is online"},
    PhaseTransition{Unknown,   Refusal,           Refused,   "operator action is required"},
    PhaseTransition{Absent,    MachineOn,         Booting,   "the machine was started"},
    PhaseTransition{Absent,    EnrolledMachineOn, Booting,   "the machine was restarted"},
    PhaseTransition{Absent,    Hello,             Online,    "the agent is online"},
    PhaseTransition{Absent,    Refusal,           Refused,   "operator action is required"},
    PhaseTransition{Booting,   MachineOff,        Absent,    "the machine was powered off"},
    PhaseTransition{Booting,   SshConnected,      Reachable, "SSH is available"},
    PhaseTransition{Booting,   Hello,             Online,    "the agent is online"},
    PhaseTransition{Booting,   Refusal,           Refused,   "operator action is required"},
    PhaseTransition{Reachable, MachineOff,        Absent,    "the machine was powered off"},
    PhaseTransition{Reachable, Installed,         Enrolled,  "the agent is installed"},
    PhaseTransition{Reachable, Hello,             Online,    "the agent is online"},
    PhaseTransition{Reachable, Refusal,           Refused,   "operator action is required"},
    PhaseTransition{Enrolled,  MachineOff,        Absent,    "the machine was powered off"},
    PhaseTransition{Enrolled,  Silence,           Booting,   "the agent has not connected"},
    PhaseTransition{Enrolled,  Hello,             Online,    "the agent is online"},
    PhaseTransition{Enrolled,  KeysReplaced,      Reachable, "the agent is getting new keys"},
    PhaseTransition{Enrolled,  Refusal,           Refused,   "operator action is required"},
    PhaseTransition{Online,    AgentOutdated,     Reachable, "the agent needs an upgrade"},
    PhaseTransition{Online,    Silence,           Lost,      "the agent is not responding"},
    PhaseTransition{Online,    KeysReplaced,      Reachable, "the agent is getting new keys"},
    PhaseTransition{Online,    Refusal,           Refused,   "operator action is required"},
    PhaseTransition{Lost,      MachineOff,        Absent,    "the machine was powered off"},
    PhaseTransition{Lost,      EnrolledMachineOn, Enrolled,  "waiting for the agent to connect"},
    PhaseTransition{Lost,      Hello,             Online,    "the agent is back online"},
    PhaseTransition{Lost,      KeysReplaced,      Reachable, "the agent is getting new keys"},
    PhaseTransition{Lost,      Refusal,           Refused,   "operator action is required"},
};
// clang-format on

}  // namespace phase_table

inline constexpr const auto& kPhaseTransitions = phase_table::kRows;

/// Returns the transition, or null if the event does not change this phase.
constexpr const PhaseTransition* find_transition(Phase from, PhaseEvent event) {
  for (const PhaseTransition& row : kPhaseTransitions) {
    if (row.from == from && row.event == event) return &row;
  }
  return nullptr;
}

// Avoids find_transition(): with sanitizers, GCC 12 cannot compare pointers at compile time.
constexpr std::size_t count_transitions(Phase from, PhaseEvent event) {
  std::size_t count = 0;
  for (const PhaseTransition& row : kPhaseTransitions) {
    if (row.from == from && row.event == event) ++count;
  }
  return count;
}

constexpr bool has_unique_transitions() {
  for (const PhaseTransition& row : kPhaseTransitions) {
    if (count_transitions(row.from, row.event) != 1) return false;
  }
  return true;
}

/// Returns whether a Hello and a refusal take effect in every phase except Refused, which is final.
constexpr bool always_handles_hello_and_refusal() {
  for (const PhaseTransition& row : kPhaseTransitions) {
    if (row.from != Phase::Online && count_transitions(row.from, PhaseEvent::Hello) == 0)
      return false;
    if (count_transitions(row.from, PhaseEvent::Refusal) == 0) return false;
  }
  return true;
}

static_assert(has_unique_transitions());
static_assert(always_handles_hello_and_refusal());

std::string_view to_string(Phase phase);
std::string_view to_string(PhaseEvent event);

}  // namespace skep::coordinator
