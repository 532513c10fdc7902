#include "agent/core/core.h"

#include <algorithm>
#include <array>
#include <utility>

#include "agent/clients/haproxy.h"
#include "agent/clients/probe_container.h"
#include "agent/core/core_state.h"
#include "agent/core/fencing.h"
#include "agent/effects/results.h"
#include "agent/effects/unit_name.h"
#include "agent/health/limits.h"
#include "agent/health/log_tail.h"
#include "common/check.h"
#include "common/log.h"
#include "common/reasons/agent.h"
#include "protocol/encoding/codec.h"

namespace skep::agent {
namespace {

using protocol::Assign;
using protocol::PersistentState;
using protocol::Refusal;

// The reconcilers to run when a file, unit or container changes.
// clang-format off
constexpr std::array kFileTriggers{
    Trigger{"/etc/resolv.conf",        protocol::reconciler::kResolv  },
    Trigger{"/etc/hosts",              protocol::reconciler::kIdentity},
    Trigger{"/etc/hostname",           protocol::reconciler::kIdentity},
    Trigger{"/etc/passwd",             protocol::reconciler::kUsers   },
    Trigger{"/etc/group",              protocol::reconciler::kUsers   },
    Trigger{"/etc/fstab",              protocol::reconciler::kMount   },
    Trigger{"/etc/docker/daemon.json", protocol::reconciler::kEngine  },
    Trigger{"/etc/ufw/ufw.conf",       protocol::reconciler::kFirewall},
};
constexpr std::array kDockerTriggers{
    Trigger{"docker.service",            protocol::reconciler::kEngine },
    Trigger{"docker.service",            protocol::reconciler::kConsul },
    Trigger{"docker.service",            protocol::reconciler::kSwarm  },
    Trigger{"docker.service",            protocol::reconciler::kNetwork},
    Trigger{"docker.service",            protocol::reconciler::kProxy  },
    Trigger{"docker.service",            protocol::reconciler::kManager},
    Trigger{"docker.service",            protocol::reconciler::kManagerImage},
};
constexpr std::array kUnitTriggers{
    Trigger{"chrony.service",            protocol::reconciler::kTime   },
    Trigger{"chronyd.service",           protocol::reconciler::kTime   },
    Trigger{"systemd-timesyncd.service", protocol::reconciler::kTime   },
    Trigger{"firewalld.service",         protocol::reconciler::kFirewall},
    Trigger{"nftables.service",          protocol::reconciler::kFirewall},
    Trigger{"skep-backup.service",       protocol::reconciler::kBackup },
};
constexpr std::array kContainerTriggers{
    Trigger{"consul",          protocol::reconciler::kConsul },
    Trigger{"skep-proxy",      protocol::reconciler::kProxy  },
    Trigger{"skep-keepalived", protocol::reconciler::kProxy  },
    Trigger{protocol::kManagerContainer, protocol::reconciler::kManager},
};
// clang-format on

/// Returns whether a Docker event with this action means that the container changed state.
bool changes_container_state(const std::string& action) {
  return action == "start" || action == "die" || action == "destroy" || action == "oom" ||
         action == "pause" || action == "unpause";
}

bool is_container_name(std::string_view text) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
  return !text.empty() && text.find_first_not_of(kAllowed) == std::string_view::npos;
}

}  // namespace

std::vector<std::string> watched_files() {
  std::vector<std::string> paths;
  paths.reserve(kFileTriggers.size());
  for (const Trigger& entry : kFileTriggers) paths.emplace_back(entry.subject);
  return paths;
}

std::set<std::string> watched_units() {
  std::set<std::string> units;
  for (const Trigger& entry : kUnitTriggers) units.emplace(entry.subject);
  return units;
}

Core::Core(Settings settings, Random& random)
    : state_(std::make_unique<State>(std::move(settings), random)) {}
Core::Core(Core&&) noexcept = default;
Core::~Core() = default;

std::vector<Action> Core::on(Event event, Now now) {
  CHECK(state_->started || std::holds_alternative<Started>(event),
        "the first event must be Started");
  state_->status_dirty = true;
  std::visit([&](auto& kind) { state_->on(kind, now); }, event);
  state_->advance(now);
  return std::exchange(state_->actions, {});
}

std::optional<Tick> Core::due() const {
  const State& s = *state_;
  auto due = s.monitor.due();
  if (s.spec) due = earliest(due, earliest(s.exit_detector.due(), s.timeout_override.due()));
  due = earliest(due, s.router.due());
  due = earliest(due, s.registrar.due());
  if (s.may_reconcile()) due = earliest(due, s.loop.due());
  if (!s.pending_assign) due = earliest(due, s.task_runner.due());
  if (!s.pending_assign) due = earliest(due, s.precondition_monitor.due());
  due = earliest(due, s.catalog_scanner.due());
  due = earliest(due, earliest(s.write_delay.due(), s.table_converter.due()));
  due = earliest(due, earliest(s.follower.due(), s.site_keeper.due()));
  if (s.connected) due = earliest(due, s.health_due);
  if (s.connected && s.hello_retry_pending) due = earliest(due, s.hello_retry_due);
  // As in store_high_water_mark(), the position is not written while a spec is being stored.
  if (!s.pending_assign && !s.position_store_in_flight &&
      s.monitor.position() > s.persistent_state.highest_seqno) {
    due = earliest(due, s.position_store_due);
  }
  return due;
}

