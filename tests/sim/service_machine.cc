#include "tests/sim/service_machine.h"

#include <chrono>
#include <utility>

#include "coordinator/policy/standby/revision.h"
#include "protocol/encoding/state_file.h"

namespace skep::sim {

using namespace std::chrono_literals;
using namespace coordinator;

ServiceMachine::ServiceMachine(World& world, CoordinatorProcess& process, StateCopies& copies,
                               std::optional<ClusterState> copy)
    : world_(world), process_(process), copies_(copies), copy_(std::move(copy)) {
  tick();
}

void ServiceMachine::note(const std::string& event) {
  world_.env.trace.log(process_.site() == Site::First ? "skep" : "skep-2", event);
  ++world_.env.stats.ledger_events[event];
  ++world_.env.recorder.changes;
}

void ServiceMachine::cut_power(Duration time) {
  if (!is_on()) return;
  process_.cut_power();
  off_until_ = now() + time;
  witnesses_ = {};
  fetched_.reset();
}

void ServiceMachine::stop() {
  process_.interrupt();
  off_until_ = Tick::max();
}

void ServiceMachine::submit(Request request) {
  if (!is_on() || is_waiting() || process_.run_kind() != RunKind::Watch) return;
  process_.interrupt();
  process_.run(std::move(request));
}

bool ServiceMachine::promote(bool force) {
  if (!is_on()) return false;
  ClusterState state = copy_ ? *copy_ : read_cluster_state(process_.ledger());
  if (fetched_ && ledger_version(fetched_->facts) > ledger_version(state.facts)) state = *fetched_;
  if (!force && !witnesses_.describe_doubt(state, now()).empty()) return false;
  process_.import_state(state,
                        promotion_facts(state.facts, witnesses_.promotion_term(state, now())));
  copy_.reset();
  note(force ? "standby_promoted_by_force" : "standby_promoted");
  return true;
}

void ServiceMachine::tick() {
  world_.env.queue.after(protocol::kWitnessInterval, [this] { tick(); });
  if (!is_on()) return;
  read_witnesses();
  if (is_waiting()) wait_as_standby();
  if (!is_waiting()) serve();
}

void ServiceMachine::read_witnesses() {
  for (const auto& [node, machine] : world_.datacenter.machines()) {
    if (!machine->is_on() || !world_.network.reaches(process_.site(), node)) continue;
    const auto state = protocol::decode_state(machine->file(protocol::kStatePath).value_or(""));
    if (!state) continue;
    witnesses_.add(node,
                   {.cluster = state->cluster,
                    .version = state->ledger_version(),
                    .instance = state->instance,
                    .has_coordinator = world_.network.has_coordinator(node)},
                   now());
    const auto copy = copies_.by_machine_id.find(machine->id());
    if (copy != copies_.by_machine_id.end() &&
        (!fetched_ || ledger_version(copy->second.facts) > ledger_version(fetched_->facts)))
      fetched_ = copy->second;
  }
}

void ServiceMachine::wait_as_standby() {
  if (fetched_ && ledger_version(fetched_->facts) > ledger_version(copy_->facts)) copy_ = fetched_;
  const StandbyAssessment found = witnesses_.assess(*copy_, now());
  if (found.is_service_gone && !found.obstacle.empty())
    ++world_.env.stats.ledger_events["standby_only_alerted_for_a_second"];
  if (!found.takes_over) return;

  taken_over_ = *std::exchange(copy_, std::nullopt);
  FactUpdates changes = takeover_facts(taken_over_.facts);
  changes.set(fact::kTerm, taken_over_.facts.get(fact::kTerm) + 1);
  process_.import_state(taken_over_, changes);
  note("standby_taking_over");
}

void ServiceMachine::serve() {
  const ClusterState own = read_cluster_state(process_.ledger());
  if (fetched_ && is_superseded(own.facts, fetched_->facts)) return step_down(*fetched_);
  if (witnesses_.is_outvoted(own, now()))
    return step_down(own.has(fact::kTakeoverFrom) ? taken_over_ : own);
  process_.run(WatchRequest{});
  if (process_.is_running() && !own.has(fact::kTakeoverFrom)) send_copies(own);
}

void ServiceMachine::step_down(ClusterState copy) {
  process_.interrupt();
  copy_ = std::move(copy);
  note("service_stepped_down");
}

void ServiceMachine::send_copies(const ClusterState& state) {
  if (now() < copies_.failing_until) return;
  std::optional<View> view;
  for (const auto& [node, machine] : world_.datacenter.machines()) {
    if (!machine->is_on() || !world_.network.reaches(process_.site(), node)) continue;
    const auto stored = copies_.by_machine_id.find(machine->id());
    if (stored != copies_.by_machine_id.end() &&
        ledger_version(stored->second.facts) == ledger_version(state.facts))
      continue;
    if (!view) view = process_.view();
    const auto seen = std::ranges::find(view->nodes, node, &NodeView::name);
    if (seen != view->nodes.end() && accepts_copy(*seen))
      copies_.by_machine_id[machine->id()] = state;
  }
}

}  // namespace skep::sim
