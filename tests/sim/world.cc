#include "tests/sim/world.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// Measured from the end of the faults. These are generous because a failed bootstrap can wait for
// minutes at each of several gates, and can also delay a later `down` and `up`.
constexpr Duration kConvergenceTimeout{20 * 60'000};
constexpr Duration kDownCycleTimeout{10 * 60'000};
constexpr std::uint64_t kMaxEvents = 3'000'000;

}  // namespace

World::World(const Options& options)
    : env_(options.seed, options.tracing, options.injected_bug, options.faults), network_(env_) {
  const std::size_t width = options.max_nodes - options.min_nodes + 1;
  make_nodes(options.min_nodes + env_.rng.below(width));
  if (!options.no_checks) checkers_ = all_checkers();
}

World::~World() = default;

void World::make_nodes(std::size_t count) {
  const std::size_t servers = std::min<std::size_t>(count % 2 == 1 ? count : count - 1, 5);
  cluster_ = std::make_unique<Cluster>(env_, servers);
  const HostKind kind = env_.rng.percent(50) ? HostKind::Vm : HostKind::Container;
  SpareDisk used = SpareDisk::HoldsFileSystem;
  if (env_.rng.percent(10)) {
    node_with_used_disk_ = NodeId("sw" + std::to_string(1 + env_.rng.below(count)));
    if (env_.rng.percent(50)) used = SpareDisk::UsedOnceClaimed;
  }
  // In one run of four, each host has a 40% chance of a quirk.
  const std::uint64_t quirk_percent = env_.rng.percent(25) ? 40 : 0;
  std::vector<NodeId> nodes;
  for (std::size_t i = 0; i < count; ++i) {
    const NodeId node("sw" + std::to_string(i + 1));
    nodes.push_back(node);
    const SpareDisk spare = node == node_with_used_disk_ ? used : SpareDisk::Empty;
    const Quirk* quirk = node != node_with_used_disk_ && env_.rng.percent(quirk_percent)
                             ? &initial_quirks()[env_.rng.below(initial_quirks().size())]
                             : nullptr;
    auto& machine = machines_[node] =
        std::make_unique<SimMachine>(env_, *cluster_,
                                     SimMachine::Params{.node = node,
                                                        .address = machine_address(i),
                                                        .server = i < servers,
                                                        .kind = kind,
                                                        .spare = spare,
                                                        .quirk = quirk});
    agents_[node] =
        std::make_unique<AgentProcess>(env_, network_, *machine, [this, node] { cut_power(node); });
    machine->on_power_failure([this, node] { cut_power(node); });
    machine->set_listener(
        [&agent = *agents_[node]](const agent::Event& event) { agent.post(event); });
  }
  cluster_->dial = [this](const NodeId& from, const std::string& address, std::uint16_t port) {
    for (const auto& [node, machine] : machines_) {
      if (machine->address() != address) continue;
      return cluster_->links.connected(from, node) ? machine->probe_port(port)
                                                   : agent::DialOutcome::NoResponse;
    }
    return agent::DialOutcome::NoResponse;
  };
  cluster_->on_swarm_change = [this] {
    for (const auto& [node, machine] : machines_) machine->emit_swarm_event();
  };
  provider_ = std::make_unique<SimProvider>(
      env_, machines_,
      SimProvider::Hooks{
          .switch_on = [this](const NodeId& node) { switch_on(node); },
          .on_installed = [this](const NodeId& node) { agents_.at(node)->on_installed(); },
          .config = [this]() -> const coordinator::Config& {
            return coordinator_->loaded_config();
          }});
  coordinator_ = std::make_unique<CoordinatorProcess>(env_, network_, *provider_,
                                                      random_config(env_.rng, nodes));
  coordinator_->on_wipe = [this](bool wiping) {
    cluster_->galera.set_wiping(wiping);
    if (!wiping) return;
    for (const auto& [node, machine] : machines_) machine->allow_wipe();
  };
  faults_ = std::make_unique<FaultInjector>(
      env_, FaultInjector::Targets{.network = network_,
                                   .cluster = *cluster_,
                                   .machines = machines_,
                                   .agents = agents_,
                                   .coordinator = *coordinator_,
                                   .cut_power = [this](const NodeId& node) { cut_power(node); },
                                   .switch_on = [this](const NodeId& node) { switch_on(node); }});
  coordinator_->on_loss_accepted = [this](std::int64_t seqno) {
    cluster_->galera.accept_loss_after(seqno);
  };
  operator_ = std::make_unique<Operator>(
      env_, *coordinator_,
      Operator::Hooks{
          .switch_on =
              [this] {
                for (const auto& [node, machine] : machines_) switch_on(node);
              },
          // A new bootstrap does not help while a node is refused because of its disk.
          .needs_bootstrap =
              [this] { return node_with_used_disk_.empty() && cluster_->galera.needs_bootstrap(); },
          .has_primary = [this] { return !cluster_->galera.primaries().empty(); },
          .powered_off =
              [this] {
                std::vector<NodeId> off;
                for (const auto& [node, machine] : machines_) {
                  if (!machine->is_on()) off.push_back(node);
                }
                return off;
              },
          .cut_off = [this]() -> const std::set<NodeId>& { return faults_->cut_off(); },
          .switch_off =
              [this](const NodeId& node) {
                env_.unavailable.insert(node);
                cut_power(node);
              },
          .set_aside = [this](const NodeId& node) { machines_.at(node)->set_data_aside(); },
          .set_foreign_aside =
              [this](const NodeId& node) {
                if (!machines_.contains(node)) return;
                if (cluster_->galera.data(node).innodb_position().uuid != kForeignUuid) return;
                machines_.at(node)->set_data_aside();
              },
          .set_unused_aside =
              [this](const NodeId& node) {
                if (!machines_.contains(node) || !cluster_->galera.acknowledged().empty()) return;
                if (cluster_->galera.data(node).innodb_position().usable())
                  machines_.at(node)->set_data_aside();
              },
          .shut_down = [this](const NodeId& node) { machines_.at(node)->shut_member_down(); },
          .kill_frozen = [this](const NodeId& node) { machines_.at(node)->kill_frozen_member(); },
          .is_replicated =
              [this](const NodeId& node) { return cluster_->galera.is_replicated_elsewhere(node); },
          .has_quirks =
              [this] {
                return std::ranges::any_of(
                    machines_, [](const auto& entry) { return entry.second->needs_operator(); });
              },
          .fix_quirk =
              [this](const NodeId& node, Reason reason) {
                // The name may be misspelled in skep.yaml.
                if (!machines_.contains(node)) return;
                machines_.at(node)->fix_quirk(reason);
                const std::string& disk = machines_.at(node)->host().configured_disk;
                if (!disk.empty()) coordinator_->configure_disk(node, disk);
              },
          .give_disks = [this] { give_disks(); },
          .destroy_machine =
              [this](const NodeId& node) {
                // The name may be misspelled in skep.yaml.
                if (!machines_.contains(node)) return;
                agents_.at(node)->power_off();
                // The new machine may lack the disk that skep.yaml names.
                if (!machines_.at(node)->host().configured_disk.empty())
                  coordinator_->configure_disk(node, "");
                machines_.at(node)->replace_hardware();
                if (coordinator_->uses_hosts_provider()) switch_on_later(node);
              }});
}

void World::switch_on(const NodeId& node) {
  SimMachine& machine = *machines_.at(node);
  if (machine.is_on() || env_.unavailable.contains(node) || env_.confirmed_off.contains(node))
    return;
  machine.power_on();
  env_.queue.after(env_.rng.between(500ms, 6s), [this, node, boot = machine.boot_count()] {
    if (machines_.at(node)->boot_count() == boot) agents_.at(node)->start();
  });
}

void World::give_disks() {
  for (const auto& [node, machine] : machines_) {
    const auto disk = machine->host().offered_disk();
    if (!disk || !machine->is_on()) continue;
    if (env_.trace.enabled())
      env_.trace.log("skep", "disk give " + node.value + " " + describe(*disk));
    // The operator has consented, even if the ledger write fails.
    machine->host().give_disk(*disk);
    if (!coordinator_->give_disk(node, *disk)) machine->host().offer_disk(disk->device);
  }
}

void World::cut_power(const NodeId& node) {
  if (!machines_.at(node)->is_on()) return;
  agents_.at(node)->power_off();
  machines_.at(node)->power_off();
  // Some machines restart by themselves. The others wait for a request to the provider.
  if (coordinator_->uses_hosts_provider() || env_.rng.percent(50)) switch_on_later(node);
}

void World::switch_on_later(const NodeId& node) {
  env_.queue.after(env_.rng.between(1s, 40s), [this, node] { switch_on(node); });
}

bool World::has_changed() {
  const std::uint64_t changes = cluster_->galera.changes() + env_.recorder.changes;
  if (changes == checked_changes_ && coordinator_->is_running() == was_running_) return false;
  checked_changes_ = changes;
  was_running_ = coordinator_->is_running();
  return true;
}

std::optional<Violation> World::check() {
  const WorldState world{.now = env_.queue.now(),
                         .faults_end = env_.profile.faults_end,
                         .galera = cluster_->galera,
                         .consul = cluster_->consul,
                         .swarm = cluster_->swarm,
                         .machines = machines_,
                         .agents = agents_,
                         .coordinator = *coordinator_,
                         .recorder = env_.recorder};
  for (const auto& checker : checkers_) {
    if (std::string message = checker->check(world); !message.empty()) {
      return Violation{std::string(checker->name()), std::move(message)};
    }
  }
  return {};
}

std::string World::outcome() const {
  if (coordinator_->are_both_ledgers_stale()) return "both ledgers refused";
  if (!operator_->is_done()) return {};
  const auto& failed = coordinator_->final_view()->error;
  if (!node_with_used_disk_.empty()) {
    const bool refused = failed && failed->code == Code::Refused &&
                         coordinator_->final_view()->failed_node == node_with_used_disk_.value;
    return refused ? "used disk refused" : "";
  }
  if (failed) return {};
  const bool all = std::ranges::all_of(
      machines_, [this](const auto& entry) { return cluster_->galera.is_synced(entry.first); });
  if (!all || cluster_->galera.primaries().size() != 1) return {};
  const std::string& method = operator_->recovery_method();
  return method.empty() ? "serving" : "serving after " + method;
}

std::string World::describe_timeout() const {
  std::string message = "no convergence within " +
                        format_duration(env_.queue.now() - env_.profile.faults_end) +
                        " after the faults ended";
  if (coordinator_->is_running()) {
    const coordinator::View view = coordinator_->view();
    if (coordinator_->operation() == coordinator::RunKind::Watch)
      message += "; the service reports: " + view.verdict.message;
    for (const auto& node : view.nodes) {
      message += "\n    " + node.name.value + " " + std::string(protocol::to_string(node.stage)) +
                 " " + node.activity + " " + node.condition_message;
    }
  } else if (coordinator_->final_view() && coordinator_->final_view()->error) {
    message += ": " + coordinator_->final_view()->failed_node + " " +
               coordinator_->final_view()->error->message;
  }
  return message;
}

RunResult World::run() {
  RunResult result;
  faults_->start();
  if (coordinator_->uses_hosts_provider()) {
    for (const auto& [node, machine] : machines_) switch_on(node);
  }
  // Sometimes start with one node fewer, which is added later.
  if (env_.profile.rate(Fault::NodeTakenOut) > 0 && env_.rng.percent(30)) {
    coordinator_->remove_from_config(machines_.rbegin()->first);
  }
  operator_->start();
  const FaultProfile& profile = env_.profile;
  const Tick limit =
      profile.faults_end + kConvergenceTimeout + profile.final_down_cycles * kDownCycleTimeout;
  std::string reached;
  while (!result.violation && reached.empty()) {
    if (env_.queue.event_count() > kMaxEvents) {
      result.violation = {"no-livelock", "more than " + plural(kMaxEvents, "event")};
    } else if (!env_.queue.step(limit)) {
      reached = "timed out";
      // --no-checks does not require convergence either.
      if (!checkers_.empty()) result.violation = {"convergence", describe_timeout()};
    } else {
      if (has_changed()) result.violation = check();
      if (!coordinator_->is_running() || coordinator_->are_both_ledgers_stale())
        reached = outcome();
    }
  }
  Statistics& stats = env_.stats;
  ++stats.runs;
  stats.event_count = env_.queue.event_count();
  stats.simulated = env_.queue.now() - Tick{};
  if (!result.violation) {
    ++stats.outcomes[reached];
    stats.max_convergence_time = env_.queue.now() - env_.profile.faults_end;
  }
  for (const auto& checker : checkers_)
    stats.checks[std::string(checker->name())] = checker->check_count();
  result.stats = stats;
  result.trace_tail = env_.trace.tail();
  return result;
}

}  // namespace skep::sim
