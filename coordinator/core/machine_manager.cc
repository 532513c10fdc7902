#include "coordinator/core/machine_manager.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/strings.h"
#include "coordinator/core/ssh_access.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/bringup/node_number.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/standby/revision.h"
#include "coordinator/preflight/targets.h"

namespace skep::coordinator {
namespace {

/// After this many failures in one run, the old agent is left running. With backoff, the attempts
/// outlast a short network outage.
constexpr std::uint32_t kMaxUpgradeAttempts = 5;

/// An agent that cannot reach the coordinator dials this local socket, which SSH forwards.
constexpr const char* kRelayEndpoint = "ipc:///run/skep/relay.sock";
constexpr const char* kRelayedAddress = "127.0.0.1";

/// Returns the approval that this command, or the command that started the operation, was given.
std::string approval_for(const PolicyInput& input, const NodeId& machine) {
  const OrderApproval& requested = input.request.approved_orders();
  if (requested.contains(machine)) return requested.at(machine);
  const Operation* operation = current_operation(input.state);
  if (operation == nullptr || !operation->approved_orders.contains(machine)) return "";
  return operation->approved_orders.at(machine);
}

CredentialVersion coordinator_key_version(const ClusterState& state) {
  constexpr Credential kKind = Credential::CoordinatorKey;
  return {kKind, credential_state(state.facts, kKind).version};
}

/// A standby has to reach the machines without the provider's credential.
void record_ssh_address(RunState& run, const Machine& machine) {
  if (!run.config().capabilities.billed || !run.may_write()) return;
  const auto key = fact::kSshAddress.of(machine.node);
  const std::string address =
      machine.ssh_address == machine.private_address ? "" : machine.ssh_address;
  if (run.state().get(key) != address) run.save(Put{{{key, address}}});
}

bool is_enrollment_due(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kEnrollmentDue.of(node)) && has_agent(state, node);
}

}  // namespace

Result<void> MachineManager::on_started() {
  if (run_.request().brings_up()) {
    run_.emit(PrepareEnvironment{});
    return {};
  }
  // Other runs must not create anything at the provider, so they use the recorded environment.
  const ClusterState& state = run_.state();
  if (!state.has(fact::kEnvironmentKnown)) return {};
  return on_prepared(
      {.environment = ProviderEnvironment{.private_subnet = state.get(fact::kPrivateSubnet),
                                          .listen = state.get(fact::kListenAddress),
                                          .dial = state.get(fact::kDialAddress),
                                          .el_repository = state.get(fact::kElRepository),
                                          .backup_repository = state.get(fact::kBackupServerUrl)}});
}

Result<void> MachineManager::on_prepared(const EnvironmentPrepared& event) {
  if (!event.environment) {
    return Error(event.environment.error()).within("cannot prepare the provider's environment");
  }
  run_.set_environment(*event.environment);
  const ProviderEnvironment& environment = run_.environment();
  FactUpdates facts{{fact::kEnvironmentKnown, true},
                    {fact::kListenAddress, environment.listen},
                    {fact::kDialAddress, environment.dial},
                    {fact::kElRepository, environment.el_repository},
                    {fact::kBackupServerUrl, environment.backup_repository},
                    {fact::kPrivateSubnet, environment.private_subnet}};
  facts.append(assign_node_numbers(run_.config(), run_.state()));
  for (const NodeConfig& node : run_.config().nodes) {
    if (run_.request().brings_up() && run_.state().has(fact::kRosterEntry.of(node.name)))
      facts.add(roster_update(node));
  }
  const bool known = run_.state().facts.undo_of(facts).empty();
  if (run_.may_write() && !known) run_.save(Put{facts});
  for (const NodeConfig& node : run_.config().nodes) {
    const std::string& key = run_.state().get(fact::kAgentKey.of(node.name));
    if (!key.empty() && !is_enrollment_due(run_.state(), node.name))
      run_.emit(AuthorizeAgent{node.name, key});
  }
  listen();
  return {};
}

void MachineManager::listen() {
  listening_key_ = coordinator_key_version(run_.state());
  run_.emit(Listen{run_.uses_relay() ? kRelayedAddress : run_.environment().listen,
                   static_cast<std::uint16_t>(run_.state().get(fact::kListenPort)),
                   listening_key_});
}

