// The kinds of fault, and the profile that says how often and when one run injects them.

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
  // Injected by the models, at one in N opportunities.
  AgentDiesAtEffect,
  PowerFailsAtEffect,
  CoordinatorDiesAtAction,
  EffectFails,
  EngineKilled,  ///< During a mutating call, and without container events.
  DatabaseFault,
  ApplierFails,      ///< A joiner cannot read a write set and stops applying.
  DonorInterrupted,  ///< All other nodes lose power during a joiner's IST.
  SchemaChanges,     ///< A member dies during a schema change.
  UuidComesLate,     ///< A joiner briefly reports no state UUID after its SST.
  JoinerAhead,       ///< A joiner has received a write set that the cluster drops.
  LostVote,          ///< A member dies or shuts down just after losing a consistency vote.
  MessageLost,
  MessageLate,
  MessageTwice,
  MessageOvertaken,
  ProviderFails,
  ProviderIsStale,  ///< The provider repeats its previous machine list.
  ToolHangs,        ///< Until a timeout. The tool may or may not have done its work.
  LedgerWriteFault,
  // Injected by FaultInjector, about every N milliseconds.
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
  LeftBehind,    ///< A member is evicted, and the others crash just as it returns.
  MachinesGone,  ///< Some machines are off or unreachable for minutes.
  ClockJumps,
  DiskFull,
  DiskSlow,
  EngineHangs,  ///< Docker or its swarm component is stuck until it is restarted.
  EditedByHand,
  ForeignCoordinator,
  SettingsChanged,
  WrongNodeNamed,  ///< A node is temporarily misspelled in skep.yaml.
  NodeTakenOut,    ///< A node is temporarily removed from skep.yaml.
  SkepUpgraded,    ///< The coordinator's version changes and differs from the agents'.
  SecondOperator,  ///< Interrupts the running command and runs the opposite one.
  LedgerRestored,  ///< An old backup replaces the ledger.
  LedgerLost,      ///< An empty ledger replaces the ledger.
  MemberReadOnly,
  ClientPortBlocked,  ///< A firewall drops the other nodes' connections to one member.
  TablesDamaged,      ///< An administrator changes the routing tables.
  SchemaDiffers,      ///< One member has a table that the others lack.
  // Chosen by the operator, at one in N idle turns.
  TakenDown,
  DataWiped,  ///< Only together with a `down`.
  NodePaused,
  RecoveryAsked,       ///< `skep recover`, whether it is needed or not.
  MachineReplaced,     ///< `skep replace`.
  Unattended,          ///< Only `skep serve` runs; see unattended_period.h.
  RestartAsked,        ///< `skep restart`.
  ClusterScaled,       ///< A node is added or removed.
  ServerReconfigured,  ///< MariaDB gets new settings, which may be wrong.
  ServerUpgraded,      ///< MariaDB moves to the next release series.
  AdminCommand,        ///< A switchover, a resync, or a change of accounts.
  OperationAborted,    ///< At one in N turns during an operation.
  RotationAsked,       ///< `skep rotate`.
  RestoreAsked,        ///< `skep restore`.

  // Injected like the timed faults above, in runs that have unattended periods.
  MemberSlow,  ///< A member causes flow control. If it is ejected, another may crash.

  // Timed faults that damage what a node can rebuild.
  ConsulDamaged,   ///< Consul's Raft log is overwritten, and the member is killed.
  AgentStateLost,  ///< The agent's state file is overwritten.

  // Timed faults that the service acts on. They need `unattended` too.
  DataCorrupt,  ///< For a while, a member cannot read a table, or cannot start on its files.
  LinkFlaps,    ///< A node's link keeps failing for a few seconds, and commits pause each time.
};
inline constexpr std::size_t kFaultCount = static_cast<std::size_t>(Fault::LinkFlaps) + 1;

/// Returns the name that the command line uses for the fault.
std::string_view fault_name(Fault fault);
std::vector<std::string> all_fault_names();

struct FaultProfile {
  std::array<std::uint64_t, kFaultCount> rates{};  ///< N for each Fault, or 0 if disabled.
  int final_down_cycles = 0;  ///< Number of `down` and `up` cycles after the faults end.
  Tick faults_start{};
  Tick faults_end{};

  std::uint64_t rate(Fault fault) const { return rates[static_cast<std::size_t>(fault)]; }
  bool faults_active(Tick now) const { return now < faults_end; }
};

/// Command-line constraints on the fault profile. Faults are listed by name.
struct FaultOptions {
  std::vector<std::string> disabled;
  std::vector<std::string> boosted;  ///< Enabled in every run, at their highest rate.
  std::int64_t fault_minutes = 0;    ///< 0 selects a random duration of a few minutes.
  bool slow_work =
      false;  ///< With an operation: its transfers, recoveries and shutdowns take hours.
  bool bring_up = false;  ///< Simulate one bring-up and no other command.
};

/// Returns the names of the faults that a run with these options may inject.
std::vector<std::string> possible_faults(const FaultOptions& options);

/// Draws a profile that satisfies `options`.
FaultProfile random_fault_profile(Rng& rng, const FaultOptions& options);

}  // namespace skep::sim
