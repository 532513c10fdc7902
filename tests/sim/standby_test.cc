#include "tests/sim/standby_test.h"

#include <array>
#include <chrono>
#include <optional>

#include "common/machine_name.h"
#include "common/reasons/policy.h"
#include "tests/sim/changes.h"
#include "tests/sim/service_machine.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

constexpr Duration kFaultPeriod = 8min;
constexpr Duration kStandbyCommandTimeout = 30min;

class StandbyTest {
 public:
  explicit StandbyTest(const Options& options) : world_(options) { world_.env.profile = {}; }

  RunResult run() {
    configure();
    world_.add_machines({});
    if (!command(world_.coordinator, UpRequest{})) fail("the first `up` failed");
    if (world_.has_failed()) return world_.finish("");
    sites_[0].emplace(world_, world_.coordinator, copies_, std::nullopt);
    sites_[1].emplace(world_, world_.add_second_coordinator(), copies_,
                      read_cluster_state(world_.coordinator.ledger()));

    if (rng_.percent(20)) lose_everything_during_ejection();
    if (rng_.percent(30)) slow_down_member();
    world_.env.profile.faults_end = now() + kFaultPeriod;
    while (now() < world_.env.profile.faults_end && !world_.has_failed()) {
      // An automatic replacement needs more than a minute without another fault.
      pass_time(rng_.percent(25) ? Duration(90s) : rng_.between(2s, 45s));
      inject_fault();
    }
    pass_time(5min);  // All faults end by themselves.
    return world_.finish(return_of_the_operator());
  }

 private:
  void configure() {
    Config& config = world_.config.intended;
    config.watch.standby = true;
    config.recover = RecoveryMode::Automatic;
    if (rng_.percent(50)) {
      for (std::size_t i = 0; i < config.nodes.size(); ++i)
        config.nodes[i].zone = "zone" + std::to_string(i * 3 / config.nodes.size());
    }
    if (rng_.percent(30)) return;
    config.auto_replace = {.after = 1min, .per_day = 1 + rng_.below(2)};
    if (!world_.config.uses_hosts_provider()) return;
    for (const NodeConfig& node : config.nodes) {
      const std::string address = world_.config.new_host_address();
      config.auto_replace.spares.push_back({address, address, node.zone});
    }
  }

  Tick now() const { return world_.env.queue.now(); }
  void fail(const std::string& problem) {
    world_.fail("end-state", problem + world_.describe_coordinator());
  }

  /// The models have no firewall, so a host that the nodes block is switched off instead.
  void pass_time(Duration duration) {
    for (const Tick end = now() + duration; now() < end && !world_.has_failed();) {
      world_.run_until([] { return false; }, now() + 1s);
      if (!world_.config.uses_hosts_provider()) continue;
      for (const auto& [name, kept] : world_.leader().ledger().facts().all(fact::kKeptMachine))
        (void)world_.provider.power_off(NodeId(name));
    }
  }

  bool command(CoordinatorProcess& process, const Request& request) {
    process.run(request);
    world_.run_until([&] { return !process.is_running(); }, now() + kStandbyCommandTimeout);
    return process.has_succeeded();
  }

  ServiceMachine& leader() { return *sites_[&world_.leader() == &world_.coordinator ? 0 : 1]; }
  ServiceMachine& follower() { return *sites_[&world_.leader() == &world_.coordinator ? 1 : 0]; }
  ServiceMachine& random_site() { return rng_.percent(70) ? leader() : follower(); }
  NodeId random_node() { return rng_.pick(world_.leader().roster()); }
  Duration random_duration() { return rng_.between(5s, 150s); }

  void inject_fault() {
    struct Choice {
      const char* name;
      void (StandbyTest::*inject)();
    };
    static constexpr std::array kChoices{
        Choice{"coordinator-off", &StandbyTest::cut_coordinator_power},
        Choice{"coordinator-separated", &StandbyTest::separate_coordinator},
        Choice{"site-split", &StandbyTest::split_site},
        Choice{"copies-fail", &StandbyTest::fail_copies},
        Choice{"full-outage", &StandbyTest::stop_all_nodes},
        Choice{"machine-lost", &StandbyTest::lose_machine},
        Choice{"operation", &StandbyTest::start_operation},
        Choice{"operation-then-loss", &StandbyTest::lose_service_after_operation_starts},
        Choice{"promotion", &StandbyTest::promote}};
    const Choice& choice = kChoices[rng_.below(kChoices.size())];
    world_.env.trace.log("test", choice.name);
    ++world_.env.stats.faults[choice.name];
    (this->*choice.inject)();
  }

  void cut_coordinator_power() { random_site().cut_power(random_duration()); }
  void fail_copies() { copies_.failing_until = now() + random_duration(); }
  void promote() { random_site().promote(/*force=*/false); }

  void separate(Site site, std::set<NodeId> nodes, Duration time) {
    world_.network.separate(site, std::move(nodes));
    world_.env.queue.after(time, [this, site] { world_.network.separate(site, {}); });
  }

