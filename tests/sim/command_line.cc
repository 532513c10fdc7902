#include "tests/sim/command_line.h"

#include <fstream>
#include <map>
#include <string_view>

#include "common/strings.h"
#include "tests/sim/changes.h"

namespace skep::sim {
namespace {

const std::map<std::string, InjectedBug> kInjectableBugs{
    {"intent-is-dropped", InjectedBug::IntentIsDropped},
    {"disk-looks-empty", InjectedBug::DiskLooksEmpty},
    {"data-looks-empty", InjectedBug::DataLooksEmpty},
    {"position-is-stale", InjectedBug::PositionIsStale},
};

const std::map<std::string, Interruption> kInterruptions{
    {"--crash-before", Interruption::CrashBefore},
    {"--crash-after", Interruption::CrashAfter},
    {"--abort-after", Interruption::AbortAfter},
};

bool parse_fault_list(const std::string& value, std::vector<std::string>& faults) {
  for (const std::string& fault : split(value, ',')) {
    if (!contains(all_fault_names(), fault)) return false;
    faults.push_back(fault);
  }
  return true;
}

/// Accepts "3" or "3-5".
bool parse_node_range(const std::string& value, Options& options) {
  const auto bounds = split(value, '-');
  if (bounds.empty() || bounds.size() > 2) return false;
  return parse_integer_into(bounds.front(), options.min_nodes) &&
         parse_integer_into(bounds.back(), options.max_nodes) && options.min_nodes > 0 &&
         options.min_nodes <= options.max_nodes;
}

bool* find_flag(const std::string& name, CommandLine& command) {
  if (name == "--trace") return &command.trace;
  if (name == "--expect-failure") return &command.expect_failure;
  if (name == "--no-checks") return &command.options.no_checks;
  if (name == "--standby") return &command.options.standby;
  if (name == "--slow-work") return &command.options.faults.slow_work;
  if (name == "--bring-up") return &command.options.faults.bring_up;
  return nullptr;
}

bool apply_option(const std::string& name, const std::string& value, CommandLine& command) {
  FaultOptions& profile = command.options.faults;
  if (name == "--runs") return parse_integer_into(value, command.runs);
  if (name == "--jobs") return parse_integer_into(value, command.jobs) && command.jobs > 0;
  if (name == "--nodes") return parse_node_range(value, command.options);
  if (name == "--disable") return parse_fault_list(value, profile.disabled);
  if (name == "--boost") return parse_fault_list(value, profile.boosted);
  if (name == "--fault-minutes") {
    return parse_integer_into(value, profile.fault_minutes) && profile.fault_minutes > 0;
  }
  if (name == "--seed") {
    command.has_seed = true;
    return parse_integer_into(value, command.options.seed);
  }
  if (name == "--swarm") {
    command.options.swarm = protocol::parse_enum<protocol::SwarmKind>(value);
    return command.options.swarm.has_value();
  }
  if (name == "--regressions") {
    command.regressions_file = value;
    return true;
  }
  if (name == "--safe-stops") {
    command.safe_stops_file = value;
    return true;
  }
  if (name == "--only") {
    if (!parse_fault_list(value, profile.boosted)) return false;
    profile.disabled = all_fault_names();
    for (const std::string& fault : profile.boosted) std::erase(profile.disabled, fault);
    return true;
  }
  if (name == "--operation") {
    command.options.operation = value;
    return value == kAllChanges || find_change(value) != nullptr;
  }
  if (kInterruptions.contains(name)) {
    command.options.interruption = kInterruptions.at(name);
    return parse_integer_into(value, command.options.interrupted_write);
  }
  if (name == "--inject-bug" && kInjectableBugs.contains(value)) {
    command.options.injected_bug = kInjectableBugs.at(value);
    command.expect_failure = true;
    return true;
  }
  return false;
}

}  // namespace

const char* const kUsage = R"(Usage: sim --runs N [OPTION...]    Simulate N runs
       sim --seed S [OPTION...]    Replay one run

Options:
  --seed S             First random seed (default: random)
  --nodes MIN[-MAX]    Cluster size (default: 3)
  --swarm KIND         native or classic (default: classic for every fifth seed)
  --jobs N             Number of worker processes (default: 1)
  --regressions FILE   Replay the seeds in FILE before the N runs
  --safe-stops FILE    Accept it if one of the runs in FILE does not converge
  --trace              Print every event of a replayed run

Fault profile:
  --boost FAULT,...    Inject these faults at their highest rate
  --disable FAULT,...  Never inject these faults
  --only FAULT,...     Boost these faults and disable all others
  --fault-minutes N    Inject faults for N simulated minutes
  --bring-up           Simulate one bring-up and no other command
  --standby            Run two coordinators, with the faults of tests/sim/standby_test.cc

Testing operations without random faults:
  --operation NAME     Run one of the changes in tests/sim/changes.cc. With --runs, repeat it with
                       every interruption below at every write. NAME can then be "all"
  --slow-work          Make each transfer, recovery and shutdown take one to two hours
  --crash-before N     Kill the coordinator just before its Nth ledger write
  --crash-after N      Kill it just after that write
  --abort-after N      Kill it just after that write, and abort the operation

Testing the simulator:
  --expect-failure     Stop at the first failing run, and exit with 0 only if there is one
  --no-checks          Check neither the invariants nor convergence
  --inject-bug NAME    Break a model and expect a failure. NAME is disk-looks-empty,
                       data-looks-empty, position-is-stale or intent-is-dropped
)";

