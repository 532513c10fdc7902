#include "tests/fakes/coordinator/fake_agents.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/reasons/agent.h"
#include "common/reasons/galera.h"
#include "common/reasons/operations.h"
#include "tests/fakes/fake_certificates.h"

namespace skep::fakes {
namespace {

using namespace std::chrono_literals;
using protocol::BootstrapMode;
using protocol::ReconcilerState;
using protocol::Stage;
using protocol::SwarmAction;

struct Script {
  const char* reconciler;
  Stage stage;
  Duration duration;
};

// clang-format off
constexpr std::array kBringUpScript{
    Script{"identity", Stage::Prepared,  200ms  },
    Script{"packages", Stage::Prepared,  5000ms },
    Script{"partition", Stage::Prepared, 0ms },
    Script{"encryption", Stage::Prepared, 0ms },
    Script{"certificates", Stage::Prepared, 0ms },
    Script{"engine",   Stage::Prepared,  2000ms },
    Script{"restore",  Stage::Prepared,  0ms    },
    Script{"position",   Stage::Prepared,  300ms  },
    Script{"consul",   Stage::Quorate,   1000ms },
    Script{"swarm",    Stage::Swarmed,   500ms  },
    Script{"network",  Stage::Networked, 500ms  },
    Script{"galera",   Stage::Serving,   3000ms },
};
constexpr std::array kTeardownScript{
    Script{"galera",   Stage::Serving,   1000ms },
    Script{"network",  Stage::Networked, 300ms  },
    Script{"swarm",    Stage::Swarmed,   300ms  },
    Script{"consul",   Stage::Quorate,   300ms  },
    Script{"engine",   Stage::Prepared,  500ms  },
};
// clang-format on

constexpr Duration kBootDuration{3'000};
constexpr Duration kSampleInterval{2'000};
constexpr Duration kRetryInterval{1'000};
constexpr const char* kNoUuid = "00000000-0000-0000-0000-000000000000";

bool is_primary_member(const FakeAgent& agent, const std::string& uuid) {
  return agent.is_on() && agent.database.running && agent.database.primary &&
         agent.database.uuid == uuid;
}

}  // namespace

FakeAgent::FakeAgent(NodeId node, FakeCluster& cluster)
    : node_(std::move(node)), cluster_(cluster) {}

void FakeAgent::power_off() {
  on_ = connected_ = assigned_ = false;
  database.running = database.primary = false;
  consul_ = false;
  reconcilers_.clear();
  outbox_.clear();
}

void FakeAgent::boot(Tick now) {
  if (on_) return;
  on_ = true;
  ++boots_;
  booted_at_ = now + kBootDuration;
  if (spec_) load_script(now);
}

void FakeAgent::connect() {
  if (!on_) return;
  connected_ = hello_due_ = true;
}

void FakeAgent::receive(const protocol::Assign& assign, Tick now) {
  if (!on_ || !connected_) return;
  if (disk_is_full)
    return send(protocol::Refusal{.message = "the spec could not be stored",
                                  .reason = Reason::SpecNotStored});
  if (assign.term < state_.term ||
      (assign.term == state_.term && assign.generation < state_.generation)) {
    return send(
        protocol::Refusal{.message = "stale generation", .reason = Reason::StaleGeneration});
  }
  const auto& galera = assign.spec.galera;
  if (assign.term > state_.term) state_.bootstrap_epoch = 0;
  if (galera.bootstrap_node == node_)
    state_.bootstrap_epoch = std::max(state_.bootstrap_epoch, galera.epoch);
  state_.cluster = assign.spec.cluster;
  state_.term = assign.term;
  state_.instance = assign.instance;
  state_.generation = assign.generation;
  state_.revision = assign.revision;
  state_.epoch = std::max(state_.epoch, galera.epoch);
  if (!galera.state_uuid.empty()) state_.state_uuid = galera.state_uuid;
  const bool changed = !spec_ || spec_->down != assign.spec.down;
  const bool same = spec_ && *spec_ == assign.spec && assigned_ && !assign.reconcile_now;
  spec_ = assign.spec;
  assigned_ = true;
  run_task();
  if (uses_permits && assign.permit) needs_permit_.clear();
  if (changed) reconcilers_.clear();
  load_script(now);
  for (ScriptedReconciler& reconciler : reconcilers_) {
    reconciler.due = reconciler.due || !same;
    if (spec_->paused && reconciler.reason == Reason::PermitRequired) {
      reconciler.reason = Reason::HeldForPausedNode;
    }
    if (!is_behind_gate(reconciler)) send(report(reconciler, now));
  }
}

bool FakeAgent::is_behind_gate(const ScriptedReconciler& reconciler) const {
  return spec_ && !spec_->down && reconciler.stage > spec_->target_stage;
}

void FakeAgent::run_task() {
  const auto& task = spec_->task;
  if (!task || (task_ && task_->id == task->id)) return;
  tasks_run.push_back(task->kind);
  task_ = {task->id, protocol::TaskState::Succeeded};
  if (task->job && task->job->kind == protocol::BackupJobKind::Stage) {
    const std::string digits = std::to_string(100'000'000'000 + task->id);
    staged = Database{protocol::DataState::HasState, "7e57da7a-0000-4000-8000-" + digits, 0};
    task_->job.emplace().position = protocol::Position{staged->uuid, staged->seqno};
    if (task->job->seeds_site) task_->job->gtid = "700-7000-42";
  }
  if (task->kind == protocol::TaskKind::DiscardData && task->copy.empty()) database = {};
  if (task->kind == protocol::TaskKind::WipeDisk && !failing_tasks.contains(task->kind)) {
    database = {};
    encrypted = !endless_wipe;
  }
  if (task->checksums) task_->checksums = read_page(*task->checksums, tables);
  if (task->checksums && task->checksums->source_reader == node_) {
    if (source_tables) {
      task_->source_checksums = read_page(*task->checksums, *source_tables);
    } else {
      task_ = {task->id, protocol::TaskState::Failed, "no link", Reason::SourceNotCompared};
    }
  }
  if (endless_tasks.contains(task->kind)) task_ = {task->id, protocol::TaskState::Running};
  if (failing_tasks.contains(task->kind))
    task_ = {task->id, protocol::TaskState::Failed, "the task fails", Reason::ChangeFailed};
}

protocol::ChecksumResult FakeAgent::read_page(
    const protocol::ChecksumRequest& request,
    const std::map<protocol::TableName, protocol::TableChecksum>& content) const {
  protocol::ChecksumResult result{.seqno = snapshot_seqno};
  for (const protocol::TableSlice& slice : request.slices) {
    const auto table = content.find(slice.name);
    protocol::TableChecksum& sum = result.tables.emplace_back();
    if (table != content.end()) sum = table->second;
    sum.name = slice.name;
    const std::uint64_t start = parse_integer<std::uint64_t>(slice.start).value_or(0);
    if (sum.rows - start > slice.rows) sum.end = std::to_string(start + slice.rows);
    sum.rows = std::min(sum.rows - start, slice.rows);
    if (!sum.end.empty()) break;
  }
  if (!request.slices.empty()) return result;
  result.listed_at = ddl_clock;
  for (auto next = content.upper_bound(request.after); next != content.end(); ++next) {
    const auto altered_at = parse_integer<std::int64_t>(next->second.altered_at).value_or(0);
    if (altered_at < request.changed_since) continue;
    if (result.listed.size() < protocol::kTablesPerPage) {
      result.listed.push_back(next->first);
    } else {
      ++result.unlisted;
    }
  }
  return result;
}

void FakeAgent::follow_restore() {
  if (std::exchange(state_.restore_epoch, spec_->restore.epoch) < spec_->restore.epoch) {
    const bool has_copy = staged && staged->uuid == spec_->galera.state_uuid;
    set_aside.push_back(std::exchange(database, has_copy ? *staged : Database{}));
  }
  if (!spec_->restore.staging) staged.reset();
}

void FakeAgent::load_script(Tick /*now*/) {
  if (!reconcilers_.empty() || !spec_) return;
  const auto add = [&](const auto& scripts) {
    for (const Script& script : scripts) {
      reconcilers_.push_back({.name = script.reconciler, .stage = script.stage});
      durations_.try_emplace(script.reconciler, script.duration);
    }
  };
  if (spec_->down) {
    add(kTeardownScript);
  } else {
    add(kBringUpScript);
  }
}

void FakeAgent::step(Tick now, const std::vector<FakeAgent*>& all) {
  if (!on_ || now < booted_at_) return;
  if (connected_ && hello_due_) {
    hello_due_ = false;
    send(protocol::Hello{.node = node_,
                         .agent_version = version,
                         .boot_id = node_.value + " boot " + std::to_string(boots_),
                         .persistent_state = state_});
    for (const ScriptedReconciler& reconciler : reconcilers_) {
      if (!is_behind_gate(reconciler)) send(report(reconciler, now));
    }
    sampled_at_ = now - kSampleInterval;
  }
  for (ScriptedReconciler& reconciler : reconcilers_) {
    if (is_behind_gate(reconciler) || (spec_->paused && !spec_->down)) break;
    if (reconciler.due || reconciler.until) work(reconciler, now, all);
    if (reconciler.state != ReconcilerState::Ready) break;
  }
  if (std::exchange(crash_pending_, false)) return power_off();
  if (now - sampled_at_ < kSampleInterval) return;
  sampled_at_ = now;
  send(sample(all));
}

void FakeAgent::work(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all) {
  if (!reconciler.until) {
    // Rechecking a ready reconciler is quick.
    const bool ready = reconciler.state == ReconcilerState::Ready;
    reconciler.until = now + (ready ? Duration{50} : durations_[reconciler.name]);
    if (reconciler.state == ReconcilerState::Pending ||
        reconciler.state == ReconcilerState::Failed) {
      set_state(reconciler, ReconcilerState::Working, "checking", now);
    }
  }
  if (now < *reconciler.until) return;
  reconciler.until.reset();
  reconciler.due = false;
  reconciler.observed_at = now;
  if (const auto refusal = refusing_.find(reconciler.name); refusal != refusing_.end()) {
    reconciler.reason = refusal->second.reason;
    reconciler.explanation = refusal->second.explanation;
    return set_state(reconciler, ReconcilerState::Refused, refusal->second.message, now);
  }
  if (failing_.contains(reconciler.name)) {
    reconciler.due = true;
    reconciler.reason = Reason::ChangeFailed;
    return set_state(reconciler, ReconcilerState::Failed, "it fails", now);
  }
  const bool needs_permit = needs_permit_.contains(reconciler.name);
  reconciler.reason = needs_permit ? Reason::PermitRequired : Reason::None;
  reconciler.explanation = {};
  const std::string wait_message =
      needs_permit ? "needs a permit: restart" : outcome(reconciler, now, all);
  if (wait_message.empty()) return set_state(reconciler, ReconcilerState::Ready, "ready", now);
  reconciler.due = true;
  reconciler.until = now + kRetryInterval;
  if (reconciler.state != ReconcilerState::Waiting || reconciler.message != wait_message) {
    set_state(reconciler, ReconcilerState::Waiting, wait_message, now);
  }
}

std::string FakeAgent::outcome(ScriptedReconciler& reconciler, Tick now,
                               const std::vector<FakeAgent*>& all) {
  if (spec_->down) {
    tear_down(reconciler.name);
    return {};
  }
  if (reconciler.name == "certificates") {
    auto& requests = reconciler.findings.certificates.requests;
    requests.clear();
    for (const protocol::IdentitySpec& identity : spec_->tls.identities) {
      const std::string key = fake_key(node_.value + "-" + std::to_string(identity.key_version));
      requests.push_back({identity.domain, identity.key_version,
                          signing_request ? signing_request() : fake_request(key)});
    }
  }
  if (reconciler.name == "partition") reconciler.findings.partition.encrypted = encrypted;
  if (reconciler.name == "restore") {
    follow_restore();
    reconciler.findings.restore = {staged ? staged->uuid : ""};
  }
  if (reconciler.name == "position") {
    reconciler.findings.position = {.data = database.data,
                                    .running = database.running,
                                    .epoch = state_.epoch,
                                    .position = protocol::Position{database.uuid, database.seqno}};
    reconciler.findings.position.interrupted_ddl = database.interrupted_ddl;
  } else if (reconciler.name == "consul") {
    consul_ = true;
    const auto available =
        std::ranges::count_if(all, [](const FakeAgent* entry) { return entry->consul_; });
    const auto quorum = static_cast<long>(spec_->consul.bootstrap_expect / 2 + 1);
    recover_quorum(reconciler.findings.consul.quorum_recovery, spec_->consul.quorum_recovery,
                   available >= quorum);
    if (available < quorum && spec_->consul.quorum_recovery.number == 0)
      return "waiting for a leader";
  } else if (reconciler.name == "swarm" && spec_->swarm.kind == protocol::SwarmKind::Native) {
    if (swarm_.empty() && spec_->swarm.action == SwarmAction::Init) {
      ++cluster_.swarms_created;
      cluster_.swarm = "swarm " + std::to_string(cluster_.swarms_created);
      swarm_ = cluster_.swarm;
    } else if (swarm_.empty() && spec_->swarm.action == SwarmAction::Join &&
               !spec_->swarm.join_token.empty() && !spec_->swarm.managers.empty()) {
      swarm_ = spec_->swarm.cluster;
    }
    reconciler.findings.swarm.inactive = swarm_.empty();
    if (swarm_.empty()) return "waiting for the swarm";
    const auto others = std::ranges::count_if(
        all, [&](const FakeAgent* entry) { return entry->consul_ && entry->swarm_ == swarm_; });
    reconciler.findings.swarm.cluster_id = swarm_;
    reconciler.findings.swarm.token_version = spec_->swarm.token_version;
    reconciler.findings.swarm.ca_version = spec_->swarm.ca_version;
    recover_quorum(reconciler.findings.swarm.quorum_recovery, spec_->swarm.quorum_recovery,
                   others > static_cast<long>(spec_->consul.bootstrap_expect / 2));
    reconciler.secrets.manager = reconciler.secrets.worker = Secret("token of " + swarm_);
  } else if (reconciler.name == "network") {
    if (cluster_.network.empty() && spec_->network.create) {
      ++cluster_.networks_created;
      cluster_.network = "network " + std::to_string(cluster_.networks_created);
    }
    if (cluster_.network.empty()) return "waiting for the overlay network";
    reconciler.findings.network.network_id = cluster_.network;
  } else if (reconciler.name == "galera") {
    return galera(reconciler, now, all);
  }
  return {};
}

protocol::Findings FakeAgent::findings(const std::string& reconciler) const {
  const auto match = std::ranges::find(reconcilers_, reconciler, &ScriptedReconciler::name);
  return match == reconcilers_.end() ? protocol::Findings{} : match->findings;
}

void FakeAgent::recover_quorum(protocol::QuorumRecovery& progress,
                               const protocol::QuorumRecoverySpec& request, bool majority) {
  using enum protocol::QuorumRecoveryState;
  if (request.number == 0 || progress.number == request.number) return;
  progress = {request.number, request.rejoin ? Rejoined : majority ? LeaderPresent : Forced};
}

std::string FakeAgent::galera(ScriptedReconciler& reconciler, Tick now,
                              const std::vector<FakeAgent*>& all) {
  const auto& requested = spec_->galera;
  reconciler.findings = {};
  if (spec_->is_arbitrator()) return arbitrate(reconciler, all);
  if (requested.stopped) {
    if (database.primary) {
      database.was_last = std::ranges::none_of(
          all, [this](const FakeAgent* entry) { return entry != this && entry->database.primary; });
      // The view change uses a seqno on the remaining members.
      for (FakeAgent* entry : all) {
        if (entry != this && entry->database.primary) entry->database.seqno = database.seqno + 1;
      }
    }
    for (ScriptedReconciler& other : reconcilers_) {
      if (other.name == "position") other.due = other.due || database.running;
    }
    database.running = database.primary = false;
    reconciler.findings.galera = {.stopped = true,
                                  .position = protocol::Position{database.uuid, database.seqno},
                                  .safe_to_bootstrap = database.was_last,
                                  .clean_shutdown = stops_cleanly};
    return {};
  }
  if (database.running && database.primary) return {};
  if (!requested.run) return "waiting for permission to start";
  if (fails_to_start && fails_to_start(requested)) {
    reconciler.reason = Reason::MemberCrashLoop;
    reconciler.findings.galera.no_database = database.data == protocol::DataState::Empty;
    return "MariaDB keeps exiting, most recently at " +
           std::to_string(now.time_since_epoch().count());
  }
  const bool bootstraps =
      requested.bootstrap_node == node_ && requested.bootstrap_mode != BootstrapMode::None;
  if (bootstraps && database.bootstrap_epoch < requested.epoch) {
    if (!assigned_ || state_.epoch != requested.epoch) return "waiting for the coordinator";
    return bootstrap();
  }
  if (database.data == protocol::DataState::Partial && requested.state_uuid.empty()) {
    reconciler.findings.galera.bootstrap_interrupted = true;
    return "waiting for the next epoch";
  }
  // Join a Primary Component, or restore the last view once all of its members are back.
  FakeAgent* primary = nullptr;
  bool all_back = true;
  std::size_t members = 0;
  std::int64_t best = database.seqno;
  for (FakeAgent* entry : all) {
    const bool same_cluster = entry->database.cluster_name == requested.cluster_name;
    if (entry->is_on() && entry->database.running && entry->database.primary && same_cluster)
      primary = entry;
    const bool member = entry->database.data == protocol::DataState::HasState &&
                        entry->state_.restore_epoch == state_.restore_epoch;
    if (member && !(entry->is_on() && (entry->database.running || entry == this))) all_back = false;
    if (member) best = std::max(best, entry->database.seqno);
    members += member ? 1 : 0;
  }
  const bool keeps_view = cluster_.views_saved && database.data == protocol::DataState::HasState;
  if (keeps_view)
    reconciler.findings.galera.restorable_view = {1, "view", static_cast<std::size_t>(members)};
  if (transfer_fails && primary != nullptr) {
    primary->is_donor_ = true;
    reconciler.findings.galera.failed_transfer = {protocol::TransferKind::Sst,
                                                  std::to_string(now.time_since_epoch().count())};
    return "MariaDB exited with status 1";
  }
  if (slow_join && primary != nullptr) {
    if (!join_started_at_) join_started_at_ = now;
    joining_ = slow_join(now - *join_started_at_);
    if (joining_) {
      primary->is_donor_ = true;
      return "MariaDB is joining";
    }
  }
  database.running = true;
  database.cluster_name = requested.cluster_name;
  if (primary == nullptr && (!keeps_view || !all_back)) return "waiting for peers";
  database.primary = true;
  database.data = protocol::DataState::HasState;
  database.uuid = primary == nullptr ? database.uuid : primary->database.uuid;
  for (FakeAgent* entry : all) {
    if (entry->database.primary) entry->database.seqno = best + 1;
  }
  return {};
}

std::string FakeAgent::arbitrate(ScriptedReconciler& reconciler,
                                 const std::vector<FakeAgent*>& all) {
  const auto& requested = spec_->galera;
  const bool may_join = requested.run && std::ranges::any_of(all, [](const FakeAgent* entry) {
                          return entry->database.primary;
                        });
  for (ScriptedReconciler& other : reconcilers_) {
    if (other.name == "position" && requested.stopped && database.running) other.due = true;
  }
  database.running = !requested.stopped && (database.running || may_join);
  reconciler.findings.galera.stopped = requested.stopped;
  return database.running || requested.stopped ? "" : "waiting for a data member";
}

std::string FakeAgent::bootstrap() {
  const auto& requested = spec_->galera;
  database.bootstrap_epoch = requested.epoch;
  ++cluster_.bootstraps[requested.epoch];
  if (crash_during_bootstrap_) {
    crash_during_bootstrap_ = false;
    database.data = protocol::DataState::Partial;
    crash_pending_ = true;
    return "crashed";
  }
  if (requested.bootstrap_mode == BootstrapMode::Empty) {
    if (database.data == protocol::DataState::HasState) return "the data directory is not empty";
    ++cluster_.histories;
    cluster_.uuid = "6f1d2c3a-7b1e-11f0-9d55-00000000000" + std::to_string(cluster_.histories % 10);
    database.uuid = cluster_.uuid;
    database.seqno = 0;
  } else if (requested.bootstrap_position != protocol::Position{database.uuid, database.seqno}) {
    return "the position has changed";
  }
  database.data = protocol::DataState::HasState;
  database.cluster_name = requested.cluster_name;
  database.running = database.primary = true;
  ++database.seqno;
  return {};
}

void FakeAgent::tear_down(const std::string& reconciler) {
  if (reconciler == "galera") {
    database.running = database.primary = false;
    if (spec_->wipe_data) {
      database.data = protocol::DataState::Empty;
      database.uuid = kNoUuid;
      database.seqno = -1;
      state_.state_uuid.clear();
    }
  }
  if (reconciler == "swarm") swarm_.clear();
  if (reconciler == "network" && !spec_->leave) cluster_.network.clear();
  if (reconciler == "consul") consul_ = false;
}

void FakeAgent::set_state(ScriptedReconciler& reconciler, ReconcilerState state,
                          std::string message, Tick now) {
  reconciler.state = state;
  reconciler.message = std::move(message);
  send(report(reconciler, now));
}

protocol::Report FakeAgent::report(const ScriptedReconciler& reconciler, Tick now) const {
  return {.generation = assigned_ ? state_.generation : 0,
          .reconciler = ReconcilerName(reconciler.name),
          .stage = reconciler.stage,
          .state = reconciler.state,
          .message = reconciler.message,
          .reason = reconciler.reason,
          .explanation = reconciler.explanation,
          .observations = 4,
          .age = reconciler.observed_at == Tick{} ? Duration{0} : now - reconciler.observed_at,
          .findings = reconciler.findings,
          .join_tokens = reconciler.secrets,
          .outdated = reconciler.due};
}

protocol::RoutingStatus FakeAgent::route(const std::vector<FakeAgent*>& all) {
  protocol::RoutingStatus status{.proxy_up = true, .proxy_listening = !spec_->self().drained};
  status.account_revision = spec_->endpoint.monitor.revision;
  std::vector<NodeId>& usable = status.proxy_readers;
  for (const FakeAgent* other : all) {
    const auto peer = std::ranges::find(spec_->peers, other->node_, &protocol::Peer::node);
    if (peer == spec_->peers.end() || !is_primary_member(*other, spec_->galera.state_uuid))
      continue;
    status.members.push_back({peer->node, other->usability});
    if (!peer->drained && other->usability == protocol::Usability::Usable)
      usable.push_back(peer->node);
  }
  if (status.members.empty()) return status;
  std::ranges::stable_partition(status.members, [this](const protocol::MemberVerdict& member) {
    return member.node != cluster_.short_binlog;
  });
  status.in_dns = std::ranges::count(usable, node_) > 0;
  if (cluster_.writers.empty()) {
    status.writer = usable.empty() ? status.members.back().node : usable.back();
    status.proxy_writer = status.writer;
    return status;
  }
  if (const auto& request = spec_->endpoint.switchover; request.number > cluster_.switchover) {
    cluster_.switchover = request.number;
    cluster_.writers.push_back(request.node);
  } else if (!usable.empty() && std::ranges::count(usable, cluster_.writers.back()) == 0) {
    cluster_.writers.push_back(usable.front());
  }
  status.writer = status.proxy_writer = cluster_.writers.back();
  status.version = cluster_.writers.size();
  status.switchover = cluster_.switchover;
  return status;
}

protocol::Health FakeAgent::sample(const std::vector<FakeAgent*>& all) {
  constexpr std::uint32_t kSamplesUntilScanned = 30;
  protocol::Health health{.boot_id = node_.value + " boot " + std::to_string(boots_),
                          .sequence = ++sequence_,
                          .generation = assigned_ ? state_.generation : 0};
  health.ledger = state_.ledger_version();
  health.instance = state_.instance;
  health.task = task_;
  health.live_import = live_import;
  health.preconditions = preconditions;
  health.outcomes = outcomes;
  health.set_aside = reported_copies;
  health.volumes = volumes;
  health.backup = backup_status;
  health.disk_percent = {{"system", 10}};
  if (spec_ && !spec_->down) health.routing = route(all);
  if (cluster_.reports_roles && spec_) {
    using protocol::ConsulRole, protocol::SwarmRole;
    if (consul_ && has_consul_vote && spec_->self().consul_server)
      health.consul_role = ConsulRole::Voter;
    if (!swarm_.empty())
      health.swarm_role = spec_->self().swarm_manager ? SwarmRole::Manager : SwarmRole::Worker;
    // A test that gives the members a workload looks at the verdict, which needs a leader.
    health.consul_leader = health.swarm_leader = workload && this == all.front();
  }
  if (joining_) {
    health.galera = *joining_;
    return health;
  }
  health.galera.container_running = database.running;
  if (runs_garbd()) {
    health.galera.size = static_cast<std::uint32_t>(spec_->peers.size());
    health.good_samples = ++good_samples_;
    return health;
  }
  health.galera.answered = database.running;
  if (!database.running) return health;
  health.workload = workload;
  health.galera.transfer.bytes = data_size;
  health.table_checks = table_checks;
  const bool primary = database.primary;
  const bool is_donor = std::exchange(is_donor_, false);
  health.galera.state = is_donor ? "Donor/Desynced" : primary ? "Synced" : "Initialized";
  health.galera.cluster_status = primary ? "Primary" : "non-Primary";
  health.galera.state_uuid = database.uuid;
  health.galera.last_committed = database.seqno;
  health.galera.ready = primary;
  if (primary && cluster_.site) health.site = cluster_.site;
  health.galera.size = static_cast<std::uint32_t>(std::ranges::count_if(
      all, [&](const FakeAgent* entry) { return is_primary_member(*entry, database.uuid); }));
  health.galera.arbitrators =
      static_cast<std::uint32_t>(std::ranges::count_if(all, &FakeAgent::runs_garbd));
  health.galera.size += health.galera.arbitrators;
  good_samples_ = primary && state_.state_uuid == database.uuid ? good_samples_ + 1 : 0;
  health.good_samples = good_samples_;
  if (good_samples_ > kSamplesUntilScanned) {
    health.galera.sentinel = {.committed = database.seqno};
    health.catalog = catalog;
  }
  return health;
}

void FakeAgent::send(protocol::Message message) {
  if (!connected_) return;
  if (messages_to_drop_ > 0) {
    --messages_to_drop_;
    return;
  }
  outbox_.push_back(std::move(message));
}

std::vector<protocol::Message> FakeAgent::take_messages() {
  return std::exchange(outbox_, {});
}

}  // namespace skep::fakes