  /// The nodes still reach each other, and the coordinator still reaches the provider.
  void separate_coordinator() {
    std::set<NodeId> nodes;
    const std::uint64_t percent = rng_.percent(40) ? 100 : 50;
    for (const NodeId& node : world_.datacenter.existing()) {
      if (rng_.percent(percent)) nodes.insert(node);
    }
    const Site site = random_site().process().site();
    separate(site, std::move(nodes), random_duration());
  }

  /// One node is cut off together with one of the coordinators, as if that ran on it.
  void split_site() {
    if (!world_.datacenter.cluster.links.is_intact()) return;
    const NodeId node = random_node();
    const Duration time = random_duration();
    const Site with_node = random_site().process().site();
    std::set<NodeId> others = world_.datacenter.existing();
    others.erase(node);
    separate(with_node, std::move(others), time);
    separate(with_node == Site::First ? Site::Second : Site::First, {node}, time);
    world_.datacenter.cluster.partition({node});
    world_.env.queue.after(time, [this] { world_.datacenter.cluster.partition({}); });
  }

  /// Galera cannot come back by itself from clean shutdowns.
  void stop_all_nodes() {
    const bool cleanly = rng_.percent(70);
    for (const NodeId& node : world_.datacenter.existing()) {
      if (!world_.datacenter.machine(node).is_on()) continue;
      cleanly ? world_.datacenter.reboot(node) : world_.datacenter.cut_power(node);
    }
    world_.env.queue.after(45s, [this] { world_.datacenter.switch_all_on(); });
  }

  void lose_machine() {
    const NodeId node = random_node();
    if (!world_.env.unavailable.empty() || !world_.datacenter.existing().contains(node)) return;
    world_.env.unavailable.insert(node);
    world_.datacenter.cut_power(node);
    world_.env.queue.after(rng_.between(40s, 300s), [this, node] {
      world_.env.unavailable.erase(node);
      world_.datacenter.switch_on(node);
    });
  }

  /// The service may eject the member, unless the cluster would then depend on one zone.
  void slow_down_member() {
    GaleraModel& galera = world_.datacenter.cluster.galera;
    const NodeId node = random_node();
    world_.env.recorder.slowed.insert(node);
    galera.variables(node).slow_since = now();
    pass_time(90s);
    galera.variables(node).slow_since.reset();
  }

  /// Nothing else fails meanwhile, so the standby has no reason to wait for the operator.
  void lose_everything_during_ejection() {
    pass_time(10s);
    leader().submit(operate(world_, EjectParams{random_node(), 2min}));
    pass_time(1min);
    leader().cut_power(7min);
    stop_all_nodes();
    pass_time(6min);
    if (!world_.has_primary()) fail("the standby has not recovered the cluster");
    pass_time(90s);
  }

  void start_operation() {
    const NodeId node = random_node();
    OperateRequest request = operate(world_, RestartParams{.nodes = {node}});
    if (rng_.percent(20)) {
      request.operation = EjectParams{node, random_duration()};
    } else if (!world_.config.uses_hosts_provider() && rng_.percent(70)) {
      request.operation = ReplaceParams{.nodes = {node}};
      request.approved_orders = {{node, kApprovedPrice}, {successor_name(node), kApprovedPrice}};
    }
    leader().submit(std::move(request));
  }

  /// Aims at the moment when the service has ordered a machine that no copy shows.
  void lose_service_after_operation_starts() {
    copies_.failing_until = now() + 20s;
    start_operation();
    if (rng_.percent(50)) {
      pass_time(1s);
      world_.env.queue.after(rng_.between(0s, 6s), [this, site = leader().process().site()] {
        separate(site, world_.datacenter.existing(), 2min);
      });
    } else {
      world_.env.queue.after(rng_.between(1s, 15s), [&site = leader()] { site.cut_power(2min); });
    }
  }

  /// Does what the alerts ask for. Returns the name of the outcome.
  std::string return_of_the_operator() {
    if (world_.has_failed()) return "";
    world_.datacenter.switch_all_on();
    pass_time(2min);
    if (!leader().is_waiting() && !follower().is_waiting())
      fail("neither coordinator has stepped down");
    const std::string outcome = world_.is_serving() ? "serving" : "serving after up";

    ServiceMachine& site = leader();
    if (!site.promote(/*force=*/false)) site.promote(/*force=*/true);
    for (auto& each : sites_) each->stop();
    CoordinatorProcess& skep = site.process();
    for (int attempt = 0; attempt < 3 && !command(skep, UpRequest{}); ++attempt) {
      // A node has promised an epoch to a service that died before it could tell any other.
      if (skep.failure_reason() == Reason::LedgerOutdated) return "needs adoption";
    }
    for (const auto& [name, kept] : skep.ledger().facts().all(fact::kKeptMachine)) {
      if (!command(skep, operate(world_, RemoveParams{.nodes = {NodeId(name)}})))
        fail("cannot discard " + name);
    }
    if (!command(skep, UpRequest{}) || !world_.is_serving()) fail("the last `up` failed");
    pass_time(1s);
    return outcome;
  }

  World world_;
  Rng& rng_ = world_.env.rng;
  StateCopies copies_;
  std::array<std::optional<ServiceMachine>, 2> sites_;
};

}  // namespace

RunResult run_standby_test(const Options& options) {
  return StandbyTest(options).run();
}

}  // namespace skep::sim