const PersistentState& Core::persistent_state() const {
  return state_->persistent_state;
}

// Event handlers.

void Core::State::on(const Started& event, Now now) {
  started = true;
  hello = {.node = settings.node,
           .agent_version = settings.version,
           .boot_id = event.boot_id,
           .facts = event.facts};
  const auto stored = protocol::decode_node_spec(event.spec_file.value_or(""));
  const bool is_ours = stored && check_addressee(settings.node, *stored);
  load_state(event.state_file, is_ours ? &*stored : nullptr);
  if (!event.spec_file || persistent_state.cluster.empty()) return;
  if (!is_ours || stored->cluster != persistent_state.cluster) {
    log::warn("stored_spec_ignored", {{"message", stored ? "the spec is for another node or cluster"
                                                         : stored.error().message}});
    return;
  }
  // A teardown may erase data, and a later spec may have withdrawn it.
  if (stored->down && persistent_state.has_lost_term()) return;
  spec = *stored;
  if (auto applied = protocol::decode_node_spec(event.applied_spec_file.value_or(""))) {
    applied_spec = *std::move(applied);
  }
  update_context(std::nullopt, now);
}

void Core::State::on(const Connected& /*event*/, Now now) {
  connected = true;
  spec_is_current = false;
  hellos_sent = 0;
  send_hello(now.tick);
  for (auto& report : queue.take(now.tick)) send(std::move(report));
  send_all_reports(now.tick);
  health_due = now.tick;
  // A command has started, and may depend on these.
  precondition_monitor.probe_now();
  catalog_scanner.probe_now();
  monitor.probe_volumes_now();
}

void Core::State::on(const Disconnected& /*event*/, Now /*now*/) {
  connected = false;
  spec_is_current = false;
}

void Core::State::on(const MessageReceived& event, Now now) {
  const auto* assign = std::get_if<Assign>(&event.message);
  if (assign == nullptr) hellos_sent = kMaxHellos;
  if (assign != nullptr) {
    spec_is_current = false;
    if (pending_assign) {
      queued_assign = event;
    } else {
      on_assign(event, *assign, now);
    }
  } else if (const auto* request = std::get_if<protocol::LogRequest>(&event.message)) {
    read_log(event.sequence, *request);
  } else if (const auto* exited = std::get_if<protocol::MemberExited>(&event.message)) {
    if (assigned) timeout_override.on_report(*exited, *spec, now.tick);
  } else if (const auto* refusal = std::get_if<Refusal>(&event.message)) {
    log::warn("refused_by_coordinator", {{"message", refusal->message}});
  } else {
    refuse(event.sequence, Reason::UnexpectedMessage, "agents do not accept this message type");
  }
}

void Core::State::on(EffectsCompleted& event, Now now) {
  const auto found = in_flight.find(event.id);
  CHECK(found != in_flight.end(), "result for an unknown effect");
  const InFlight& done = found->second;
  const EffectResult& result = event.results.front();
  for (std::size_t i = 0; i < done.is_info_request.size(); ++i) {
    hang_detector.on_result(event.results[i], done.is_info_request[i], now.tick);
  }
  const Purpose purpose = std::move(found->second.purpose);
  in_flight.erase(found);
  if (const auto* reconciler = std::get_if<ForReconciler>(&purpose)) {
    // Most results are only one step of a pass. The outcome of the pass arrives as a report.
    status_dirty = reconciler->starts_container;
    if (reconciler->starts_container) monitor.on_start_result(result);
    if (reconciler->starts_container && !http_body(result)) precondition_monitor.probe_now();
    if (reconciler->removes_applied_spec && result) discard_applied_spec(now);
    loop.on_results(std::move(event.results), now.tick);
  } else if (const auto* probe = std::get_if<ForProbe>(&purpose)) {
    const bool was_in_swarm = monitor.is_in_swarm();
    monitor.on_result(probe->id, result, now.tick);
    // Docker has no event for the failure of its swarm component.
    if (result && was_in_swarm && !monitor.is_in_swarm())
      loop.trigger(protocol::reconciler::kSwarm, now.tick);
  } else if (const auto* store = std::get_if<ForStore>(&purpose)) {
    on_stored(store->kind, result, now);
  } else if (const auto* owner = std::get_if<ForFailover>(&purpose)) {
    on_failover_result(*owner, result, now.tick);
  } else if (const auto* request = std::get_if<routing::RequestId>(&purpose)) {
    router.on_result(*request, result, now.tick);
    status_dirty = false;  // run_router() sets it if the routes change.
  } else if (const auto* check = std::get_if<ForCheck>(&purpose)) {
    on_check_results(*check, event.results, now.tick);
  } else if (const auto* activity = std::get_if<site::Activity>(&purpose)) {
    site_keeper.on_results(*activity, event.results, now.tick);
  } else if (std::holds_alternative<ForRegistrar>(purpose)) {
    registrar.on_result(result, now.tick);
  } else if (std::holds_alternative<ForTask>(purpose)) {
    task_runner.on_result(std::move(event.results.front()), now.tick);
  } else {
    send_log(std::get<ForLog>(purpose).container, result);
  }
}

