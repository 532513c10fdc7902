#include "tests/sim/coordinator_process.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>
#include <vector>

#include "common/check.h"
#include "common/reasons/agent.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "common/reasons/policy.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/policy/explain/setting_changes.h"
#include "coordinator/store/ledger_codec.h"
#include "tests/fakes/coordinator/fake_credentials.h"
#include "tests/fakes/fake_archives.h"
#include "tests/sim/accounts.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

constexpr const char* kSimulatedCluster = "00000000000c1a57";
// Allows for a spec, a provider call, and a few ledger writes for each of nine nodes.
constexpr std::size_t kMaxActionsPerStep = 256;

std::string_view command_name(const Request& request) {
  const auto& operate = request.options<OperateRequest>();
  if (operate.operation) return operation_kind(*operate.operation);
  if (operate.abort_operation) return "operation abort";
  constexpr std::array kNames{"status",           "up",          "down",
                              "recover",          "pause",       "serve",
                              "operation resume", "acknowledge", "import"};
  return kNames[static_cast<std::size_t>(request.kind())];
}

void initialize_ledger(LedgerStorage& storage, const std::string& cluster,
                       const std::string& instance) {
  const auto ledger = storage.open();
  CHECK(ledger && (*ledger)->put({{fact::kClusterId, ClusterId(cluster)},
                                  {fact::kTerm, 2U},
                                  {fact::kInstanceId, InstanceId(instance)}}),
        "cannot initialize the ledger");
}

std::unique_ptr<LedgerStorage> copy_ledger(const ClusterState& state, Random& random) {
  auto storage = make_memory_storage(random);
  const auto copy = storage->open();
  CHECK(copy && (*copy)->put(state.facts.to_updates()), "cannot copy the ledger");
  for (const Intent& intent : state.intents) {
    const auto id = (*copy)->begin(intent);
    CHECK(id.has_value(), "cannot copy the ledger");
    if (intent.state == IntentState::Open) continue;
    CHECK((*copy)->end(*id, intent.state, intent.outcome).has_value(), "cannot copy the ledger");
  }
  return storage;
}

/// Whether a recovery that excludes nodes is in progress.
bool recovery_excludes_nodes(const Ledger& ledger) {
  return std::ranges::any_of(ledger.intents(IntentKind::Recovery), [](const Intent& item) {
    return item.state == IntentState::Open && !item.as<RecoveryIntent>().excluded.empty();
  });
}

/// Whether a failed command tells the operator that it may have used the wrong copy of the ledger.
bool suggests_wrong_ledger(const View& view) {
  switch (view.error->reason) {
    case Reason::LedgerOutdated:
    case Reason::WrongCluster:
    case Reason::TermConflict:
    case Reason::UnknownData:
    case Reason::UnknownPrimary:
    case Reason::SwarmConflict:
    case Reason::NodeNotInConfig:
      return true;
    case Reason::MemberUuidMismatch:
      // Without a node, this is the cluster-wide split-brain alarm.
      return !view.failed_node.empty();
    default:
      return false;
  }
}

}  // namespace

CoordinatorProcess::CoordinatorProcess(Environment& env, Network& network, SimProvider& provider,
                                       const ConfigFile& config, Site site)
    : env_(env),
      network_(network),
      provider_(provider),
      config_(config),
      site_(site),
      loaded_config_(config.read()),
      applied_config_(loaded_config_),
      // SQLite's simulated disk is global, so only one coordinator can have it.
      storage_(site == Site::First && env.rng.percent(10) ? make_sqlite_storage(env.rng)
                                                          : make_memory_storage(env.rng)) {
  initialize_ledger(*storage_, kSimulatedCluster, "0000000000000001");
}