std::optional<CommandLine> parse_command_line(const std::vector<std::string>& arguments,
                                              CommandLine command) {
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& name = arguments[i];
    if (bool* flag = find_flag(name, command)) {
      *flag = true;
      continue;
    }
    ++i;
    if (i == arguments.size() || !apply_option(name, arguments[i], command)) return std::nullopt;
  }
  if (command.runs == 0 && (!command.has_seed || command.options.operation == kAllChanges))
    return std::nullopt;
  return command;
}

std::string to_arguments(const Options& options) {
  const FaultOptions& profile = options.faults;
  std::string text = "--seed " + std::to_string(options.seed) + " --nodes " +
                     std::to_string(options.min_nodes) + "-" + std::to_string(options.max_nodes);
  if (options.swarm) text += " --swarm " + std::string(to_string(*options.swarm));
  if (!profile.boosted.empty()) text += " --boost " + join(profile.boosted, ",");
  if (!profile.disabled.empty()) text += " --disable " + join(profile.disabled, ",");
  if (profile.fault_minutes > 0)
    text += " --fault-minutes " + std::to_string(profile.fault_minutes);
  if (profile.slow_work) text += " --slow-work";
  if (profile.bring_up) text += " --bring-up";
  if (options.standby) text += " --standby";
  if (options.no_checks) text += " --no-checks";
  if (!options.operation.empty()) text += " --operation " + options.operation;
  if (options.interruption == Interruption::Each) text += " --runs 1";
  for (const auto& [name, interruption] : kInterruptions) {
    if (interruption == options.interruption)
      text += " " + name + " " + std::to_string(options.interrupted_write);
  }
  for (const auto& [name, bug] : kInjectableBugs) {
    if (bug == options.injected_bug) text += " --inject-bug " + name;
  }
  return text;
}

Result<std::vector<Options>> read_runs(const std::string& path, const Options& defaults) {
  std::ifstream file(path);
  if (!file) return Error{Code::Invalid, "cannot read " + path};
  std::vector<Options> runs;
  for (std::string line; std::getline(file, line);) {
    const std::string entry = line.substr(0, line.find('#'));
    if (is_blank(entry)) continue;
    const auto command = parse_command_line(split_fields("--seed " + entry), {.options = defaults});
    if (!command) return Error{Code::Invalid, "invalid line: " + line}.within(path);
    runs.push_back(command->options);
  }
  return runs;
}

}  // namespace skep::sim
