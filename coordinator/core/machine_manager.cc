#include "coordinator/core/machine_manager.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/explanation.h"
#include "common/strings.h"
#include "coordinator/policy/node_number.h"
#include "coordinator/policy/pause.h"

namespace skep::coordinator {
namespace {

/// An agent of another build goes on as it is where so many tries to renew it fail in one run: with
/// the waits between them a line that drops is back by then.
constexpr std::uint32_t kInstallsMost = 5;

/// Where agents cannot dial us they dial a socket of their own host, and ssh brings that here.
constexpr const char* kRelayEndpoint = "ipc:///run/skep/relay.sock";
constexpr const char* kRelayedAddress = "127.0.0.1";

/// Under another name its agent would leave the member that runs there to itself.
Error renamed(const NodeState& node, const NodeId& before, const std::string& file) {
  return {Code::Refused,
          node.machine->private_address + " is " + before.value + ", which " + file +
              " does not name: a host keeps its name, and nothing was changed on "
              "it. Write " +
              before.value + " there again. One that is to go is switched off, and " +
              "forgotten by `skep replace " + before.value + "`, before it is taken out",
          Reason::HostRenamed};
}

}  // namespace

Result<void> MachineManager::on_started() {
  if (run_.request().climbs()) {
    run_.emit(Prepare{});
    return {};
  }
  // Other runs must not create anything at the provider, so they use the recorded environment.
  const Record& record = run_.record();
  if (!record.has(fact::kEnvironmentKnown)) return {};
  return on_prepared({.ground = Ground{.private_subnet = record.get(fact::kPrivateSubnet),
                                       .listen = record.get(fact::kListenAddress),
                                       .dial = record.get(fact::kDialAddress),
                                       .registry = record.get(fact::kRegistry)}});
}

Result<void> MachineManager::on_prepared(const Prepared& event) {
  if (!event.ground) {
    return Error(event.ground.error()).within("prepare the provider's ground");
  }
  run_.set_environment(*event.ground);
  const Ground& ground = run_.environment();
  FactUpdates facts{{fact::kEnvironmentKnown, true},
                    {fact::kListenAddress, ground.listen},
                    {fact::kDialAddress, ground.dial},
                    {fact::kPrivateSubnet, ground.private_subnet},
                    {fact::kRegistry, ground.registry}};
  facts.append(new_numbers(run_.config(), run_.record()));
  const bool known = run_.record().facts.undo_of(facts).empty();
  if (run_.may_write() && !known) run_.save(Put{facts});
  for (const NodeConfig& node : run_.config().nodes) {
    const std::string& key = run_.record().get(fact::kAgentKey.of(node.name));
    if (!key.empty()) run_.emit(Admit{node.name, key});
  }
  run_.emit(Listen{run_.uses_relay() ? kRelayedAddress : ground.listen,
                   static_cast<std::uint16_t>(run_.record().get(fact::kListenPort))});
  return {};
}

Result<void> MachineManager::on_listening(const Listening& event) {
  if (!event.endpoint) {
    // A reader shows what it knows without its agents.
    if (!run_.may_write()) return {};
    return Error(event.endpoint.error()).within("listen for agents");
  }
  run_.set_listening();
  const auto port =
      parse_integer<std::uint64_t>(event.endpoint->substr(event.endpoint->rfind(':') + 1));
  if (run_.may_write() && run_.record().find(fact::kListenPort) != port)
    run_.save(Put{{{fact::kListenPort, port}}});
  for (const NodeState& node : run_.fleet().nodes) {
    if (run_.uses_relay() && node.phase == Phase::Enrolled && node.machine)
      run_.emit(Bridge{*node.machine});
  }
  return {};
}

Result<void> MachineManager::on_described(const Described& event) {
  describing_ = false;
  described_at_ = run_.now().tick;
  if (!event.machines) {
    for (NodeState& node : run_.fleet().nodes) {
      if (node.phase == Phase::Unknown) node.phase_words = one_line(event.machines.error());
    }
    if (event.machines.error().code == Code::Refused) {
      return Error(event.machines.error()).within("describe the machines");
    }
    return {};
  }
  for (NodeState& node : run_.fleet().nodes) {
    const auto machine = std::ranges::find(*event.machines, node.name, &Machine::node);
    // A call under way knows better than a description that was begun before it.
    if (node.calls.busy) continue;
    if (machine == event.machines->end() || !machine->running) {
      if (machine != event.machines->end()) {
        node.machine = *machine;
      } else if (node.machine) {
        node.machine->may_run = false;
      }
      run_.transition(node, Happening::MachineOff);
      continue;
    }
    node.machine = *machine;
    const auto address = fact::kPrivateAddress.of(node.name);
    if (run_.may_write() && !machine->private_address.empty() &&
        run_.record().get(address) != machine->private_address) {
      run_.save(Put{{{address, machine->private_address}}});
    }
    const bool member = run_.record().has(fact::kAgentKey.of(node.name));
    run_.transition(node, member ? Happening::MemberOn : Happening::MachineOn);
  }
  return {};
}

void MachineManager::on_ordered(const Ordered& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->calls.busy = false;
  const Intent* open = run_.record().open(IntentKind::Provision, node->name);
  if (!event.machine) {
    const Error& error = event.machine.error();
    if (error.code == Code::Refused) return run_.refuse(*node, error);
    run_.log_event(node->name, "", EventKind::OrderFailed, one_line(error));
    return failed(node->calls, node->name.value, "order: " + one_line(error), run_.now().tick);
  }
  node->machine = *event.machine;
  if (!event.machine->running) {
    // It comes by itself; the provider says when that takes too long.
    comes(node->calls, run_.now().tick);
    node->moved = run_.now().tick;
    return;
  }
  succeeded(node->calls);
  if (open != nullptr) {
    const std::string address = event.machine->private_address;
    run_.save({Put{{{fact::kPrivateAddress.of(node->name), address}}}, End::done(*open, address)});
  }
  ++changes_;
  run_.log_event(node->name, "", EventKind::MachineRunning, event.machine->kind + " runs");
  const bool member = run_.record().has(fact::kAgentKey.of(node->name));
  run_.transition(*node, member ? Happening::MemberOn : Happening::MachineOn);
}

void MachineManager::on_reached(const Reached& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->calls.busy = false;
  if (!event.answer) {
    const Error& error = event.answer.error();
    if (error.code == Code::Refused) return run_.refuse(*node, error);
    std::string words = "ssh: " + one_line(error);
    // It is tried every few seconds: told where it says something new.
    if (node->calls.words != words) run_.log_event(node->name, "", EventKind::SshFailed, words);
    return failed(node->calls, node->name.value, words, run_.now().tick);
  }
  succeeded(node->calls);
  if (node->phase != Phase::Booting) return;
  run_.log_event(node->name, "", EventKind::SshConnected, "ssh answers");
  run_.transition(*node, Happening::Answers);
}

void MachineManager::on_installed(const Installed& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->calls.busy = false;
  if (!event.enrolled) {
    const Error& error = event.enrolled.error();
    if (error.code == Code::Refused) return run_.refuse(*node, error);
    run_.log_event(node->name, "", EventKind::InstallFailed, one_line(error));
    // Its old agent speaks on, and by that asks for no call.
    node->renewed = ++node->failed_installs >= kInstallsMost;
    return failed(node->calls, node->name.value, "install: " + one_line(error), run_.now().tick);
  }
  const Enrolled& enrolled = *event.enrolled;
  const ClusterId& cluster = enrolled.kept.cluster;
  if (!cluster.empty() && cluster != run_.record().get(fact::kClusterId)) {
    return run_.refuse(*node, {Code::Refused,
                               "the host belongs to another ledger, cluster " + cluster.value +
                                   ": not touched. Work with that one; where it is "
                                   "lost, and the one here is new, move .skep/ledger.db* "
                                   "elsewhere, and `skep adopt` takes its cluster over",
                               Reason::WrongCluster});
  }
  succeeded(node->calls);
  std::vector<Entry> entries{Put{{{fact::kAgentKey.of(node->name), enrolled.agent_key},
                                  {fact::kHostKey.of(node->name), enrolled.host_key}}}};
  if (const Intent* open = run_.record().open(IntentKind::Install, node->name)) {
    entries.push_back(End::done(*open, enrolled.agent_key));
  }
  run_.save(std::move(entries));
  ++changes_;
  run_.emit(Admit{node->name, enrolled.agent_key});
  run_.log_event(node->name, "", EventKind::AgentInstalled, "key pinned");
  run_.transition(*node, Happening::Installed);
}

void MachineManager::start_due_calls() {
  const bool watches = run_.request().aim == Aim::Watch;
  if (describe_is_due(run_.fleet(), describing_, described_at_, run_.now().tick, watches) &&
      (run_.listening() || !run_.request().climbs())) {
    describing_ = true;
    run_.emit(Describe{});
  }
  if (!run_.request().climbs() || !run_.listening()) return;
  upgrade_agents();
  for (const DueCall& one : due(run_.fleet(), run_.now().tick)) {
    // What is gone for good is not started behind a recovery's back.
    const bool missing =
        std::ranges::find(run_.request().missing, one.node) != run_.request().missing.end();
    if (!missing && !paused(run_.record(), one.node)) start_call(one);
  }
}

/// Agents follow the program that commands them: each is installed again once in a run at most, and
/// a few times tried to.
void MachineManager::upgrade_agents() {
  for (NodeState& node : run_.fleet().nodes) {
    const bool due = node.phase == Phase::Speaking && node.other_build && node.machine;
    if (!due || node.renewed || node.calls.busy || paused(run_.record(), node.name)) continue;
    if (run_.now().tick < node.calls.again) continue;
    node.renewed = true;
    run_.transition(node, Happening::OtherBuild);
  }
}

void MachineManager::start_call(const DueCall& one) {
  NodeState& node = *run_.fleet().find(one.node);
  // One that is known by its own name is only renewed, whoever else was at its address once.
  const bool known = run_.record().has(fact::kAgentKey.of(node.name));
  if (one.kind == CallKind::Install && run_.config().provider == ProviderKind::Hosts && !known) {
    for (const NodeId& other : installed_at(run_.record(), node.machine->private_address)) {
      if (run_.fleet().find(other) == nullptr)
        return run_.refuse(node, renamed(node, other, run_.config().path));
    }
  }
  node.calls.busy = true;
  if (one.kind == CallKind::Order) {
    if (run_.record().open(IntentKind::Provision, node.name) == nullptr) {
      run_.save(Begin{{.node = node.name, .params = ProvisionIntent{}, .at = run_.now().utc}});
    }
    if (!node.calls.comes) {
      run_.log_event(node.name, "", EventKind::MachineOrdered,
                     "in " + run_.config().path + ", and not running");
    }
    return run_.emit(Order{node.name});
  }
  Machine machine = *node.machine;
  if (machine.host_key.empty()) machine.host_key = run_.record().get(fact::kHostKey.of(node.name));
  if (one.kind == CallKind::Reach) return run_.emit(Reach{std::move(machine)});
  if (run_.record().open(IntentKind::Install, node.name) == nullptr) {
    run_.save(Begin{{.node = node.name, .params = InstallIntent{}, .at = run_.now().utc}});
  }
  run_.log_event(node.name, "", EventKind::InstallStarted, "");
  Home home{.cluster = run_.record().get(fact::kClusterId),
            .endpoint = run_.uses_relay()
                            ? kRelayEndpoint
                            : "tcp://" + run_.environment().dial + ":" +
                                  std::to_string(run_.record().get(fact::kListenPort)),
            .coordinator_key = coordinator_key_,
            .private_address = machine.private_address};
  if (home.private_address.empty()) {
    home.private_address = run_.record().get(fact::kPrivateAddress.of(node.name));
  }
  run_.emit(Install{std::move(machine), std::move(home)});
}

}  // namespace skep::coordinator
