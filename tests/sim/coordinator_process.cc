#include "tests/sim/coordinator_process.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"
#include "common/check.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/plan_disk.h"
#include "coordinator/policy/setting_changes.h"
#include "coordinator/store/ledger_codec.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

constexpr const char* kTraceSource = "skep";
constexpr const char* kMisspelledName = "sw99";
// Allows for a spec, a provider call, and a few ledger writes for each of nine nodes.
constexpr std::size_t kMaxActionsPerStep = 256;

std::string_view command_name(RunKind operation) {
  if (operation == RunKind::Observe) return "status";
  if (operation == RunKind::Watch) return "serve";
  if (operation == RunKind::Pause) return "pause";
  if (operation == RunKind::Recover) return "recover";
  return operation == RunKind::Up ? "up" : "down";
}

void initialize_ledger(LedgerStorage& storage, const std::string& cluster,
                       const std::string& instance) {
  const auto ledger = storage.open();
  CHECK(ledger && (*ledger)->put({{fact::kClusterId, ClusterId(cluster)},
                                  {fact::kTerm, 2U},
                                  {fact::kInstanceId, InstanceId(instance)}}),
        "cannot initialize the ledger");
}

std::unique_ptr<LedgerStorage> copy_ledger(const Ledger& ledger, Random& random) {
  auto storage = make_memory_storage(random);
  const auto copy = storage->open();
  CHECK(copy && (*copy)->put(ledger.facts().to_updates()), "cannot copy the ledger");
  for (const Intent& intent : ledger.intents()) {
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

CoordinatorProcess::CoordinatorProcess(Environment& env, Network& network, ProviderApi& provider,
                                       Config config)
    : env_(env),
      network_(network),
      provider_(provider),
      config_(std::move(config)),
      loaded_config_(config_),
      applied_config_(config_),
      storage_(env.rng.percent(10) ? make_sqlite_storage(env.rng) : make_memory_storage(env.rng)) {
  initialize_ledger(*storage_, "00000000000c1a57", "0000000000000001");
}

void CoordinatorProcess::run(const Request& request) {
  if (is_running()) return;
  const RunKind operation = request.kind;
  ++run_id_;
  inbox_.clear();
  final_view_.reset();
  operation_ = operation;
  wipes_data_ = request.wipe_data;
  lose_after_ = request.lose_after;
  started_at_ = env_.queue.now();
  if (env_.trace.enabled()) {
    env_.trace.log(kTraceSource, std::string(command_name(operation)) + " starts, run " +
                                     std::to_string(++command_count_));
  }
  auto opened = storage_->open();
  if (!opened) {
    if (env_.trace.enabled()) env_.trace.log(kTraceSource, "failed: " + opened.error().message);
    return;
  }
  ledger_ = std::move(*opened);
  loaded_config_ = operation == RunKind::Watch ? applied_config_ : config_;
  if (operation == RunKind::Up) applied_config_ = config_;
  build_ = env_.version;
  core_ = std::make_unique<coordinator::Core>(
      loaded_config_, request, read_cluster_state(*ledger_),
      ClusterKeys{.ca_certificate = "CA",
                  .gossip_key = Secret("gossip-" + std::string(kSecretMark)),
                  .root_password = Secret("root-" + std::string(kSecretMark)),
                  .coordinator_key = "coordinator"},
      build_, now());
  dispatch(coordinator::Started{});
  if (is_running()) schedule_tick();
}

void CoordinatorProcess::change_settings() {
  const std::uint64_t other = 1 + env_.rng.below(3);
  const std::string image = "skep/mariadb:10.11." + std::to_string(other);
  switch (env_.rng.below(5)) {
    case 0:
      config_.galera.buffer_pool = mib(128 * other);
      break;
    case 1:
      config_.engine.log_max_size = std::to_string(10 * other) + "m";
      break;
    case 2:
      config_.galera.image = image;
      break;
    case 3:
      config_.engine.insecure_registries = {"10.77.0.1:" + std::to_string(5000 + other)};
      break;
    default:
      // A typo, which the operator corrects later.
      config_.galera.image = kMissingImage;
      env_.queue.after(env_.rng.between(5s, 120s), [this, image] {
        if (config_.galera.image == kMissingImage) config_.galera.image = image;
      });
  }
}

void CoordinatorProcess::misspell_node(const NodeId& node) {
  const auto named = [this](const NodeId& name) {
    return std::ranges::find(config_.nodes, name, &NodeConfig::name) != config_.nodes.end();
  };
  if (is_running() || named(NodeId(kMisspelledName)) || !named(node)) return;
  for (NodeConfig& item : config_.nodes) {
    if (item.name == node) item.name = NodeId(kMisspelledName);
  }
  // The operator notices the typo, aborts the command and corrects the name.
  env_.queue.after(env_.rng.between(5s, 60s), [this, node] {
    kill();
    for (NodeConfig& item : config_.nodes) {
      if (item.name.value == kMisspelledName) item.name = node;
    }
  });
}

void CoordinatorProcess::remove_from_config(const NodeId& node) {
  // A misspelled node would miss its correction while removed, and stay misspelled forever.
  if (node.value == kMisspelledName) return;
  const auto found = std::ranges::find(config_.nodes, node, &NodeConfig::name);
  if (removed_node_ || config_.nodes.size() < 3 || found == config_.nodes.end()) return;
  if (env_.trace.enabled()) env_.trace.log(kTraceSource, node.value + " removed from skep.yaml");
  removed_node_ = *found;
  config_.nodes.erase(found);
  env_.queue.after(env_.rng.between(20s, 150s), [this] {
    if (env_.trace.enabled())
      env_.trace.log(kTraceSource, removed_node_->name.value + " added back to skep.yaml");
    config_.nodes.push_back(*std::exchange(removed_node_, std::nullopt));
  });
}

void CoordinatorProcess::run_opposite_command() {
  interrupt();
  run({.kind = operation_ == RunKind::Up ? RunKind::Down : RunKind::Up});
}

void CoordinatorProcess::restore_backup() {
  if (is_running() || other_storage_ != nullptr) return;
  auto old = std::exchange(backup_, copy_ledger(storage_->acknowledged(), env_.rng));
  if (old != nullptr) switch_ledger(std::move(old));
}

bool CoordinatorProcess::forget_machine(const NodeId& node) {
  const auto ledger = storage_->open();
  if (!ledger) return false;
  auto gone = coordinator::machine_removal_updates(**ledger, std::array{node});
  // The replacement has the same address. Keeping it avoids updating the other nodes twice.
  if (!uses_hosts_provider()) gone.keep(fact::kPrivateAddress.of(node));
  return (*ledger)->put(gone).has_value();
}

bool CoordinatorProcess::give_disk(const NodeId& node, const agent::Disk& disk) {
  if (is_running()) return false;
  auto opened = storage_->open();
  if (!opened) return false;
  ledger_ = std::move(*opened);
  const std::string& known = agent::disk_identifier(disk);
  const Utc at = now().utc;
  const bool written =
      write_ledger([&] { return coordinator::grant_disk(*ledger_, node, known, at); }) &&
      write_ledger([&] {
        return ledger_->record({.at = at,
                                .node = node,
                                .kind = EventKind::DiskGranted,
                                .message = agent::describe(disk)});
      });
  ledger_.reset();
  return written;
}

void CoordinatorProcess::configure_disk(const NodeId& node, const std::string& device) {
  // The node's entry may currently be removed or misspelled.
  if (removed_node_ && removed_node_->name == node) {
    removed_node_->disk = device;
    return;
  }
  auto& nodes = config_.nodes;
  auto own = std::ranges::find(nodes, node, &NodeConfig::name);
  if (own == nodes.end())
    own = std::ranges::find(nodes, NodeId(kMisspelledName), &NodeConfig::name);
  if (own != nodes.end()) own->disk = device;
}

void CoordinatorProcess::lose_ledger() {
  // Before the first bootstrap, the ledger holds nothing worth losing.
  const bool seeded = storage_->acknowledged().has(fact::kBootstrapGate);
  if (is_running() || other_storage_ != nullptr || !seeded) return;
  auto other = make_memory_storage(env_.rng);
  initialize_ledger(*other, "00000000000c1a58", "0000000000000002");
  switch_ledger(std::move(other));
}

void CoordinatorProcess::switch_ledger(std::unique_ptr<LedgerStorage> other) {
  if (env_.trace.enabled()) env_.trace.log(kTraceSource, "switched to another ledger");
  other_storage_ = std::exchange(storage_, std::move(other));
  ledger_switched_ = true;
}

/// Switches to the other ledger if a command has rejected this one. Only a complete `up` of all
/// nodes confirms a ledger.
void CoordinatorProcess::choose_ledger() {
  if (final_view_->interrupted) return;
  if (final_view_->error) {
    if (other_storage_ == nullptr || !suggests_wrong_ledger(*final_view_)) return;
    std::swap(storage_, other_storage_);
    if (!env_.faults_active()) ++swaps_;
    return;
  }
  // A successful `down` proves nothing, because it removes only what its ledger knows.
  if (operation_ == RunKind::Up) swaps_ = 0;
  const bool covers_all_nodes =
      !removed_node_ && loaded_config_.nodes.size() == config_.nodes.size();
  if (operation_ == RunKind::Up && covers_all_nodes &&
      final_view_->target_stage == protocol::Stage::Serving &&
      std::ranges::find(final_view_->nodes, NodeCondition::Paused, &NodeView::condition) ==
          final_view_->nodes.end()) {
    other_storage_.reset();
    ledger_switched_ = false;
  }
}

void CoordinatorProcess::interrupt() {
  if (is_running()) dispatch(Interrupted{});
}

void CoordinatorProcess::kill() {
  if (!is_running()) return;
  if (env_.trace.enabled()) env_.trace.log(kTraceSource, "killed");
  storage_->kill();
  terminate();
}

void CoordinatorProcess::cut_power() {
  if (env_.trace.enabled()) env_.trace.log(kTraceSource, "lost power");
  storage_->lose_power();
  terminate();
}

void CoordinatorProcess::terminate() {
  ++run_id_;
  core_.reset();
  ledger_.reset();
  network_.stop_listening();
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

void CoordinatorProcess::dispatch(std::span<const coordinator::Event> events) {
  const auto run_id = run_id_;
  const auto actions = core_->handle(events, now());
  env_.recorder.check_size({}, "actions in one step", actions.size(), kMaxActionsPerStep);
  for (const coordinator::Action& action : actions) {
    const bool dies = env_.inject(Fault::CoordinatorDiesAtAction);
    const bool after = dies && env_.rng.percent(50);
    if (dies && !after) return kill();
    if (!perform(action)) return;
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

bool CoordinatorProcess::perform(const coordinator::Action& action) {
  struct Visitor {
    CoordinatorProcess& process;
    bool operator()(const PrepareEnvironment&) const {
      process.run_async(20ms, 2s, [&s = process.provider_]() -> coordinator::Event {
        return EnvironmentPrepared{s.prepare()};
      });
      return true;
    }
    bool operator()(const Listen&) const {
      const auto number = process.run_id_;
      process.network_.listen(
          {.build = process.build_,
           .on_message = [&item = process, number](const NodeId& from, std::uint64_t,
                                                   protocol::Message&& message) {
             if (number == item.run_id_) item.enqueue({from, std::move(message)});
           }});
      process.run_async(0ms, 0ms,
                        []() -> coordinator::Event { return Listening{"tcp://10.77.0.1:7411"}; });
      return true;
    }
    bool operator()(const DescribeMachines&) const {
      process.run_async(5ms, 300ms, [&s = process.provider_]() -> coordinator::Event {
        return MachinesDescribed{s.describe()};
      });
      return true;
    }
    bool operator()(const OrderMachine& item) const {
      process.run_async(500ms, 4s,
                        [&s = process.provider_, node = item.node]() -> coordinator::Event {
                          return MachineOrdered{node, s.order(node)};
                        });
      return true;
    }
    bool operator()(const CheckSsh& item) const {
      process.run_async(50ms, 1s,
                        [&s = process.provider_, node = item.machine.node]() -> coordinator::Event {
                          return SshChecked{node, s.reachable(node)};
                        });
      return true;
    }
    bool operator()(const InstallAgent& item) const {
      process.run_async(1s, 5s,
                        [&s = process.provider_, node = item.machine.node,
                         storage = item.enrollment]() -> coordinator::Event {
                          return AgentInstalled{node, s.install(node, storage)};
                        });
      return true;
    }
    bool operator()(const AuthorizeAgent& item) const {
      process.network_.admit(item.node, item.key);
      return true;
    }
    // Simulated agents never need an SSH tunnel.
    bool operator()(const OpenRelay&) const { return true; }
    bool operator()(const SignCertificate& item) const {
      process.run_async(0ms, 5ms, [item]() -> coordinator::Event {
        return CertificateSigned{item.node, item.request, "certificate of " + item.request, Utc{}};
      });
      return true;
    }
    bool operator()(const coordinator::Send& item) const {
      process.record(item.message);
      process.network_.to_agent(item.node, item.message);
      return true;
    }
    bool operator()(const Save& item) const {
      return process.write_ledger([&] { return process.save(item.entries); });
    }
    bool operator()(const LogEvent& item) const {
      const std::string kind(protocol::to_string(item.event.kind));
      ++process.env_.stats.ledger_events[kind];
      if (item.event.kind == EventKind::RecoveryStarted)
        process.applied_config_ = process.loaded_config_;
      process.env_.recorder.scan_for_secrets({}, "an event", item.event.message);
      if (process.env_.trace.enabled()) {
        process.env_.trace.log(kTraceSource, kind + " " + item.event.node.value + " " +
                                                 item.event.reconciler + " " + item.event.message);
      }
      return process.write_ledger([&] { return process.ledger_->record(item.event); });
    }
    bool operator()(const Finish&) const {
      process.final_view_ = process.view();
      // Like `skep plan`, include the changes to skep.yaml.
      if (process.operation_ == RunKind::Observe)
        add_setting_changes(process.applied_config_, process.loaded_config_,
                            process.final_view_->plan);
      if (process.env_.trace.enabled()) {
        const auto& failed = process.final_view_->error;
        process.env_.trace.log(kTraceSource, failed ? "failed: " + failed->message : "succeeded");
      }
      process.terminate();
      process.choose_ledger();
      return false;
    }
  };
  return std::visit(Visitor{*this}, action);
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
  const Reason reason = assign->spec.wait_reason;
  ++env_.stats.closed_gates[std::string(to_string(reason))];
  env_.recorder.waits.push_back({assign->spec.node, "a gate is closed", wait_message, reason});
  ++env_.recorder.changes;
}

/// Returns false if the write or the power failed. The command has then exited, because no action
/// may follow a failed write.
bool CoordinatorProcess::write_ledger(const std::function<Result<void>()>& write) {
  if (env_.inject(Fault::LedgerWriteFault)) {
    using Strike = LedgerStorage::Fault;
    storage_->arm(
        std::array{Strike::PowerLoss, Strike::IoError, Strike::DiskFull}[env_.rng.below(3)]);
  }
  const auto done = write();
  if (!storage_->has_power()) {
    cut_power();
    return false;
  }
  if (done) return true;
  if (env_.trace.enabled()) env_.trace.log(kTraceSource, "failed: " + done.error().message);
  terminate();
  return false;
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
      const FactRow row = encode_fact(update);
      env_.recorder.scan_for_secrets({}, "the ledger's " + row.name, row.value);
    }
  } else if (const auto* begin = std::get_if<Begin>(&entry)) {
    if (env_.trace.enabled()) {
      const IntentRow row = encode_intent(begin->intent);
      env_.trace.log(kTraceSource, "intent " + row.kind + " " + row.node + " " + row.params);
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