Result<void> MachineManager::on_listening(const Listening& event) {
  if (!event.endpoint) {
    // A read-only command can still show what the ledger and the provider know.
    if (!run_.may_write()) return {};
    return Error(event.endpoint.error()).within("cannot listen for agents");
  }
  run_.set_listening();
  const auto port =
      parse_integer<std::uint64_t>(event.endpoint->substr(event.endpoint->rfind(':') + 1));
  if (run_.may_write() && run_.state().find(fact::kListenPort) != port)
    run_.save(Put{{{fact::kListenPort, port}}});
  for (const NodeState& node : run_.fleet().nodes) {
    if (run_.uses_relay() && node.phase == Phase::Enrolled && node.machine)
      run_.emit(OpenRelay{*node.machine});
  }
  return {};
}

Result<void> MachineManager::on_described(const MachinesDescribed& event) {
  describing_ = false;
  // The listing may omit a new machine, or show one that has been destroyed.
  if (described_roster_ != run_.roster_revision()) return {};
  described_at_ = run_.now().tick;
  if (!event.machines) {
    for (NodeState& node : run_.fleet().nodes) {
      if (node.phase == Phase::Unknown) node.phase_message = one_line(event.machines.error());
    }
    if (event.machines.error().code == Code::Refused) {
      return Error(event.machines.error()).within("cannot list the machines");
    }
    return {};
  }
  for (NodeState& node : run_.fleet().nodes) {
    const auto machine = std::ranges::find(*event.machines, node.name, &Machine::node);
    // The call in flight will return newer information than this listing.
    if (node.provisioning.calls.busy) continue;
    node.provisioning.machine_exists = machine != event.machines->end();
    if (machine == event.machines->end() || !machine->running) {
      if (machine != event.machines->end()) {
        node.machine = *machine;
      } else if (node.machine) {
        node.machine->may_run = false;
      }
      run_.transition(node, PhaseEvent::MachineOff);
      continue;
    }
    node.machine = *machine;
    const auto address = fact::kPrivateAddress.of(node.name);
    if (run_.may_write() && !machine->private_address.empty() &&
        run_.state().get(address) != machine->private_address) {
      run_.save(Put{{{address, machine->private_address}}});
    }
    record_ssh_address(run_, *machine);
    const bool enrolled = has_agent(run_.state(), node.name);
    run_.transition(node, enrolled ? PhaseEvent::EnrolledMachineOn : PhaseEvent::MachineOn);
  }
  return {};
}

/// The agent may have connected while the call was in flight. Unless it needs an upgrade, no
/// further call follows to clear the failure, which would end the command after kEnrollTimeout.
void MachineManager::record_failure(NodeState& node, const std::string& message) const {
  if (node.phase == Phase::Online && !node.provisioning.agent_outdated) return;
  mark_call_failed(node.provisioning.calls, node.name.value, message, run_.now().tick);
}

void MachineManager::on_ordered(const MachineOrdered& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->provisioning.calls.busy = false;
  const Intent* open = run_.state().open(IntentKind::Provision, node->name);
  if (!event.machine) {
    const Error& error = event.machine.error();
    if (error.code == Code::Refused) return run_.refuse(*node, error);
    run_.log_event(node->name, "", EventKind::OrderFailed, one_line(error));
    return record_failure(*node, "cannot order the machine: " + one_line(error));
  }
  node->machine = *event.machine;
  node->provisioning.machine_exists = true;
  if (!event.machine->running) {
    // The machine is still provisioning. The provider enforces the timeout for that.
    mark_call_pending(node->provisioning.calls, run_.now().tick);
    node->last_progress = run_.now().tick;
    return;
  }
  mark_call_succeeded(node->provisioning.calls);
  if (open != nullptr) {
    const std::string address = event.machine->private_address;
    run_.save({Put{{{fact::kPrivateAddress.of(node->name), address}}}, End::done(*open, address)});
  }
  record_ssh_address(run_, *event.machine);
  ++changes_;
  run_.log_event(node->name, "", EventKind::MachineRunning, event.machine->kind + " is running");
  const bool enrolled = has_agent(run_.state(), node->name);
  run_.transition(*node, enrolled ? PhaseEvent::EnrolledMachineOn : PhaseEvent::MachineOn);
}

void MachineManager::on_destroyed(const MachineDestroyed& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->provisioning.destruction.busy = false;
  node->provisioning.destruction_refused.reset();
  if (event.result) {
    node->provisioning.destroyed = true;
    ++changes_;
    return run_.log_event(node->name, "", EventKind::MachineDestroyed, "");
  }
  const Error& error = event.result.error();
  if (error.code == Code::Refused) node->provisioning.destruction_refused = error;
  if (node->provisioning.destruction.message != one_line(error))
    run_.log_event(node->name, "", EventKind::DestroyFailed, one_line(error));
  mark_call_failed(node->provisioning.destruction, node->name.value, one_line(error),
                   run_.now().tick);
}

