#include "tests/sim/models/fault_profile.h"

#include <algorithm>

namespace skep::sim {

using namespace std::chrono_literals;

namespace {

struct Row {
  Fault fault;
  std::string_view name;
  std::uint64_t least;  // one in so many, or milliseconds from one to the next
  std::uint64_t most;
};

// clang-format off
constexpr std::array<Row, kFaults> kTable{{
    {Fault::AgentDiesAtEffect,    "agent-dies-at-effect",        20,     220},
    {Fault::PowerFailsAtEffect,   "power-fails-at-effect",       40,     440},
    {Fault::CoordinatorDiesAtAct, "coordinator-dies-at-act",     20,     220},
    {Fault::EffectFails,          "effect-fails",                20,     220},
    {Fault::EngineKilled,         "engine-killed",                5,      55},
    {Fault::DatabaseStruck,       "database-fault",               3,      33},
    {Fault::AppliersEnd,          "applier-fails",                3,      33},
    {Fault::DonorsCut,            "donor-interrupted",            1,       8},
    {Fault::SchemaChanges,        "schema-changes",               1,       4},
    {Fault::UuidComesLate,        "uuid-comes-late",              1,       8},
    {Fault::SentMore,             "joiner-ahead",                 1,       8},
    {Fault::MessageLost,          "message-lost",                 5,      65},
    {Fault::MessageLate,          "message-late",                 5,      65},
    {Fault::MessageTwice,         "message-twice",                5,      65},
    {Fault::MessageOvertaken,     "message-overtaken",           10,     100},
    {Fault::SupplierFails,        "provider-fails",               3,      30},
    {Fault::SupplierIsBehind,     "provider-is-stale",            3,      30},
    {Fault::ToolHangs,            "tool-hangs",                  20,     220},
    {Fault::LedgerStruck,         "ledger-write-fault",          20,     220},
    {Fault::AgentKilled,          "agent-killed",             5'000,  60'000},
    {Fault::CoordinatorKilled,    "coordinator-killed",       5'000,  60'000},
    {Fault::CoordinatorPowerCut,  "coordinator-power-cut",   10'000,  90'000},
    {Fault::LedgerDiskFull,       "ledger-disk-full",        15'000,  90'000},
    {Fault::Interrupted,          "command-interrupted",     10'000,  90'000},
    {Fault::PowerCut,             "power-cut",               15'000, 120'000},
    {Fault::AllPowerCut,          "full-power-cut",          30'000, 150'000},
    {Fault::ConnectionCut,        "connection-cut",           3'000,  40'000},
    {Fault::WayToAgentCut,        "link-to-agent-cut",       10'000,  60'000},
    {Fault::WayToCoordinatorCut,  "link-to-coordinator-cut", 10'000,  60'000},
    {Fault::MembersParted,        "network-partition",       15'000,  90'000},
    {Fault::LeftBehind,           "left-behind",             30'000, 150'000},
    {Fault::MachinesGone,         "machines-gone",           30'000, 150'000},
    {Fault::ClockJumps,           "clock-jumps",             10'000,  90'000},
    {Fault::DiskFull,             "disk-full",               15'000,  90'000},
    {Fault::DiskSlow,             "disk-slow",               15'000,  90'000},
    {Fault::EngineHangs,          "engine-hangs",            20'000, 120'000},
    {Fault::EditedByHand,         "edited-by-hand",           5'000,  60'000},
    {Fault::StrangerSpeaks,       "foreign-coordinator",      5'000,  60'000},
    {Fault::SettingsChanged,      "settings-changed",        15'000,  90'000},
    {Fault::WrongNodeNamed,       "wrong-node-named",        15'000, 120'000},
    {Fault::NodeTakenOut,         "node-taken-out",          15'000, 120'000},
    {Fault::SkepUpgraded,         "skep-upgraded",           15'000, 120'000},
    {Fault::SecondOperator,       "second-operator",         15'000,  90'000},
    {Fault::LedgerRestored,       "ledger-restored",         15'000, 120'000},
    {Fault::LedgerLost,           "ledger-lost",             15'000, 120'000},
    {Fault::TakenDown,            "taken-down",                   1,       4},
    {Fault::DataWiped,            "data-wiped",                   1,       6},
    {Fault::NodePaused,           "node-paused",                  1,       6},
    {Fault::RecoveryAsked,        "recovery-asked",               1,       6},
    {Fault::MachineReplaced,      "machine-replaced",             1,       6},
    {Fault::LeftToService,        "unattended",                   1,       2},
}};
// clang-format on

constexpr bool in_order() {
  for (std::size_t i = 0; i < kFaults; ++i) {
    if (kTable[i].fault != static_cast<Fault>(i)) return false;
  }
  return true;
}
static_assert(in_order());

}  // namespace

std::string_view name(Fault fault) {
  return kTable[static_cast<std::size_t>(fault)].name;
}

std::vector<std::string> kinds_of_weather() {
  std::vector<std::string> names;
  for (const Row& row : kTable) names.emplace_back(row.name);
  return names;
}

Weather draw_weather(Chance& chance, const Climate& climate) {
  const auto named = [](const std::vector<std::string>& kinds, Fault fault) {
    return std::ranges::find(kinds, name(fault)) != kinds.end();
  };
  Weather weather;
  if (chance.percent(25)) weather.downs_at_the_end = chance.percent(75) ? 1 : 2;
  if (named(climate.calm, Fault::TakenDown)) weather.downs_at_the_end = 0;
  if (climate.bring_up) weather.downs_at_the_end = 0;
  const bool none = chance.percent(8);  // a calm day, healed from the start
  // A bring-up takes a minute; what comes after it fails less often.
  const bool brief = chance.percent(60) || climate.bring_up;
  const Tick heals = Tick{} + chance.between(5s, brief ? 70s : 240s);
  if (!none) weather.heals = heals;
  // Few kinds, a fair share, or all but one in three of them.
  const std::uint64_t likely = std::array{12U, 12U, 35U, 65U}[chance.below(4)];
  // A kind that is younger than seeds.txt draws aside: a seed without it keeps its history.
  Chance aside(Chance(chance).next());
  for (const Row& row : kTable) {
    const bool is_young = row.fault >= Fault::SchemaChanges && row.fault <= Fault::SentMore;
    Chance& dice = is_young ? aside : chance;
    const std::uint64_t rate = row.least + dice.below(row.most - row.least + 1);
    const bool strikes = dice.percent(likely) && !none;
    const bool is_rough = named(climate.rough, row.fault);
    const bool other_command = row.fault >= Fault::TakenDown || row.fault == Fault::SecondOperator;
    if ((!strikes && !is_rough) || named(climate.calm, row.fault)) continue;
    if (climate.bring_up && other_command) continue;
    weather.rates[static_cast<std::size_t>(row.fault)] = is_rough ? row.least : rate;
  }
  // What they had must have been made before it is lost; long histories are few.
  for (const Fault fault : {Fault::MachinesGone, Fault::MachineReplaced, Fault::LeftToService}) {
    std::uint64_t& rate = weather.rates[static_cast<std::size_t>(fault)];
    const bool too_many = rate > 0 && chance.percent(60);
    if (too_many && !named(climate.rough, fault)) rate = 0;
    if (rate > 0) weather.heals = std::max(weather.heals, Tick{} + chance.between(100s, 240s));
  }
  // Most nights follow a calm day, whose faults come then.
  if (weather.rate(Fault::LeftToService) > 0 && chance.percent(70)) {
    weather.begins = Tick{} + 100s;
    weather.heals = weather.begins + chance.between(20s, 180s);
  }
  if (climate.storm > 0 && !none) weather.heals = Tick{} + std::chrono::minutes(climate.storm);
  return weather;
}

}  // namespace skep::sim
