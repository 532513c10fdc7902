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
  CoordinatorDiesAtAction,
  EffectFails,
  EngineKilled,  // at a call that changes something; no event tells what ended with it
  DatabaseFault,
  ApplierFails,    // a joiner cannot read a write set, and applies none any more
  DonorInterrupted,      // all others lose their power while it takes in what it missed
  SchemaChanges,  // while a member is killed, or loses its power
  UuidComesLate,  // a joiner answers after its whole copy, and names no state UUID yet
  JoinerAhead,       // a joiner has received a write set that those who serve drop
  MessageLost,
  MessageLate,
  MessageTwice,
  MessageOvertaken,
  ProviderFails,
  ProviderIsStale,  // tells what it told before
  ToolHangs,         // until its silence or its deadline ends it, done by half or not at all
  LedgerWriteFault,
  // By time: every so often.
  AgentKilled,
  CoordinatorKilled,
  CoordinatorPowerCut,
  LedgerDiskFull,
  CommandInterrupted,
  PowerCut,
  FullPowerCut,
  ConnectionCut,
  LinkToAgentCut,
  LinkToCoordinatorCut,
  NetworkPartition,
  LeftBehind,    // parted until the others have gone on without it, who end as it comes back
  MachinesGone,  // for a long time: some lose their power, and often all others for a moment
  ClockJumps,
  DiskFull,
  DiskSlow,
  EngineHangs,  // answers nothing, or nothing of its swarm, or lost it, until it is restarted
  EditedByHand,
  ForeignCoordinator,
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
  Unattended,    // he leaves, and it watches (night.h)
};
inline constexpr std::size_t kFaultCount = static_cast<std::size_t>(Fault::Unattended) + 1;

std::string_view fault_name(Fault fault);
std::vector<std::string> all_fault_names();

struct FaultProfile {
  std::array<std::uint64_t, kFaultCount> rates{};  // 0: never
  int final_down_cycles = 0;                    // after healing, each with an `up` behind it
  Tick faults_start{};                               // no fault strikes before
  Tick faults_end{};                                // no fault strikes from here on

  std::uint64_t rate(Fault fault) const { return rates[static_cast<std::size_t>(fault)]; }
  bool faults_active(Tick now) const { return now < faults_end; }
};

/// What is asked of every history's weather, by the names of the kinds.
struct FaultOptions {
  std::vector<std::string> disabled;   // never strike
  std::vector<std::string> boosted;  // strike in each, as often as they may
  std::int64_t fault_minutes = 0;          // minutes of faults; 0: as drawn, a few
  bool bring_up = false;           // alone: faults for as long as one takes, and no other command
};

/// Some histories are calm in everything but one thing, some in everything that is named.
FaultProfile random_fault_profile(Rng& rng, const FaultOptions& options);

}  // namespace skep::sim