void CoordinatorProcess::run(Request request) {
  if (is_running()) return;
  ++run_id_;
  inbox_.clear();
  final_view_.reset();
  run_kind_ = request.kind();
  wipes_data_ = request.options<DownRequest>().wipe_data;
  lose_after_ = request.lose_after();
  started_at_ = env_.queue.now();
  if (env_.trace.enabled()) {
    env_.trace.log(trace_source(), std::string(command_name(request)) + " starts, run " +
                                       std::to_string(++command_count_));
  }
  auto opened = storage_->open();
  if (!opened) {
    if (env_.trace.enabled()) env_.trace.log(trace_source(), "failed: " + opened.error().message);
    return;
  }
  ledger_ = std::move(*opened);
  loaded_config_ = run_kind_ == RunKind::Watch ? applied_config_ : config_.read();
  load_passwords(loaded_config_, ledger_->facts(), request);
  provider_.offers_new_machines = ledger_->get(fact::kClusterId).value == kSimulatedCluster;
  if (auto* up = std::get_if<UpRequest>(&request)) answer_prompts(*up);
  build_ = env_.version;
  load_archives();
  core_ = std::make_unique<coordinator::Core>(loaded_config_, request, read_cluster_state(*ledger_),
                                              sample_keyring(ledger_->facts()), build_, now());
  dispatch(coordinator::Started{});
  if (!is_running()) return;
  if (run_kind_ == RunKind::Up) applied_config_ = loaded_config_;
  schedule_tick();
}

/// Each build of Skep has its own archives of all images that skep.yaml has ever named.
void CoordinatorProcess::load_archives() {
  bundled_images_.insert({loaded_config_.galera.image, loaded_config_.client.image});
  bundled_images_.erase(kMissingImage);
  loaded_config_.image_sources = {};
  for (const std::string& image : bundled_images_)
    loaded_config_.image_sources.archives.push_back(fakes::archive_of(image, build_));
}

void CoordinatorProcess::answer_prompts(UpRequest& request) const {
  request.backup_confirmed = !config_.read().backup.enabled;
  for (const NodeId& machine : roster()) {
    request.approved_orders[machine] = kApprovedPrice;
    if (!config_.intends(machine)) request.confirmed_removals.push_back(machine);
  }
}

const Operation* CoordinatorProcess::current_operation() const {
  const std::vector<Operation>& unfinished = ledger().facts().get(fact::kOperations);
  return unfinished.empty() ? nullptr : &unfinished.back();
}

std::vector<const Ledger*> CoordinatorProcess::ledgers() const {
  if (has_current_ledger()) return {&ledger()};
  return {&ledger(), &other_storage_->acknowledged()};
}

bool CoordinatorProcess::has_classic_swarm() const {
  return swarm_kind(loaded_config_, ledger().facts()) == protocol::SwarmKind::Classic;
}

std::vector<NodeId> CoordinatorProcess::roster(const Config& config) const {
  const Config resolved = resolve_roster(config, ledger().facts());
  std::vector<NodeId> names;
  for (const NodeConfig& machine : resolved.nodes) names.push_back(machine.name);
  return names;
}

void CoordinatorProcess::run_opposite_command() {
  interrupt();
  run(run_kind_ == RunKind::Up ? Request(DownRequest{}) : UpRequest{});
}

void CoordinatorProcess::restore_backup() {
  if (is_running() || other_storage_ != nullptr) return;
  auto old = std::exchange(backup_, copy_ledger(read_cluster_state(ledger()), env_.rng));
  if (old == nullptr || old->acknowledged().has(fact::kOperations)) return;
  // As after an operation, a backup from before the end of an erasure describes other nodes.
  if (old->acknowledged().has(fact::kErasure) ||
      old->acknowledged().get(fact::kRebuildToken) != ledger().get(fact::kRebuildToken))
    return;
  if (old->acknowledged().get(fact::kLastOperation) == ledger().get(fact::kLastOperation))
    switch_ledger(std::move(old));
}

void CoordinatorProcess::lose_ledger() {
  // Before the first bootstrap, the ledger holds nothing worth losing.
  const bool seeded = storage_->acknowledged().has(fact::kBootstrapGate);
  if (is_running() || other_storage_ != nullptr || !seeded) return;
  auto other = make_memory_storage(env_.rng);
  initialize_ledger(*other, "00000000000c1a58", "0000000000000002");
  switch_ledger(std::move(other));
}

void CoordinatorProcess::import_state(const ClusterState& copy, const FactUpdates& changes) {
  kill();
  ClusterState state = copy;
  state.facts.apply({{fact::kInstanceId, InstanceId(std::to_string(env_.rng.next()))}});
  state.facts.apply(changes);
  former_.push_back(std::exchange(storage_, copy_ledger(state, env_.rng)));
  ++switches_;
}

void CoordinatorProcess::switch_ledger(std::unique_ptr<LedgerStorage> other) {
  if (env_.trace.enabled()) env_.trace.log(trace_source(), "switched to another ledger");
  other_storage_ = std::exchange(storage_, std::move(other));
  ++switches_;
}