void MachineManager::on_ssh_checked(const SshChecked& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  if (node->ssh_access.calls.busy)
    return on_ssh_access_checked(*node, event.result, run_.now().tick);
  node->provisioning.calls.busy = false;
  if (!event.result) {
    const Error& error = event.result.error();
    if (error.code == Code::Refused) return run_.refuse(*node, error);
    std::string message = "ssh: " + one_line(error);
    // SSH is retried every few seconds, so log only a new error.
    if (node->provisioning.calls.message != message)
      run_.log_event(node->name, "", EventKind::SshFailed, message);
    return record_failure(*node, message);
  }
  mark_call_succeeded(node->provisioning.calls);
  if (node->phase != Phase::Booting) return;
  run_.log_event(node->name, "", EventKind::SshConnected, "connected over SSH");
  run_.transition(*node, PhaseEvent::SshConnected);
}

void MachineManager::on_installed(const AgentInstalled& event) {
  NodeState* node = run_.fleet().find(event.node);
  if (node == nullptr) return;
  node->provisioning.calls.busy = false;
  if (!event.result) {
    const Error& error = event.result.error();
    if (error.code == Code::Refused) return run_.refuse(*node, error);
    run_.log_event(node->name, "", EventKind::InstallFailed, one_line(error));
    // The old agent stays online, so only upgrade_agents() can schedule another attempt.
    node->provisioning.agent_upgraded = ++node->provisioning.failed_installs >= kMaxUpgradeAttempts;
    return record_failure(*node, "cannot install the agent: " + one_line(error));
  }
  for (const std::string& warning : event.warnings)
    run_.log_event(node->name, "", EventKind::HostCheckWarning, warning);
  const EnrollmentResult& enrolled = *event.result;
  const ClusterId& cluster = enrolled.state.cluster;
  if (!cluster.empty() && cluster != run_.state().get(fact::kClusterId)) {
    return run_.refuse(
        *node,
        {Code::Refused,
         "the host belongs to another cluster (ID " + cluster.value +
             ") and was not changed. Use that cluster's ledger. If it is lost and the "
             "ledger here is new, move .skep/ledger.db* elsewhere and run `skep state adopt`",
         Reason::WrongCluster});
  }
  mark_call_succeeded(node->provisioning.calls);
  std::vector<Entry> entries{Put{{{fact::kAgentKey.of(node->name), enrolled.agent_key},
                                  {fact::kUninstalled.of(node->name), kUnset},
                                  {fact::kEnrollmentDue.of(node->name), kUnset},
                                  {fact::kHostKey.of(node->name), enrolled.host_key},
                                  roster_update(config_of(*node))}}};
  if (const Intent* open = run_.state().open(IntentKind::Install, node->name)) {
    entries.push_back(End::done(*open, enrolled.agent_key));
  }
  run_.save(std::move(entries));
  ++changes_;
  run_.emit(AuthorizeAgent{node->name, enrolled.agent_key});
  run_.log_event(node->name, "", EventKind::AgentInstalled,
                 "installed the agent and pinned its key");
  run_.transition(*node, PhaseEvent::Installed);
}

void MachineManager::start_due_calls(const std::optional<operations::MachineEffect>& effect) {
  if (described_roster_ != run_.roster_revision()) described_at_.reset();
  const bool monitoring =
      run_.request().maintains() || run_.request().options<ObserveRequest>().watch;
  if (is_describe_due(run_.fleet(), describing_, described_at_, run_.now().tick, monitoring) &&
      (run_.listening() || !run_.request().brings_up())) {
    describing_ = true;
    described_roster_ = run_.roster_revision();
    run_.emit(DescribeMachines{run_.config().nodes});
  }
  using Kind = operations::MachineEffect::Kind;
  const bool provisions = effect && effect->kind == Kind::Provision;
  if (effect && effect->kind == Kind::Destroy && !is_kept(run_.state(), effect->node))
    start_destruction(*effect);
  check_ssh_access(run_, effect && effect->kind == Kind::CheckSsh);
  if (!run_.listening() || !run_.may_write() || run_.awaits_material()) return;
  follow_key_rotation();
  const bool brings_up = run_.request().brings_up();
  if (brings_up) upgrade_agents();
  for (const DueCall& call : due_calls(run_.fleet(), run_.now().tick)) {
    const bool wanted = (provisions && effect->node == call.node) ||
                        (brings_up && may_bring_up(run_.policy_input(), call));
    if (call.kind == CallKind::Order && !may_change_machines(run_.policy_input())) continue;
    // Even a paused node needs the new keys, or it could never be resumed.
    const bool locked_out =
        call.kind != CallKind::Order && is_enrollment_due(run_.state(), call.node);
    if (locked_out || (wanted && !is_paused(run_.state(), call.node))) start_call(call);
  }
}

