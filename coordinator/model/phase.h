// Phase: how far the coordinator has come with one node before its agent speaks, as a table.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace skep::coordinator {

enum class Phase : std::uint8_t {
  Unknown,    // the provider has not been asked yet
  Absent,     // no machine, or it is off
  Booting,    // it runs; ssh is tried
  Reachable,  // ssh answers with the pinned host key
  Enrolled,   // its agent's key is pinned; it should dial
  Online,   // it is connected and heard
  Lost,       // it was heard, and is silent
  Refused,    // a person must act
};

enum class PhaseEvent : std::uint8_t {
  MachineOff,  // the provider has none of this name, or it is off
  MachineOn,   // it runs, and no agent of ours is known on it
  EnrolledMachineOn,    // it runs, and the ledger knows its agent's key
  SshConnected,     // an ssh handshake succeeded
  Installed,   // the agent was installed and its key pinned
  Hello,       // its agent said Hello
  Silence,     // no word in time
  AgentOutdated,  // its agent is not of the build that would be installed
  Refusal,     // a call or the agent says that a person must act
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
    PhaseTransition{Unknown,   MachineOff, Absent,    "no machine runs"                       },
    PhaseTransition{Unknown,   MachineOn,  Booting,   "ssh is tried"                          },
    PhaseTransition{Unknown,   EnrolledMachineOn,   Enrolled,  "its agent is known, and is to dial"    },
    PhaseTransition{Unknown,   Hello,      Online,  "its agent speaks"                      },
    PhaseTransition{Unknown,   Refusal,    Refused,   "a person must act"                     },
    PhaseTransition{Absent,    MachineOn,  Booting,   "the machine was started"               },
    PhaseTransition{Absent,    EnrolledMachineOn,   Booting,   "the machine was started again"         },
    PhaseTransition{Absent,    Hello,      Online,  "its agent speaks"                      },
    PhaseTransition{Absent,    Refusal,    Refused,   "a person must act"                     },
    PhaseTransition{Booting,   MachineOff, Absent,    "the machine went off"                  },
    PhaseTransition{Booting,   SshConnected,    Reachable, "ssh answers"                           },
    PhaseTransition{Booting,   Hello,      Online,  "its agent speaks"                      },
    PhaseTransition{Booting,   Refusal,    Refused,   "a person must act"                     },
    PhaseTransition{Reachable, MachineOff, Absent,    "the machine went off"                  },
    PhaseTransition{Reachable, Installed,  Enrolled,  "its agent is installed"                },
    PhaseTransition{Reachable, Hello,      Online,  "its agent speaks"                      },
    PhaseTransition{Reachable, Refusal,    Refused,   "a person must act"                     },
    PhaseTransition{Enrolled,  MachineOff, Absent,    "the machine went off"                  },
    PhaseTransition{Enrolled,  Silence,    Booting,   "its agent does not dial"               },
    PhaseTransition{Enrolled,  Hello,      Online,  "its agent speaks"                      },
    PhaseTransition{Enrolled,  Refusal,    Refused,   "a person must act"                     },
    PhaseTransition{Online,  AgentOutdated, Reachable, "its agent is of another build"         },
    PhaseTransition{Online,  Silence,    Lost,      "its agent is silent"                   },
    PhaseTransition{Online,  Refusal,    Refused,   "a person must act"                     },
    PhaseTransition{Lost,      MachineOff, Absent,    "the machine went off"                  },
    PhaseTransition{Lost,      EnrolledMachineOn,   Enrolled,  "its agent is known, and is to dial"    },
    PhaseTransition{Lost,      Hello,      Online,  "came back, proves itself again"        },
    PhaseTransition{Lost,      Refusal,    Refused,   "a person must act"                     },
};
// clang-format on

}  // namespace phase_table

inline constexpr const auto& kPhaseTransitions = phase_table::kRows;

/// The one row that holds; null where nothing changes.
constexpr const PhaseTransition* find_transition(Phase from, PhaseEvent event) {
  for (const PhaseTransition& row : kPhaseTransitions) {
    if (row.from == from && row.event == event) return &row;
  }
  return nullptr;
}

// These compare no addresses: GCC 12 with a sanitizer calls that no constant.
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

/// An agent that speaks is heard whatever was thought of its machine, except where a person must
/// act.
constexpr bool always_handles_hello_and_refusal() {
  for (const PhaseTransition& row : kPhaseTransitions) {
    if (row.from != Phase::Online && count_transitions(row.from, PhaseEvent::Hello) == 0) return false;
    if (count_transitions(row.from, PhaseEvent::Refusal) == 0) return false;
  }
  return true;
}

static_assert(has_unique_transitions());
static_assert(always_handles_hello_and_refusal());

std::string_view to_string(Phase phase);
std::string_view to_string(PhaseEvent event);

/// The table as text, for the golden print-out.
std::string format_phase_table();

}  // namespace skep::coordinator