/// Switches to the other ledger if a command has rejected this one. Only a complete `up` of all
/// nodes confirms a ledger.
void CoordinatorProcess::choose_ledger() {
  if (final_view_->interrupted) return;
  if (final_view_->error) {
    // If the file lists only new nodes, none of them can object to an empty ledger. The provider
    // then withholds the machines of what would be a second cluster.
    const bool was_denied_machines =
        !provider_.offers_new_machines && final_view_->error->reason == Reason::NoProgress;
    if (other_storage_ == nullptr || !(suggests_wrong_ledger(*final_view_) || was_denied_machines))
      return;
    std::swap(storage_, other_storage_);
    ++switches_;
    if (!env_.faults_active()) ++swaps_;
    return;
  }
  // A successful `down` proves nothing, because it removes only what its ledger knows.
  if (run_kind_ == RunKind::Up) swaps_ = 0;
  const bool covers_all_nodes = std::ranges::is_permutation(
      loaded_config_.nodes, config_.intended.nodes, {}, &NodeConfig::name, &NodeConfig::name);
  if (run_kind_ == RunKind::Up && covers_all_nodes &&
      final_view_->target_stage == protocol::Stage::Serving &&
      std::ranges::find(final_view_->nodes, NodeCondition::Paused, &NodeView::condition) ==
          final_view_->nodes.end()) {
    other_storage_.reset();
  }
}

void CoordinatorProcess::interrupt() {
  if (is_running()) dispatch(Interrupted{});
}

void CoordinatorProcess::kill() {
  if (!is_running()) return;
  if (env_.trace.enabled()) env_.trace.log(trace_source(), "killed");
  storage_->kill();
  terminate();
}

void CoordinatorProcess::cut_power() {
  if (env_.trace.enabled()) env_.trace.log(trace_source(), "lost power");
  storage_->lose_power();
  terminate();
}

void CoordinatorProcess::terminate() {
  ++run_id_;
  core_.reset();
  ledger_.reset();
  network_.stop_listening(site_);
}

View CoordinatorProcess::view() const {
  CHECK(is_running(), "the coordinator is not running");
  return core_->view(now());
}

Now CoordinatorProcess::now() const {
  Now now = env_.queue.clocks();
  now.utc += clock_offset_;
  return now;
}

void CoordinatorProcess::schedule_tick() {
  env_.queue.after(kLoopInterval, [this, run_id = run_id_] {
    if (run_id != run_id_) return;
    dispatch(TimerTick{});
    if (run_id == run_id_) schedule_tick();
  });
}

void CoordinatorProcess::enqueue(coordinator::MessageReceived&& received) {
  inbox_.emplace_back(std::move(received));
  if (inbox_.size() > 1) return;
  // One loop iteration, which usually includes an fsync.
  env_.queue.after(env_.rng.between(0ms, 8ms), [this, run_id = run_id_] {
    if (run_id != run_id_) return;
    dispatch(inbox_);
    inbox_.clear();
  });
}

template <typename Done, typename Work>
void CoordinatorProcess::run_over_ssh(Duration min, Duration max, const NodeId& node, Work work) {
  run_async(min, max, [this, node, work] {
    if (network_.reaches(site_, node)) return Done{node, work()};
    return Done{node, Error{Code::Unavailable, "no route to host"}};
  });
}

/// Carries out one action of the core. The process may exit as a result.
struct CoordinatorProcess::Executor {
  CoordinatorProcess& process;
  SimProvider* provider = &process.provider_;
  Environment& env = process.env_;

  void operator()(const PrepareEnvironment&) const {
    process.run_async(20ms, 2s, [api = provider] { return EnvironmentPrepared{api->prepare()}; });
  }
  void operator()(const Listen& item) const {
    const auto receive = [&self = process, run_id = process.run_id_](
                             const NodeId& from, std::uint64_t, protocol::Message&& message) {
      if (run_id == self.run_id_) self.enqueue({from, std::move(message)});
    };
    process.network_.listen(process.site_, {.build = process.build_,
                                            .coordinator_key = fake_material(item.key).public_part,
                                            .term = process.ledger().get(fact::kTerm),
                                            .on_message = receive});
    process.run_async(0ms, 0ms, [] { return Listening{"tcp://10.77.0.1:7411"}; });
  }
  void operator()(const DescribeMachines& item) const {
    process.run_async(5ms, 300ms, [api = provider, item] {
      return MachinesDescribed{api->describe(item.nodes)};
    });
  }
  void operator()(const OrderMachine& item) const {
    process.run_async(500ms, 4s, [api = provider, item] {
      return MachineOrdered{item.node.name, api->order(item.node, item.approval)};
    });
  }
  void operator()(const DestroyMachine& item) const {
    process.run_async(500ms, 4s, [api = provider, item] {
      return MachineDestroyed{item.node, api->destroy(item.node, item.machine_id)};
    });
  }
  void operator()(const PowerOffMachine& item) const {
    process.run_async(500ms, 4s, [api = provider, item] {
      return MachinePoweredOff{item.node, api->power_off(item.node)};
    });
  }