void Core::State::on(const EffectProgress& event, Now now) {
  const auto found = in_flight.find(event.id);
  if (found == in_flight.end() || !std::holds_alternative<ForReconciler>(found->second.purpose))
    return;
  loop.on_progress(event.message, now.tick);
}

void Core::State::on(const LogLine& event, Now now) {
  if (!spec || event.container != monitor.container()) return;
  if (monitor.on_log_line(event.line, now.tick))
    loop.trigger(protocol::reconciler::kGalera, now.tick);
}

void Core::State::on(const ContainerEvent& event, Now now) {
  if (!spec || !changes_container_state(event.action)) return;
  if (event.container == monitor.container()) {
    monitor.on_container_event(event.action, now.tick);
    if (!monitor.member_running()) router.on_view_change(now.tick);
    trigger_member_pass(now.tick);
  }
  if (event.container == haproxy::kContainer) router.on_proxy_event();
  registrar.on_docker_event(now.tick);
  if (event.container == network::probe_container_name(spec->node))
    loop.trigger(protocol::reconciler::kNetwork, now.tick);
  apply_triggers(kContainerTriggers, event.container, now);
}

/// A machine that rejoined under a new node ID is waiting for the managers to remove its old entry.
void Core::State::on(const SwarmEvent& /*event*/, Now now) {
  loop.trigger(protocol::reconciler::kSwarm, now.tick);
}

void Core::State::on(const UnitEvent& event, Now now) {
  apply_triggers(kDockerTriggers, event.unit, now);
  apply_triggers(kUnitTriggers, event.unit, now);
  if (!spec) return;
  // Container events are lost while Docker's event stream is down.
  if (event.unit == "docker.service") {
    trigger_member_pass(now.tick);
    registrar.on_docker_event(now.tick);
  }
  if (!event.unit.ends_with(".mount")) return;
  for (const std::string& path : {spec->disk.docker_path, spec->disk.mysql_path}) {
    if (event.unit == mount_unit(path)) loop.trigger(protocol::reconciler::kMount, now.tick);
  }
}

void Core::State::on(const FileEvent& event, Now now) {
  apply_triggers(kFileTriggers, event.path, now);
}

void Core::State::on(const ViewChanged& /*event*/, Now now) {
  monitor.on_view_change(now.tick);
  router.on_view_change(now.tick);
  follower.probe_now();
  site_keeper.probe_now();
  loop.trigger(protocol::reconciler::kGalera, now.tick);
}

void Core::State::trigger_member_pass(Tick now) {
  loop.trigger(protocol::reconciler::kGalera, now);
  // The member will not be restarted, and a cluster recovery may be waiting for its position.
  if (!monitor.member_expected()) loop.trigger(protocol::reconciler::kPosition, now);
}

void Core::State::apply_triggers(std::span<const Trigger> triggers, std::string_view subject,
                                 Now now) {
  for (const Trigger& entry : triggers) {
    if (entry.subject == subject) loop.trigger(entry.reconciler, now.tick);
  }
}

void Core::State::read_log(std::uint64_t sequence, const protocol::LogRequest& request) {
  const bool busy = std::any_of(in_flight.begin(), in_flight.end(), [](const auto& entry) {
    return std::holds_alternative<ForLog>(entry.second.purpose);
  });
  if (busy) return refuse(sequence, Reason::LogRequestBusy, "another log request is in progress");
  if (!is_container_name(request.container))
    return refuse(sequence, Reason::MalformedMessage, "invalid container name");
  const std::string lines = std::to_string(std::min(request.lines, kMaxLogTailLines));
  execute(CallDocker{.method = "GET",
                     .path = "/containers/" + request.container +
                             "/logs?stdout=1&stderr=1&tail=" + lines},
          ForLog{request.container});
}

void Core::State::send_log(const std::string& container, const EffectResult& result) {
  protocol::LogLines lines{.container = container, .lines = read_log_lines(result)};
  if (!result) lines.lines = {"skep: " + result.error().message};
  if (connected) send(std::move(lines));
}

}  // namespace skep::agent
