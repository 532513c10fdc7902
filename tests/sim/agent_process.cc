#include "tests/sim/agent_process.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "agent/clients/database.h"
#include "agent/core/report_queue.h"
#include "agent/datadir/set_aside.h"
#include "agent/effects/limits.h"
#include "agent/failover/timeout_override.h"
#include "agent/reconcile/reconcile_loop.h"
#include "agent/reconcile/registry.h"
#include "agent/reconcile/runner.h"
#include "protocol/backup/settings.h"
#include "protocol/encoding/codec.h"
#include "tests/sim/describe_effect.h"

namespace skep::sim {
namespace {

/// Some effects may take half an hour, which is longer than a run has to converge.
constexpr Duration kMaxInjectedHang{300'000};

using namespace std::chrono_literals;
using namespace agent;

/// The operator kills a tool that hangs for this long, if its own timeout is even longer.
constexpr Duration kMaxToolHang = 15min;

/// Docker and systemd finish a request even if the agent dies. Child processes die with it.
bool outlives_the_agent(const Effect& effect) {
  return std::holds_alternative<CallDocker>(effect) || std::holds_alternative<ChangeUnit>(effect);
}

bool is_read_only(const RunTool& tool) {
  static constexpr std::string_view kReadOnlyTools[]{
      "busctl",     "chronyc",   "df",     "docker",   "du",        "dpkg-query",
      "find",       "findmnt",   "getent", "iptables", "lsblk",     "lvs",
      "mountpoint", "pidof",     "pvs",    "readlink", "sha256sum", "ss",
      "stat",       "systemctl", "uname",  "vgs",      "xfs_info"};
  const std::string& first = tool.argv.size() > 1 ? tool.argv[1] : tool.argv[0];
  if (first == "reboot") return false;
  if (first == "luksDump") return true;
  if (tool.argv[0] == "nsenter") return tool.input.empty();
  if (tool.argv[0] == "nft") return tool.argv.back() == "ruleset";
  static constexpr std::string_view kReadOnlyArguments[]{
      "--dump", "--version", "--query", "--simulate", "--test", "list", "--assumeno", "madison"};
  return std::ranges::count(kReadOnlyTools, tool.argv[0]) +
             std::ranges::count(kReadOnlyArguments, first) >
         0;
}

bool is_mutating(const Effect& effect) {
  if (const auto* tool = std::get_if<RunTool>(&effect)) return !is_read_only(*tool);
  if (const auto* call = std::get_if<CallDocker>(&effect)) return call->method != "GET";
  return std::holds_alternative<ReplaceFile>(effect) ||
         std::holds_alternative<RemoveFile>(effect) ||
         std::holds_alternative<MakeDirectory>(effect) ||
         std::holds_alternative<ChangeFirewalld>(effect) ||
         std::holds_alternative<InstallIdentity>(effect) ||
         std::holds_alternative<ChangeUnit>(effect) || std::holds_alternative<GenerateKey>(effect);
}

/// Whether the effect is forbidden on a paused node.
bool violates_pause(const Effect& effect) {
  const auto* written = std::get_if<ReplaceFile>(&effect);
  const auto* removed = std::get_if<RemoveFile>(&effect);
  const std::string path = written ? written->path : removed ? removed->path : "";
  const bool is_agent_state =
      path.starts_with("/var/lib/skep/") || path.ends_with(agent::datadir::kDiffersName) ||
      path == agent::failover::kUndoPath || path == protocol::kBackupSettingsPath;
  // Node entries and join tokens belong to the swarm, not to this host.
  const auto* call = std::get_if<CallDocker>(&effect);
  const bool is_swarm_state = call != nullptr && (call->path.starts_with("/nodes/") ||
                                                  call->path.starts_with("/swarm/update?"));
  return !is_agent_state && !is_swarm_state && is_mutating(effect);
}

bool awaits_restore(const Machine& machine, const protocol::NodeSpec& spec) {
  const auto recorded = machine.file(database::control_file(spec, database::kRestoreEpochName));
  return std::stoull("0" + recorded.value_or("")) < spec.restore.epoch;
}

/// Returns a failure in the form that the effect's target would report it.
EffectResult simulated_failure(const Effect& effect) {
  if (std::holds_alternative<RunTool>(effect)) {
    return ToolResult{.status = 1, .err = "input/output error\n"};
  }
  const auto* call = std::get_if<CallDocker>(&effect);
  if (call == nullptr) return Error{Code::Unavailable, "input/output error"};
  // A streaming call has already sent status 200.
  if (call->idle_timeout > 0s) {
    return HttpResult{200, R"({"errorDetail":{"message":"unexpected EOF"}})"};
  }
  return HttpResult{500, R"({"message":"input/output error"})"};
}

/// Scans the parts of an effect that other users of the host can see.
void scan_effect_for_secrets(Recorder& recorder, const NodeId& node, const Effect& effect) {
  constexpr std::uint32_t kWorldPermissions = 07;
  if (const auto* tool = std::get_if<RunTool>(&effect)) {
    for (const std::string& argument : tool->argv)
      recorder.scan_for_secrets(node, "an argument", argument);
    for (const auto& [name, value] : tool->environment) {
      recorder.scan_for_secrets(node, "the environment", value);
    }
  } else if (const auto* call = std::get_if<CallDocker>(&effect)) {
    recorder.scan_for_secrets(node, "a Docker request path", call->path);
    const bool creates = call->path.starts_with("/containers/create");
    if (creates) recorder.scan_for_secrets(node, "a container's specification", call->body);
  } else if (const auto* file = std::get_if<ReplaceFile>(&effect);
             file != nullptr && (file->mode & kWorldPermissions) != 0) {
    recorder.scan_for_secrets(node, file->path, file->text);
  }
}

}  // namespace

AgentProcess::AgentProcess(Environment& env, Network& network, Machine& machine,
                           std::function<void()> cut_power)
    : env_(env), network_(network), machine_(machine), cut_power_(std::move(cut_power)) {}

void AgentProcess::start() {
  if (is_running() || !machine_.is_on() || !machine_.is_installed()) return;
  ++run_id_;
  lane_free_ = {};
  next_tick_.reset();
  assigned_.reset();
  paused_ = reported_running_ = false;
  build_ = machine_.agent_version();
  key_ = machine_.agent_key();
  const NodeId& node = machine_.node();
  core_ = std::make_unique<Core>(
      Settings{.node = node, .version = build_, .registry = default_registry}, env_.rng);
  if (env_.trace.enabled()) env_.trace.log(node.value, "agent starts");
  dispatch(Started{.boot_id = machine_.boot_id(),
                   .facts = machine_.facts(),
                   .state_file = machine_.file("/var/lib/skep/state.json"),
                   .spec_file = machine_.file(kSpecFile),
                   .applied_spec_file = machine_.file(std::string(kAppliedSpecPath))});
  if (!is_running()) return;
  const auto run_id = run_id_;
  network_.dial(
      node, key_,
      {.build = build_,
       .coordinator_key = machine_.coordinator_key(),
       .on_connected =
           [this, run_id] {
             if (run_id == run_id_) dispatch(Connected{});
           },
       .on_disconnected =
           [this, run_id] {
             if (run_id == run_id_) dispatch(Disconnected{});
           },
       .on_message =
           [this, run_id](const NodeId&, std::uint64_t sequence, protocol::Message&& message) {
             if (run_id != run_id_) return;
             if (const auto* assign = std::get_if<protocol::Assign>(&message)) on_assign(*assign);
             dispatch(MessageReceived{sequence, std::move(message)});
           }});
}

void AgentProcess::on_installed() {
  const bool changed = build_ != machine_.agent_version() || key_ != machine_.agent_key();
  if (is_running() && changed) terminate();
  start();
}

void AgentProcess::terminate() {
  ++run_id_;
  core_.reset();
  machine_.stop_following_logs();
  network_.hang_up(machine_.node());
}

void AgentProcess::kill() {
  if (!is_running()) return;
  if (env_.trace.enabled()) env_.trace.log(machine_.node().value, "agent killed");
  terminate();
  env_.queue.after(env_.rng.between(100ms, 3s), [this] { start(); });
}

void AgentProcess::power_off() {
  if (is_running()) terminate();
}

void AgentProcess::on_assign(const protocol::Assign& assign) {
  const bool newer = !assigned_ || assign.generation >= assigned_->generation;
  if (!newer) return;
  assigned_ = assign;
  if (assign.permit) permit_until_ = env_.queue.now() + assign.permit->lifetime;
}

void AgentProcess::receive_foreign_spec(const protocol::Assign& assign) {
  // An agent without stored state, for example on a full disk, rightly trusts the first sender.
  if (!is_running() || persistent_state() == nullptr || persistent_state()->cluster.empty()) return;
  ++foreign_spec_count_;
  dispatch(MessageReceived{0, assign});
}

void AgentProcess::record(const protocol::Message& message) {
  if (const auto* health = std::get_if<protocol::Health>(&message)) return record(*health);
  const auto* report = std::get_if<protocol::Report>(&message);
  if (report == nullptr) return;
  if (report->reconciler.value == protocol::reconciler::kPosition) {
    reported_running_ = report->findings.position.running;
    position_current_at_ = env_.queue.now();
  }
  using enum protocol::ReconcilerState;
  const NodeId& node = machine_.node();
  Recorder& recorder = env_.recorder;
  recorder.scan_for_secrets(node, "a report's message", report->message);
  const auto check_explanation = [&](const std::string& line) {
    recorder.scan_for_secrets(node, "a report's explanation", line);
    recorder.check_size(node, "bytes in a line of an explanation", line.size(),
                        kMaxReportTextBytes);
  };
  check_explanation(report->explanation.cause);
  std::ranges::for_each(report->explanation.evidence, check_explanation);
  std::ranges::for_each(report->explanation.fix, check_explanation);
  for (const auto& change : report->changes) {
    recorder.scan_for_secrets(node, "a report's changes", change);
  }
  if (report->findings != protocol::Findings{}) {
    const std::string encoded = protocol::encode(0, protocol::Report{.findings = report->findings});
    recorder.scan_for_secrets(node, "a report's findings", encoded);
  }
  recorder.check_size(node, "bytes in a report's message", report->message.size(),
                      kMaxReportTextBytes);
  recorder.check_size(node, "changes in a report", report->changes.size(), Runner::kMaxChanges);
  const bool blocked =
      report->state == Waiting || report->state == Failed || report->state == Refused;
  if (blocked)
    recorder.waits.push_back(
        {node, report->reconciler.value + " is blocked", report->message, report->reason});
  const bool fresh = report->state == Ready && report->age == 0ms;
  const bool is_current = assigned_ && report->generation == assigned_->generation;
  // Two ledgers may use the same generation, so compare the stored spec as well.
  paused_ = paused_ || (is_current && assigned_->spec.paused &&
                        machine_.file(kSpecFile) == protocol::encode(assigned_->spec));
  const bool up = is_current && !assigned_->spec.down && !assigned_->spec.galera.stopped;
  if (fresh && up)
    recorder.ready_reports.push_back({node, report->reconciler.value, env_.queue.now()});
  if (blocked || (fresh && up)) ++recorder.changes;
}

/// Detects a position report that still says "running" long after the member has exited, on a node
/// whose position the coordinator is waiting for.
void AgentProcess::record(const protocol::Health& health) {
  const bool needs_position = assigned_ && health.generation == assigned_->generation &&
                              (assigned_->spec.galera.stopped || !assigned_->spec.galera.run);
  const bool is_stale = needs_position && health.stage >= protocol::Stage::Networked &&
                        reported_running_ && !health.galera.container_running &&
                        health.engine_responsive;
  if (!is_stale) position_current_at_ = env_.queue.now();
  if (env_.queue.now() - position_current_at_ < kResyncInterval / 2) return;
  env_.recorder.stale_positions.push_back(machine_.node());
  ++env_.recorder.changes;
}

void AgentProcess::record(const Effect& effect) {
  scan_effect_for_secrets(env_.recorder, machine_.node(), effect);
  env_.recorder.check_deadline(machine_.node(), effect);
  if (!assigned_ || !is_disruptive(effect, assigned_->spec)) return;
  const auto& spec = assigned_->spec;
  const bool permitted = assigned_->permit && env_.queue.now() < permit_until_;
  env_.recorder.disruptions.push_back(
      {.node = machine_.node(),
       .message = describe_effect(effect),
       .requested = spec.down || spec.galera.stopped || awaits_restore(machine_, spec),
       .permit = permitted ? std::optional(assigned_->permit->number) : std::nullopt,
       .at = env_.queue.now()});
  ++env_.recorder.changes;
}

void AgentProcess::record_while_paused(std::span<const Effect> effects) {
  if (!paused_) return;
  // The pause lasts until the agent has stored a new spec. Receiving one is not enough.
  const auto& spec = machine_.spec();
  if (spec && (!spec->paused || spec->down)) {
    paused_ = spec->paused;
    return;
  }
  env_.recorder.paused_effects += effects.size();
  ++env_.recorder.changes;
  for (const Effect& effect : effects) {
    if (violates_pause(effect))
      env_.recorder.paused_changes.push_back({machine_.node(), describe_effect(effect)});
  }
}

void AgentProcess::post(const Event& event) {
  env_.queue.after(0ms, [this, event = Event(event), run_id = run_id_]() mutable {
    if (run_id == run_id_ && is_running()) dispatch(std::move(event));
  });
}

void AgentProcess::dispatch(Event&& event) {
  const auto run_id = run_id_;
  Now now = env_.queue.clocks();
  now.utc += machine_.clock_offset();
  auto actions = core_->on(std::move(event), now);
  // Allows for a full report queue, a new report from each reconciler, and new effects.
  env_.recorder.check_size(machine_.node(), "actions in one step", actions.size(),
                           2 * kMaxQueuedReports);
  for (Action& action : actions) {
    perform(action);
    if (run_id != run_id_) return;
  }
  schedule_tick();
}

void AgentProcess::perform(Action& action) {
  if (auto* request = std::get_if<ExecuteEffects>(&action)) {
    execute(std::move(*request));
  } else if (const auto* message = std::get_if<Send>(&action)) {
    record(message->message);
    network_.to_coordinator(machine_.node(), message->message);
  } else if (const auto* follow = std::get_if<FollowLog>(&action)) {
    machine_.follow_log(follow->container);
  } else if (const auto* ready = std::get_if<NotifyReady>(&action)) {
    env_.recorder.scan_for_secrets(machine_.node(), "the service's status", ready->message);
    if (env_.trace.enabled()) env_.trace.log(machine_.node().value, ready->message);
  }
}

void AgentProcess::schedule_tick() {
  const auto due = core_->due();
  if (!due || (next_tick_ && *next_tick_ <= *due)) return;
  // The real loop has millisecond resolution, so an overdue core ticks once per millisecond.
  next_tick_ = std::max(*due, env_.queue.now() + 1ms);
  env_.queue.at(*next_tick_, [this, when = *next_tick_, run_id = run_id_] {
    if (run_id != run_id_ || next_tick_ != when) return;
    next_tick_.reset();
    dispatch(TimerFired{});
  });
}

Duration AgentProcess::draw_duration(const Effect& effect) {
  Rng& rng = env_.rng;
  if (const auto* tool = std::get_if<RunTool>(&effect)) {
    return tool->timeout > 60s ? rng.between(500ms, 8s) : rng.between(2ms, 40ms);
  }
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    if (call->method == "GET") return rng.between(1ms, 10ms);
    const Duration work_time =
        call->timeout > 60s ? rng.between(500ms, 6s) : rng.between(20ms, 600ms);
    return work_time + machine_.stop_delay(effect);
  }
  if (std::holds_alternative<ChangeUnit>(effect)) return rng.between(50ms, 2s);
  if (std::holds_alternative<ProbeDisk>(effect)) return rng.between(50ms, 500ms);
  if (is_mutating(effect)) {
    return machine_.is_slow() ? rng.between(200ms, 5s) : rng.between(1ms, 15ms);
  }
  return rng.between(0ms, 4ms);
}

/// Executes a single effect without occupying its lane. A silent peer takes the whole timeout.
void AgentProcess::execute_concurrently(ExecuteEffects request) {
  const Duration latency =
      env_.rng.between(1ms, 8ms) + machine_.commit_delay(request.effects.front());
  env_.queue.after(latency, [this, request = std::move(request), run_id = run_id_] {
    if (run_id != run_id_) return;
    const Effect& effect = request.effects.front();
    const bool fails = env_.inject(Fault::EffectFails);
    std::vector<EffectResult> results;
    if (!fails || env_.rng.percent(50)) results.push_back(machine_.execute(effect));
    if (fails) return hang(request, std::min(*effect_deadline(effect), kMaxInjectedHang), run_id);
    if (!results[0] && results[0].error().code == Code::TimedOut)
      return hang(request, *effect_deadline(effect), run_id);
    dispatch(EffectsCompleted{request.id, std::move(results)});
  });
}

/// Executes a batch of probes. Some batches are split, so that the host can change between probes.
void AgentProcess::execute_probes(ExecuteEffects request, std::vector<EffectResult> results) {
  Rng& rng = env_.rng;
  const std::size_t all = request.effects.size();
  const std::size_t left = all - results.size();
  const std::size_t until = left > 1 && rng.one_in(8) ? all - rng.below(left) : all;
  Tick& free_at = lane_free_[static_cast<std::size_t>(request.lane)];
  free_at = std::max(free_at, env_.queue.now()) + draw_duration(request.effects.front());
  env_.queue.at(free_at, [this, request = std::move(request), results = std::move(results), until,
                          run_id = run_id_]() mutable {
    if (run_id != run_id_) return;
    results.reserve(request.effects.size());
    while (results.size() < until) {
      const Effect& effect = request.effects[results.size()];
      const auto* call = std::get_if<CallDocker>(&effect);
      if (call != nullptr && machine_.engine_hangs(*call)) {
        return hang(request, call->timeout, run_id, std::move(results));
      }
      results.push_back(env_.inject(Fault::EffectFails)
                            ? EffectResult(Error{Code::TimedOut, "timed out"})
                            : machine_.execute(effect));
    }
    if (until < request.effects.size())
      return execute_probes(std::move(request), std::move(results));
    dispatch(EffectsCompleted{request.id, std::move(results)});
  });
}

void AgentProcess::execute(ExecuteEffects request) {
  env_.stats.effects += request.effects.size();
  for (const Effect& effect : request.effects) record(effect);
  record_while_paused(request.effects);
  if (request.lane == Lane::Routing) return execute_concurrently(std::move(request));
  if (request.effects.size() > 1) return execute_probes(std::move(request), {});
  const Effect& requested = request.effects.front();
  Tick& free_at = lane_free_[static_cast<std::size_t>(request.lane)];
  const Tick start_time = std::max(free_at, env_.queue.now());
  const Duration duration = draw_duration(requested);
  free_at = start_time + duration;
  const bool orphan = outlives_the_agent(requested) && env_.rng.percent(50);
  // A change happens at a random point of its duration. A probe sees the state at the end.
  const bool changes = is_mutating(requested);
  const Tick effect_time = changes ? start_time + env_.rng.between(0ms, duration) : free_at;
  env_.queue.at(effect_time, [this, request = std::move(request), changes, orphan,
                              end_time = free_at, run_id = run_id_, boot = machine_.boot_count()] {
    if (boot != machine_.boot_count()) return;
    if (run_id != run_id_ && !orphan) return;
    const Effect& effect = request.effects.front();
    if (changes) {
      const bool after = env_.rng.percent(50);
      const bool dies = run_id == run_id_ && env_.inject(Fault::AgentDiesAtEffect);
      const bool power_fails = env_.inject(Fault::PowerFailsAtEffect);
      if ((dies || power_fails) && after) (void)machine_.execute(effect);
      if (power_fails && !after) machine_.execute_partially(effect);
      if (power_fails) return cut_power_();
      if (dies) return kill();
    }
    const auto* tool = std::get_if<RunTool>(&effect);
    if (tool != nullptr && !is_read_only(*tool) && env_.inject(Fault::ToolHangs)) {
      if (env_.rng.percent(50)) (void)machine_.execute(effect);
      return hang(request, std::min({tool->idle_timeout, tool->timeout, kMaxToolHang}), run_id);
    }
    const auto* call = std::get_if<CallDocker>(&effect);
    const bool prints = tool != nullptr || (call != nullptr && call->idle_timeout > 0s);
    if (prints && changes && run_id == run_id_) dispatch(EffectProgress{request.id, "50% done"});
    if (call != nullptr && machine_.engine_hangs(*call)) {
      const Duration silence = call->idle_timeout > 0s ? call->idle_timeout : call->timeout;
      return hang(request, std::min(silence, call->timeout), run_id);
    }
    const bool effect_fails = env_.inject(Fault::EffectFails);
    const bool result_lost = effect_fails && env_.rng.percent(50);
    const bool reports_failure = effect_fails && changes && env_.rng.percent(50);
    agent::EffectResult result =
        effect_fails && !result_lost
            ? agent::EffectResult(Error{Code::TimedOut, "killed at its deadline"})
            : machine_.execute(effect);
    if (result_lost) result = Error{Code::TimedOut, "timed out"};
    if (reports_failure) result = simulated_failure(effect);
    if (env_.trace.enabled() && changes) {
      env_.trace.log(machine_.node().value,
                     describe_effect(effect) + (result ? "" : ": " + result.error().message));
    }
    if (run_id != run_id_) return;
    std::vector<agent::EffectResult> completed;
    completed.push_back(std::move(result));
    if (!changes) return dispatch(EffectsCompleted{request.id, std::move(completed)});
    env_.queue.at(end_time, [this, id = request.id, run_id, done = std::move(completed)]() mutable {
      if (run_id == run_id_) dispatch(EffectsCompleted{id, std::move(done)});
    });
  });
}

/// Blocks the request's lane for `limit`, and then reports a timeout.
void AgentProcess::hang(const ExecuteEffects& request, Duration limit, std::uint64_t run_id,
                        std::vector<EffectResult> results) {
  const Tick end_time = env_.queue.now() + limit;
  Tick& free_at = lane_free_[static_cast<std::size_t>(request.lane)];
  free_at = std::max(free_at, end_time);
  // The remaining effects of the batch time out too.
  results.resize(request.effects.size(), Error{Code::TimedOut, "no response"});
  env_.queue.at(end_time,
                [this, id = request.id, run_id, completed = std::move(results)]() mutable {
                  if (run_id == run_id_) dispatch(EffectsCompleted{id, std::move(completed)});
                });
}

}  // namespace skep::sim