  void operator()(const ApproveMachine& item) const {
    process.run_async(100ms, 2s, [item] {
      return MachineApproved{item.node, std::string(kApprovedPrice)};
    });
  }

  void operator()(const CheckSsh& item) const {
    process.run_over_ssh<SshChecked>(50ms, 1s, item.machine.node, [api = provider, item] {
      return api->reachable(item.machine);
    });
  }
  void operator()(const InstallAgent& item) const {
    process.run_over_ssh<AgentInstalled>(1s, 5s, item.machine.node, [api = provider, item] {
      return api->install(item.machine, item.enrollment);
    });
  }
  void operator()(const DeliverImages& item) const {
    process.run_async(200ms, 10s, [api = provider, item, build = process.build_] {
      const NodeId& node = item.machine.node;
      return ImagesDelivered{node, api->deliver_images(node, item.archives, build)};
    });
  }
  void operator()(const AuthorizeAgent& item) const {
    process.network_.admit(process.site_, item.node, item.key);
  }
  void operator()(const ForgetMachine& item) const {
    process.network_.revoke(process.site_, item.node);
  }
  // Simulated agents never need an SSH tunnel.
  void operator()(const OpenRelay&) const {}
  void operator()(const SignCertificates& item) const {
    process.run_async(0ms, 5ms, [item] { return fake_signatures(item); });
  }
  void operator()(const CreateMaterial& item) const {
    process.run_async(0ms, 0ms, [item] { return MaterialStored{item.id, fake_material(item.id)}; });
  }
  void operator()(const RenewAuthority&) const { CHECK(false, "simulated CAs do not expire"); }
  // Fake material is derived, not stored.
  void operator()(const DeleteMaterial&) const {}
  void operator()(const coordinator::Send& item) const {
    process.record(item.message);
    process.network_.to_agent(process.site_, item.node, item.message);
  }
  void operator()(const Save& item) const {
    if (process.crashes_at_write && process.crashes_at_write(false)) return process.kill();
    process.write_ledger([&] { return process.save(item.entries); });
    if (process.crashes_at_write && process.crashes_at_write(true)) process.kill();
  }
  void operator()(const LogEvent& item) const {
    const LedgerEvent& event = item.event;
    const std::string kind(protocol::to_string(event.kind));
    ++env.stats.ledger_events[kind];
    if (event.kind == EventKind::RecoveryStarted) process.applied_config_ = process.loaded_config_;
    env.recorder.scan_for_secrets({}, "an event", event.message);
    if (env.trace.enabled())
      env.trace.log(process.trace_source(),
                    kind + " " + event.node.value + " " + event.reconciler + " " + event.message);
    process.write_ledger([&] { return process.ledger_->record(event); });
  }
  void operator()(const Finish&) const {
    View& view = process.final_view_.emplace(process.view());
    // Like `skep plan`, include the changes to skep.yaml.
    if (process.run_kind_ == RunKind::Observe)
      add_setting_changes(process.applied_config_, process.loaded_config_, view.plan);
    env.trace.log(process.trace_source(),
                  view.error ? "failed (" + std::string(to_string(view.error->reason)) +
                                   "): " + view.error->message
                             : "succeeded");
    process.terminate();
    process.choose_ledger();
  }
};

void CoordinatorProcess::dispatch(std::span<const coordinator::Event> events) {
  const auto run_id = run_id_;
  const auto actions = core_->handle(events, now());
  env_.recorder.check_size({}, "actions in one step", actions.size(), kMaxActionsPerStep);
  for (const coordinator::Action& action : actions) {
    const bool dies = env_.inject(Fault::CoordinatorDiesAtAction);
    const bool after = dies && env_.rng.percent(50);
    if (dies && !after) return kill();
    std::visit(Executor{*this}, action);
    if (after) return kill();
    if (run_id != run_id_) return;
  }
}