/// Revokes the keys that operations/steps/agent_keys.cc has retired. That leaves the nodes
/// Reachable, so their agents are installed again.
void MachineManager::follow_key_rotation() {
  const bool new_key = listening_key_ != coordinator_key_version(run_.state());
  for (NodeState& node : run_.fleet().nodes) {
    const bool affected = is_enrollment_due(run_.state(), node.name) && node.machine &&
                          find_transition(node.phase, PhaseEvent::KeysReplaced) != nullptr;
    if (new_key || affected) run_.emit(ForgetMachine{node.name});
    if (affected) run_.transition(node, PhaseEvent::KeysReplaced);
  }
  if (new_key) listen();
}

/// Reinstalls agents whose build differs from this program's, at most once per run.
void MachineManager::upgrade_agents() {
  for (NodeState& node : run_.fleet().nodes) {
    const bool due =
        node.phase == Phase::Online && node.provisioning.agent_outdated && node.machine;
    if (!due || node.provisioning.agent_upgraded || node.provisioning.calls.busy ||
        is_paused(run_.state(), node.name))
      continue;
    if (run_.now().tick < node.provisioning.calls.retry_at) continue;
    node.provisioning.agent_upgraded = true;
    run_.transition(node, PhaseEvent::AgentOutdated);
  }
}

const NodeConfig& MachineManager::config_of(const NodeState& node) const {
  return *find_in_roster(run_.config().nodes, node.name);
}

void MachineManager::start_order(const NodeState& node) {
  if (run_.state().open(IntentKind::Provision, node.name) == nullptr) {
    // From here on the machine may cost money, so it must not drop out of the roster.
    run_.save({Put{{roster_update(config_of(node))}},
               Begin{{.node = node.name, .params = ProvisionIntent{}, .at = run_.now().utc}}});
  }
  if (!node.provisioning.calls.provisioning)
    run_.log_event(node.name, "", EventKind::MachineOrdered, "the machine is not running");
  run_.emit(OrderMachine{config_of(node), approval_for(run_.policy_input(), node.name)});
}

void MachineManager::start_destruction(const operations::MachineEffect& effect) {
  NodeState& node = *run_.fleet().find(effect.node);
  // An order in flight could create the machine again.
  if (node.provisioning.calls.busy || node.provisioning.destruction.busy ||
      node.provisioning.destroyed)
    return;
  if (run_.now().tick < node.provisioning.destruction.retry_at) return;
  node.provisioning.destruction.busy = true;
  run_.emit(DestroyMachine{effect.node, effect.machine_id});
}

void MachineManager::start_call(const DueCall& call) {
  NodeState& node = *run_.fleet().find(call.node);
  node.provisioning.calls.busy = true;
  if (call.kind == CallKind::Order) return start_order(node);
  Machine machine = *node.machine;
  if (machine.host_key.empty()) machine.host_key = run_.state().get(fact::kHostKey.of(node.name));
  if (call.kind == CallKind::CheckSsh) return run_.emit(CheckSsh{std::move(machine)});
  if (run_.state().open(IntentKind::Install, node.name) == nullptr) {
    run_.save(Begin{{.node = node.name, .params = InstallIntent{}, .at = run_.now().utc}});
  }
  run_.log_event(node.name, "", EventKind::InstallStarted, "");
  AgentEnrollment enrollment{
      .cluster = run_.state().get(fact::kClusterId),
      .endpoint = run_.uses_relay() ? kRelayEndpoint
                                    : "tcp://" + run_.environment().dial + ":" +
                                          std::to_string(run_.state().get(fact::kListenPort)),
      .coordinator_key = run_.keyring().get(listening_key_).public_part,
      .term = run_.state().get(fact::kTerm),
      .credential_revision = credential_revision(run_.state().facts)};
  run_.emit(
      InstallAgent{std::move(machine), std::move(enrollment),
                   checks::targets_before_install(run_.policy_input(), run_.environment(), node)});
}

}  // namespace skep::coordinator
