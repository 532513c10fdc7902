#include "tests/sim/simulation.h"

#include "tests/sim/fault_injector.h"
#include "tests/sim/manual_repair.h"
#include "tests/sim/operation_test.h"
#include "tests/sim/operator.h"
#include "tests/sim/standby_test.h"

namespace skep::sim {
namespace {

// Measured from the end of the faults. These are generous because a failed bootstrap can wait for
// minutes at each of several gates, and can also delay a later `down` and `up`.
constexpr Duration kConvergenceTimeout{20 * 60'000};
constexpr Duration kDownCycleTimeout{10 * 60'000};
// An operation can start only then, and may have to time out and unwind.
constexpr Duration kOperationAllowance{20 * 60'000};

Hardware random_hardware(World& world) {
  Rng& rng = world.env.rng;
  Hardware hardware;
  if (rng.percent(10)) {
    hardware.node_with_used_disk = rng.pick(world.config.data_nodes());
    if (rng.percent(50)) hardware.used_disk = SpareDisk::UsedOnceClaimed;
  }
  // In one run of four, each host has a 40% chance of a quirk.
  hardware.quirk_percent = rng.percent(25) ? 40 : 0;
  return hardware;
}

/// Returns the name of the outcome (see faults.md), or "" if the run has not converged yet.
std::string outcome(const World& world, const Operator& human) {
  if (world.coordinator.are_both_ledgers_stale()) return "both ledgers refused";
  if (!human.is_done()) return {};
  const coordinator::View& view = *world.coordinator.final_view();
  if (const NodeId& node = world.datacenter.hardware.node_with_used_disk; !node.empty()) {
    const bool refused =
        view.error && view.error->code == Code::Refused && blamed_node(world, view) == node;
    return refused ? "used disk refused" : "";
  }
  if (view.error || !world.is_serving()) return {};
  const std::string& method = human.recovery_method();
  return method.empty() ? "serving" : "serving after " + method;
}

RunResult run_with_random_faults(const Options& options) {
  World world(options);
  const FaultProfile& profile = world.env.profile;
  world.add_machines(random_hardware(world));
  FaultInjector faults(world);
  faults.start();
  // Sometimes start with one node fewer, which is added later.
  if (profile.rate(Fault::NodeTakenOut) > 0 && world.env.rng.percent(30))
    world.config.omit_for_a_while(world.config.intended.nodes.back().name);
  Operator human(world, faults.cut_off());
  human.start();

  const auto converged = [&] { return !outcome(world, human).empty(); };
  const Tick limit =
      profile.faults_end + kConvergenceTimeout + profile.final_down_cycles * kDownCycleTimeout;
  if (!world.run_until(converged, limit) &&
      world.coordinator.ledger().has(coordinator::fact::kLastOperation))
    world.run_until(converged, limit + kOperationAllowance);
  if (converged()) return world.finish(outcome(world, human));
  world.fail("convergence", "no convergence within " +
                                format_duration(world.env.queue.now() - profile.faults_end) +
                                " after the faults ended" + world.describe_coordinator());
  return world.finish("timed out");
}

}  // namespace

RunResult simulate(const Options& options) {
  if (options.standby) return run_standby_test(options);
  return options.operation.empty() ? run_with_random_faults(options) : run_operation_test(options);
}

}  // namespace skep::sim