void CoordinatorProcess::run_async(Duration min, Duration max,
                                   std::function<coordinator::Event()> work) {
  // The work takes effect partway through. The coordinator may die before that, or before the
  // result.
  const Duration duration = env_.rng.between(min, max);
  const Duration effect_delay = env_.rng.between(0ms, duration);
  env_.queue.after(effect_delay, [this, work = std::move(work), remaining = duration - effect_delay,
                                  run_id = run_id_] {
    if (run_id != run_id_) return;
    env_.queue.after(remaining, [this, event = work(), run_id] {
      if (run_id == run_id_) dispatch(event);
    });
  });
}

/// Records wipe requests, and the gates that hold nodes back.
void CoordinatorProcess::record(const protocol::Message& message) {
  const auto* assign = std::get_if<protocol::Assign>(&message);
  // A restored ledger may already contain the wipe request, so no ledger write announces it.
  if (assign != nullptr && assign->spec.wipe_data && wipes_data_) on_wipe(true);
  if (assign == nullptr || assign->spec.down) return;
  // A member that must stay stopped is held back too, whatever its target stage.
  const bool open =
      assign->spec.target_stage == protocol::Stage::Serving && !assign->spec.galera.stopped;
  if (open) return;
  const std::string& wait_message = assign->spec.wait_message;
  const ReasonCode reason = assign->spec.wait_reason;
  ++env_.stats.closed_gates[std::string(to_string(reason))];
  env_.recorder.waits.push_back({assign->spec.node, "a gate is closed", wait_message, reason});
  ++env_.recorder.changes;
}

/// The command exits if the write or the power fails, because no action may follow a failed write.
void CoordinatorProcess::write_ledger(const std::function<Result<void>()>& write) {
  if (env_.inject(Fault::LedgerWriteFault)) {
    using Strike = LedgerStorage::Fault;
    storage_->arm(
        std::array{Strike::PowerLoss, Strike::IoError, Strike::DiskFull}[env_.rng.below(3)]);
  }
  const auto done = write();
  if (!storage_->has_power()) return cut_power();
  if (done) return;
  if (env_.trace.enabled()) env_.trace.log(trace_source(), "failed: " + done.error().message);
  terminate();
}

Result<void> CoordinatorProcess::save(std::vector<Entry> entries) {
  for (const Entry& entry : entries) record(entry);
  if (env_.injected_bug == InjectedBug::IntentIsDropped) {
    std::erase_if(entries, [](const Entry& item) { return !std::holds_alternative<Put>(item); });
  }
  return write(*ledger_, entries);
}

void CoordinatorProcess::record(const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) {
    if (const FactUpdate* wipes = put->facts.find(fact::kDownWipesData)) {
      on_wipe(wipes->value.has_value());
    }
    const bool lowers = put->facts.find(fact::kSeqnoLoweredEpoch) != nullptr &&
                        put->facts.find(fact::kHighestSeqno) != nullptr;
    if (lose_after_ && lowers) on_loss_accepted(*lose_after_);
    for (const FactUpdate& update : put->facts) {
      const NodeId node(update.subject);
      if (update == FactUpdate(fact::kMaintenance.of(node), Maintenance::Stopped)) {
        env_.recorder.planned_stops.push_back(node);
        ++env_.recorder.changes;
      }
      const FactRow row = encode_fact(update);
      env_.recorder.scan_for_secrets({}, "the ledger's " + row.name, row.value);
    }
  } else if (const auto* begin = std::get_if<Begin>(&entry)) {
    if (env_.trace.enabled()) {
      const IntentRow row = encode_intent(begin->intent);
      env_.trace.log(trace_source(), "intent " + row.kind + " " + row.node + " " + row.params);
    }
    if (begin->intent.kind() == IntentKind::Permit) {
      env_.recorder.permits.push_back(begin->intent.node);
      ++env_.recorder.changes;
    }
    // The loss is accepted only now. A node that returns earlier must still have its rows
    // preserved.
    if (begin->intent.kind() == IntentKind::Bootstrap && recovery_excludes_nodes(ledger())) {
      on_loss_accepted(ledger_->facts().find(fact::kHighestSeqno).value_or(0));
    }
  }
}

}  // namespace skep::sim
