// Weather: which faults strike this history, how often, and until when.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "tests/sim/rng.h"

namespace skep::sim {

enum class Fault : std::uint8_t {
  // At a place where it may strike: one in so many.
  AgentDiesAtEffect,
  PowerFailsAtEffect,
  CoordinatorDiesAtAct,
  EffectFails,
  EngineKilled,  // at a call that changes something; no event tells what ended with it
  DatabaseStruck,
  AppliersEnd,    // a joiner cannot read a write set, and applies none any more
  DonorsCut,      // all others lose their power while it takes in what it missed
  SchemaChanges,  // while a member is killed, or loses its power
  UuidComesLate,  // a joiner answers after its whole copy, and names no state UUID yet
  SentMore,       // a joiner has received a write set that those who serve drop
  MessageLost,
  MessageLate,
  MessageTwice,
  MessageOvertaken,
  SupplierFails,
  SupplierIsBehind,  // tells what it told before
  ToolHangs,         // until its silence or its deadline ends it, done by half or not at all
  LedgerStruck,
  // By time: every so often.
  AgentKilled,
  CoordinatorKilled,
  CoordinatorPowerCut,
  LedgerDiskFull,
  Interrupted,
  PowerCut,
  AllPowerCut,
  ConnectionCut,
  WayToAgentCut,
  WayToCoordinatorCut,
  MembersParted,
  LeftBehind,    // parted until the others have gone on without it, who end as it comes back
  MachinesGone,  // for a long time: some lose their power, and often all others for a moment
  ClockJumps,
  DiskFull,
  DiskSlow,
  EngineHangs,  // answers nothing, or nothing of its swarm, or lost it, until it is restarted
  EditedByHand,
  StrangerSpeaks,
  SettingsChanged,
  WrongNodeNamed,  // in skep.yaml, until it is seen
  NodeTakenOut,    // of skep.yaml, and written there again
  SkepUpgraded,    // on the operator's side: agents are of a build before
  SecondOperator,  // ends the command of the first and runs the contrary
  LedgerRestored,  // an old copy takes its place, until a command says so
  LedgerLost,      // a new one does
  // By the operator, who has nothing else to do: one in so many times.
  TakenDown,
  DataWiped,  // of those
  NodePaused,
  RecoveryAsked,    // by whoever tries it, at any time
  MachineReplaced,  // by another, empty one, as `skep replace` does it
  LeftToService,    // he leaves, and it watches (night.h)
};
inline constexpr std::size_t kFaults = static_cast<std::size_t>(Fault::LeftToService) + 1;

std::string_view name(Fault fault);
std::vector<std::string> kinds_of_weather();

struct Weather {
  std::array<std::uint64_t, kFaults> rates{};  // 0: never
  int downs_at_the_end = 0;                    // after healing, each with an `up` behind it
  Tick begins{};                               // no fault strikes before
  Tick heals{};                                // no fault strikes from here on

  std::uint64_t rate(Fault fault) const { return rates[static_cast<std::size_t>(fault)]; }
  bool storms(Tick now) const { return now < heals; }
};

/// What is asked of every history's weather, by the names of the kinds.
struct Climate {
  std::vector<std::string> calm;   // never strike
  std::vector<std::string> rough;  // strike in each, as often as they may
  std::int64_t storm = 0;          // minutes of faults; 0: as drawn, a few
  bool bring_up = false;           // alone: faults for as long as one takes, and no other command
};

/// Some histories are calm in everything but one thing, some in everything that is named.
Weather draw_weather(Chance& chance, const Climate& climate);

}  // namespace skep::sim
