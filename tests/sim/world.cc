#include "tests/sim/world.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "tests/sim/changes.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

constexpr std::uint64_t kMaxSimulatedEvents = 3'000'000;

/// Draws no random number, so that a seed has the same faults in every variant.
coordinator::Config with_variant(coordinator::Config config, const Options& options) {
  using enum protocol::SwarmKind;
  config.swarm = options.swarm.value_or(options.seed % 5 == 4 ? Classic : Native);
  if (options.seed % 4 != 0) {
    config.backup.enabled = config.backup.binlog.enabled = true;
    config.backup.repository = "rest:http://10.77.0.1:8000/";
    config.backup.access = {
        .location = config.backup.repository,
        .password = Secret(std::string(kSecretMark) + "repository"),
        .environment = {{"RESTIC_REST_PASSWORD", Secret(std::string(kSecretMark) + "login")}}};
  }
  return config;
}

}  // namespace

World::World(const Options& options)
    : env(options.seed, options.tracing, options.injected_bug, options.faults),
      network(env),
      config(env,
             with_variant(random_config(env.rng, options.min_nodes, options.max_nodes), options)),
      datacenter(env, network, config.uses_hosts_provider()),
      provider(env, datacenter, config),
      coordinator(env, network, provider, config) {
  if (!options.no_checks) checkers_ = all_checkers();
  coordinator.on_wipe = [this](bool wiping) {
    datacenter.cluster.galera.set_wiping(wiping);
    if (!wiping) return;
    for (const auto& [node, machine] : datacenter.machines()) machine->allow_wipe();
  };
  coordinator.on_loss_accepted = [this](std::int64_t seqno) {
    datacenter.cluster.galera.accept_loss_after(seqno);
  };
}

void World::add_machines(const Hardware& hardware) {
  datacenter.hardware = hardware;
  if (config.uses_classic_swarm()) datacenter.hardware.debian_release = "11";
  for (const auto& node : config.intended.nodes) {
    datacenter.machine(node.name);
    if (config.uses_hosts_provider()) datacenter.create(node.name);
  }
}

CoordinatorProcess& World::add_second_coordinator() {
  second_ = std::make_unique<CoordinatorProcess>(env, network, provider, config, Site::Second);
  return *second_;
}

const CoordinatorProcess& World::leader() const {
  const auto established_term = [](const CoordinatorProcess& process) {
    const coordinator::Ledger& ledger = process.ledger();
    return ledger.has(coordinator::fact::kTakeoverFrom) ? 0 : ledger.get(coordinator::fact::kTerm);
  };
  return second_ && established_term(*second_) > established_term(coordinator) ? *second_
                                                                               : coordinator;
}

bool World::run_until(const std::function<bool()>& done, Tick limit) {
  while (!violation_ && !done()) {
    if (!env.queue.step(limit)) return false;
    if (env.queue.event_count() > kMaxSimulatedEvents)
      violation_ = {"no-livelock", "more than " + plural(kMaxSimulatedEvents, "event")};
    follow_restore();
    if (!has_changed()) continue;
    check();
    count_outage();
  }
  return !violation_;
}

void World::follow_restore() {
  const coordinator::Facts& facts = coordinator.ledger().facts();
  if (facts.get(coordinator::fact::kRestoreEpoch) <= restore_epoch_) return;
  restore_epoch_ = facts.get(coordinator::fact::kRestoreEpoch);
  datacenter.cluster.galera.replace_histories(facts.get(coordinator::fact::kStagedPosition).uuid);
}

bool World::has_changed() {
  const std::uint64_t changes = datacenter.cluster.galera.changes() + env.recorder.changes;
  if (changes == checked_changes_ && leader().is_running() == was_running_) return false;
  checked_changes_ = changes;
  was_running_ = leader().is_running();
  return true;
}

void World::check() {
  const WorldState state{
      .now = env.queue.now(),
      .faults_end = env.profile.faults_end,
      .galera = datacenter.cluster.galera,
      .consul = datacenter.cluster.consul,
      .swarm = datacenter.cluster.swarm,
      .datacenter = datacenter,
      .machines = datacenter.machines(),
      .agents = datacenter.agents(),
      .config = config,
      .coordinator = leader(),
      .other_coordinator = &leader() == &coordinator ? second_.get() : &coordinator,
      .recorder = env.recorder};
  for (const auto& checker : checkers_) {
    if (std::string message = checker->check(state); !message.empty())
      return fail(std::string(checker->name()), std::move(message));
  }
}

void World::count_outage() {
  const bool lost_primary = std::exchange(had_primary_, has_primary()) && !had_primary_;
  if (lost_primary && requires_primary) fail("end-state", "the cluster stopped serving");
  const auto* operation = coordinator.current_operation();
  if (lost_primary && operation != nullptr && !coordinator.ledger().has(coordinator::fact::kDown))
    ++env.stats.outages[std::string(operation_kind(operation->params))];
}

void World::fail(std::string invariant, std::string message) {
  if (!violation_ && !checkers_.empty()) violation_ = {std::move(invariant), std::move(message)};
}

RunResult World::finish(const std::string& outcome) {
  Statistics& stats = env.stats;
  ++stats.runs;
  stats.event_count = env.queue.event_count();
  stats.simulated = env.queue.now() - Tick{};
  if (!violation_) {
    ++stats.outcomes[outcome];
    stats.max_convergence_time = env.queue.now() - env.profile.faults_end;
  }
  for (const auto& operation : leader().ledger().get(coordinator::fact::kFinishedOperations))
    ++stats.operations[operation_result(operation_kind(operation.params), operation.state)];
  for (const auto& checker : checkers_)
    stats.checks[std::string(checker->name())] = checker->check_count();
  return {violation_, stats, env.trace.tail()};
}

bool World::is_serving() const {
  const GaleraModel& galera = datacenter.cluster.galera;
  const auto primaries = galera.primaries();
  if (primaries.size() != 1) return false;
  const std::vector<NodeId> roster = leader().roster();
  return primaries[0]->view == std::set(roster.begin(), roster.end()) &&
         std::ranges::all_of(roster, [&](const NodeId& node) {
           return galera.is_synced(node) || galera.is_arbitrating(node);
         });
}

std::string World::describe_coordinator() const {
  const CoordinatorProcess& process = leader();
  if (!process.is_running() && !process.final_view()) return "";
  const auto view = process.is_running() ? process.view() : *process.final_view();
  std::string text = view.error ? ": " + view.failed_node + " " + view.error->message
                                : "; Skep reports: " + view.verdict.message;
  if (const auto* operation = process.current_operation()) {
    const auto& step = operation->steps[operation->current];
    text += "\n    " + operation->title + ": " + std::string(protocol::to_string(step.kind)) + " " +
            step.node.value;
    if (!view.operations.empty()) text += " " + view.operations.back().activity;
  }
  for (const auto& node : view.nodes) {
    text += "\n    " + node.name.value + " " + std::string(protocol::to_string(node.stage)) + " " +
            node.activity + " " + node.condition_message;
  }
  for (const auto& condition : view.verdict.conditions) {
    text += "\n    condition: " + condition.node.value + " " + condition.message;
    for (const std::string& evidence : condition.explanation.evidence)
      text += "\n      " + evidence;
  }
  return text;
}

}  // namespace skep::sim
