#include "tests/sim/models/fault_profile.h"

#include <algorithm>

namespace skep::sim {

using namespace std::chrono_literals;

namespace {

struct Row {
  Fault fault;
  std::string_view name;
  std::uint64_t min_period;  // In the units of FaultProfile::rates.
  std::uint64_t max_period;
};

// clang-format off
constexpr std::array<Row, kFaultCount> kTable{{
    {Fault::AgentDiesAtEffect,    "agent-dies-at-effect",        20,     220},
    {Fault::PowerFailsAtEffect,   "power-fails-at-effect",       40,     440},
    {Fault::CoordinatorDiesAtAction, "coordinator-dies-at-act",     20,     220},
    {Fault::EffectFails,          "effect-fails",                20,     220},
    {Fault::EngineKilled,         "engine-killed",                5,      55},
    {Fault::DatabaseFault,       "database-fault",               3,      33},
    {Fault::ApplierFails,          "applier-fails",                3,      33},
    {Fault::DonorInterrupted,            "donor-interrupted",            1,       8},
    {Fault::SchemaChanges,        "schema-changes",               1,       4},
    {Fault::UuidComesLate,        "uuid-comes-late",              1,       8},
    {Fault::JoinerAhead,             "joiner-ahead",                 1,       8},
    {Fault::LostVote,             "lost-vote",                    1,       4},
    {Fault::MessageLost,          "message-lost",                 5,      65},
    {Fault::MessageLate,          "message-late",                 5,      65},
    {Fault::MessageTwice,         "message-twice",                5,      65},
    {Fault::MessageOvertaken,     "message-overtaken",           10,     100},
    {Fault::ProviderFails,        "provider-fails",               3,      30},
    {Fault::ProviderIsStale,     "provider-is-stale",            3,      30},
    {Fault::ToolHangs,            "tool-hangs",                  20,     220},
    {Fault::LedgerWriteFault,         "ledger-write-fault",          20,     220},
    {Fault::AgentKilled,          "agent-killed",             5'000,  60'000},
    {Fault::CoordinatorKilled,    "coordinator-killed",       5'000,  60'000},
    {Fault::CoordinatorPowerCut,  "coordinator-power-cut",   10'000,  90'000},
    {Fault::LedgerDiskFull,       "ledger-disk-full",        15'000,  90'000},
    {Fault::CommandInterrupted,          "command-interrupted",     10'000,  90'000},
    {Fault::PowerCut,             "power-cut",               15'000, 120'000},
    {Fault::FullPowerCut,          "full-power-cut",          30'000, 150'000},
    {Fault::ConnectionCut,        "connection-cut",           3'000,  40'000},
    {Fault::LinkToAgentCut,        "link-to-agent-cut",       10'000,  60'000},
    {Fault::LinkToCoordinatorCut,  "link-to-coordinator-cut", 10'000,  60'000},
    {Fault::NetworkPartition,        "network-partition",       15'000,  90'000},
    {Fault::LeftBehind,           "left-behind",             30'000, 150'000},
    {Fault::MachinesGone,         "machines-gone",           30'000, 150'000},
    {Fault::ClockJumps,           "clock-jumps",             10'000,  90'000},
    {Fault::DiskFull,             "disk-full",               15'000,  90'000},
    {Fault::DiskSlow,             "disk-slow",               15'000,  90'000},
    {Fault::EngineHangs,          "engine-hangs",            20'000, 120'000},
    {Fault::EditedByHand,         "edited-by-hand",           5'000,  60'000},
    {Fault::ForeignCoordinator,       "foreign-coordinator",      5'000,  60'000},
    {Fault::SettingsChanged,      "settings-changed",        15'000,  90'000},
    {Fault::WrongNodeNamed,       "wrong-node-named",        15'000, 120'000},
    {Fault::NodeTakenOut,         "node-taken-out",          15'000, 120'000},
    {Fault::SkepUpgraded,         "skep-upgraded",           15'000, 120'000},
    {Fault::SecondOperator,       "second-operator",         15'000,  90'000},
    {Fault::LedgerRestored,       "ledger-restored",         15'000, 120'000},
    {Fault::LedgerLost,           "ledger-lost",             15'000, 120'000},
    {Fault::MemberReadOnly,       "member-read-only",        15'000,  90'000},
    {Fault::ClientPortBlocked,    "client-port-blocked",     15'000,  90'000},
    {Fault::TablesDamaged,        "tables-damaged",          30'000, 120'000},
    {Fault::SchemaDiffers,        "schema-differs",          15'000,  90'000},
    {Fault::TakenDown,            "taken-down",                   1,       4},
    {Fault::DataWiped,            "data-wiped",                   1,       6},
    {Fault::NodePaused,           "node-paused",                  1,       6},
    {Fault::RecoveryAsked,        "recovery-asked",               1,       6},
    {Fault::MachineReplaced,      "machine-replaced",             1,       6},
    {Fault::Unattended,        "unattended",                   1,       2},
    {Fault::RestartAsked,         "restart-asked",                1,       4},
    {Fault::ClusterScaled,        "cluster-scaled",               1,       4},
    {Fault::ServerReconfigured,   "server-reconfigured",          1,       4},
    {Fault::ServerUpgraded,       "server-upgraded",              1,       4},
    {Fault::AdminCommand,         "admin-command",                1,       4},
    {Fault::OperationAborted,     "operation-aborted",            8,      30},
    {Fault::RotationAsked,        "rotation-asked",               1,       4},
    {Fault::RestoreAsked,         "restore-asked",                1,       4},
    {Fault::MemberSlow,           "member-slow",             15'000,  90'000},
    {Fault::ConsulDamaged,        "consul-damaged",          20'000,  90'000},
    {Fault::AgentStateLost,       "agent-state-lost",        20'000,  90'000},
    {Fault::DataCorrupt,          "data-corrupt",            20'000,  90'000},
    {Fault::LinkFlaps,            "link-flaps",              20'000,  90'000},
}};
// clang-format on

constexpr bool is_table_ordered() {
  for (std::size_t i = 0; i < kFaultCount; ++i) {
    if (kTable[i].fault != static_cast<Fault>(i)) return false;
  }
  return true;
}
static_assert(is_table_ordered());

bool is_listed(const std::vector<std::string>& kinds, Fault fault) {
  return std::ranges::find(kinds, fault_name(fault)) != kinds.end();
}

/// Operations make a run long, so few runs keep them. Their faults start after the bring-up.
void adjust_for_operations(FaultProfile& profile, Rng& rng, const FaultOptions& options) {
  for (const Fault fault : {Fault::MachineReplaced, Fault::RestartAsked, Fault::ClusterScaled,
                            Fault::ServerReconfigured, Fault::ServerUpgraded, Fault::AdminCommand,
                            Fault::RotationAsked, Fault::RestoreAsked}) {
    std::uint64_t& rate = profile.rates[static_cast<std::size_t>(fault)];
    const Duration duration = rng.between(30s, 200s);
    if (rng.percent(85) && !is_listed(options.boosted, fault)) rate = 0;
    if (rate == 0) continue;
    profile.faults_start = Tick{} + 100s;
    profile.faults_end = profile.faults_start + duration;
  }
}

bool is_possible(Fault fault, const FaultOptions& options) {
  const bool needs_boost = fault >= Fault::ConsulDamaged;
  return !is_listed(options.disabled, fault) && (!needs_boost || is_listed(options.boosted, fault));
}

}  // namespace

std::string_view fault_name(Fault fault) {
  return kTable[static_cast<std::size_t>(fault)].name;
}

std::vector<std::string> all_fault_names() {
  std::vector<std::string> names;
  for (const Row& row : kTable) names.emplace_back(row.name);
  return names;
}

std::vector<std::string> possible_faults(const FaultOptions& options) {
  std::vector<std::string> names;
  for (const Row& row : kTable) {
    if (is_possible(row.fault, options)) names.emplace_back(row.name);
  }
  return names;
}

FaultProfile random_fault_profile(Rng& rng, const FaultOptions& options) {
  FaultProfile profile;
  if (rng.percent(25)) profile.final_down_cycles = rng.percent(75) ? 1 : 2;
  if (is_listed(options.disabled, Fault::TakenDown)) profile.final_down_cycles = 0;
  if (options.bring_up) profile.final_down_cycles = 0;
  const bool fault_free = rng.percent(8);
  // Favor the first minute: it covers the bring-up, where most bugs are found.
  const bool brief = rng.percent(60) || options.bring_up;
  const Tick faults_end = Tick{} + rng.between(5s, brief ? 70s : 240s);
  if (!fault_free) profile.faults_end = faults_end;
  // Enable a few kinds of fault, a third of them, or two thirds.
  const std::uint64_t enable_percent = std::array{12U, 12U, 35U, 65U}[rng.below(4)];
  // Newer faults use a side generator, so that older regression seeds keep their runs.
  Rng side_rng(Rng(rng).next());
  Rng vote_rng(~Rng(rng).next());
  for (const Row& row : kTable) {
    const bool added_later =
        (row.fault >= Fault::SchemaChanges && row.fault <= Fault::JoinerAhead) ||
        (row.fault > Fault::LedgerLost && row.fault < Fault::TakenDown) ||
        row.fault > Fault::Unattended;
    const bool added_last = row.fault == Fault::LostVote || row.fault >= Fault::MemberSlow;
    Rng& source = added_last ? vote_rng : added_later ? side_rng : rng;
    const std::uint64_t rate = row.min_period + source.below(row.max_period - row.min_period + 1);
    const bool enabled = source.percent(enable_percent) && !fault_free;
    const bool is_boosted = is_listed(options.boosted, row.fault);
    const bool other_command = row.fault >= Fault::TakenDown || row.fault == Fault::SecondOperator;
    if ((!enabled && !is_boosted) || !is_possible(row.fault, options)) continue;
    if (options.bring_up && other_command) continue;
    profile.rates[static_cast<std::size_t>(row.fault)] = is_boosted ? row.min_period : rate;
  }
  // These faults need a running cluster and therefore a long run. Keep such runs rare.
  for (const Fault fault : {Fault::MachinesGone, Fault::Unattended}) {
    std::uint64_t& rate = profile.rates[static_cast<std::size_t>(fault)];
    const bool dropped = rate > 0 && rng.percent(60);
    if (dropped && !is_listed(options.boosted, fault)) rate = 0;
    if (rate > 0)
      profile.faults_end = std::max(profile.faults_end, Tick{} + rng.between(100s, 240s));
  }
  if (profile.rate(Fault::Unattended) == 0)
    profile.rates[static_cast<std::size_t>(Fault::MemberSlow)] = 0;
  // Usually let the bring-up finish undisturbed, so that the faults hit the unattended cluster.
  if (profile.rate(Fault::Unattended) > 0 && rng.percent(70)) {
    profile.faults_start = Tick{} + 100s;
    profile.faults_end = profile.faults_start + rng.between(20s, 180s);
  }
  adjust_for_operations(profile, side_rng, options);
  if (options.fault_minutes > 0 && !fault_free)
    profile.faults_end = Tick{} + std::chrono::minutes(options.fault_minutes);
  return profile;
}

}  // namespace skep::sim
