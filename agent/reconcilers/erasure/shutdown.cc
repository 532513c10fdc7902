#include "agent/reconcilers/erasure/shutdown.h"

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/clients/docker.h"
#include "agent/effects/results.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::erasure {
namespace {

constexpr const char* kService = "docker.service";
constexpr const char* kSocket = "docker.socket";
constexpr const char* kContainerd = "containerd.service";
/// Holds the ID of the container that was last asked to shut down.
constexpr const char* kSignaledPath = "/run/skep/signaled-container";
/// The grace period that MariaDB gets when Docker stops it.
constexpr Duration kMemberExitTimeout = 300s;

enum ShutdownProbe : std::uint8_t {
  ServiceAt,
  SocketAt,
  ContainerdAt,
  InfoAt,
  TasksAt,
  SignaledAt
};

struct Task {
  std::string id;
  bool is_running_member = false;
};

RunTool ctr(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {"ctr", "--namespace", "moby"});
  return {.argv = std::move(arguments)};
}

std::vector<std::string> task_ids(std::span<const EffectResult> results) {
  const auto listing = as<DirectoryListing>(results[TasksAt]);
  return listing && listing->names ? *listing->names : std::vector<std::string>{};
}

bool is_stopped(const EffectResult& result) {
  const auto unit = as<UnitStatus>(result);
  return unit && (unit->active == "inactive" || unit->active == "failed");
}

Result<std::vector<Task>> read_tasks(const std::vector<std::string>& ids,
                                     std::span<const EffectResult> containers) {
  std::vector<Task> tasks;
  if (ids.empty()) return tasks;
  const auto table = tool_output(containers.back());
  if (!table) return Error(table.error()).within("cannot list containerd's tasks");
  for (const std::string& line : split_lines(*table)) {
    const auto fields = split_fields(line);  // "TASK PID STATUS"
    const auto id = fields.size() == 3 ? std::ranges::find(ids, fields[0]) : ids.end();
    if (id == ids.end()) continue;
    ASSIGN_OR_RETURN(const auto config,
                     file_text(containers[static_cast<std::size_t>(id - ids.begin())]));
    const bool member = contains(config.value_or(""), database::kStartProgram);
    tasks.push_back({*id, member && fields[2] == "RUNNING"});
  }
  return tasks;
}

Change kill_task(const std::string& id) {
  return {.description = "kill container " + id.substr(0, 12),
          .effect = ctr({"tasks", "delete", "--force", id}),
          .reprobe_on_failure = true,
          .retry_key = id,
          .followed_by = {ctr({"containers", "delete", id})}};
}

Decision stop_member(const std::string& id, const std::optional<std::string>& signaled) {
  if (signaled != id) {
    return Change{.description = "ask MariaDB to shut down, bypassing Docker",
                  .effect = ctr({"tasks", "kill", "--signal", "SIGTERM", id}),
                  .followed_by = {ReplaceFile{kSignaledPath, id}}};
  }
  return Wait{.reason = Reason::AwaitingMemberExit,
              .message = "waiting for MariaDB to shut down",
              .on_timeout = TimeoutAction{kMemberExitTimeout, kill_task(id)}};
}

/// Stopping the socket also stops the service, and would wait for a daemon that hangs.
std::optional<Change> stop_daemon(std::span<const EffectResult> results) {
  const ChangeUnit stop_socket{.verb = UnitVerb::Stop, .unit = kSocket};
  if (!is_stopped(results[ServiceAt]) && !docker::read_info(results[InfoAt])) {
    return Change{
        .description = "kill Docker: it is not responding",
        .effect = ChangeUnit{.verb = UnitVerb::Stop, .unit = kService, .kill_first = true},
        .reprobe_on_failure = true,
        .followed_by = {stop_socket}};
  }
  if (is_stopped(results[ServiceAt]) && is_stopped(results[SocketAt])) return std::nullopt;
  return Change{.description = "stop Docker",
                .effect = stop_socket,
                .reprobe_on_failure = true,
                .followed_by = {ChangeUnit{.verb = UnitVerb::Stop, .unit = kService}}};
}

}  // namespace

std::vector<Effect> shutdown_probes() {
  return {InspectUnit{kService}, InspectUnit{kSocket},      InspectUnit{kContainerd},
          docker::get_info(),    ListDirectory{kTasksPath}, ReadFile{kSignaledPath}};
}

std::vector<Effect> container_probes(std::span<const EffectResult> results) {
  std::vector<Effect> probes;
  for (const std::string& id : task_ids(results))
    probes.emplace_back(ReadFile{std::string(kTasksPath) + "/" + id + "/config.json", mib(4)});
  if (!probes.empty()) probes.emplace_back(ctr({"tasks", "list"}));
  return probes;
}

Result<Decision> next_shutdown_step(std::span<const EffectResult> results,
                                    std::span<const EffectResult> containers) {
  for (const ShutdownProbe probe : {ServiceAt, SocketAt, TasksAt, SignaledAt}) {
    if (!results[probe]) return results[probe].error();
  }
  if (!containers.empty() && is_stopped(results[ContainerdAt])) {
    return Change{.description = "start containerd to stop its containers",
                  .effect = ChangeUnit{.verb = UnitVerb::Start, .unit = kContainerd}};
  }
  ASSIGN_OR_RETURN(const auto tasks, read_tasks(task_ids(results), containers));
  // Docker would kill MariaDB after ten seconds.
  const auto member = std::ranges::find_if(tasks, &Task::is_running_member);
  if (member != tasks.end()) return stop_member(member->id, *file_text(results[SignaledAt]));
  if (auto change = stop_daemon(results)) return *std::move(change);
  if (!tasks.empty()) return kill_task(tasks.front().id);
  return Satisfied{};
}

}  // namespace skep::agent::erasure
