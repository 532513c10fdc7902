#include "agent/reconcilers/docker/engine/decide.h"

#include <algorithm>

#include "agent/clients/json.h"
#include "agent/reconcilers/docker/engine/cluster_store.h"
#include "agent/reconcilers/docker/engine/damage.h"
#include "agent/reconcilers/docker/engine/drop_in.h"
#include "agent/reconcilers/docker/engine/rollback.h"
#include "agent/reconcilers/shared/local_addresses.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/reasons/docker.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::engine {
namespace {

constexpr const char* kService = "docker.service";
constexpr const char* kSocket = "docker.socket";

Change write_file(std::string description, std::string path, std::string text) {
  return {.description = std::move(description),
          .effect = ReplaceFile{.path = std::move(path), .text = std::move(text)}};
}

Change change_unit(std::string description, UnitVerb verb, const char* name) {
  return {.description = std::move(description), .effect = ChangeUnit{.verb = verb, .unit = name}};
}

bool is_stopped(const UnitStatus& state) {
  return state.load == "not-found" || state.active == "inactive" || state.active == "failed";
}

Change update_config(const Facts& facts, const DaemonConfig& config) {
  const Paths paths;
  const std::string present = facts.config.value_or("");
  if (!facts.undo) {
    return {.description = "back up the original daemon.json",
            .effect = ReplaceFile{.path = paths.undo, .text = present, .mode = 0600}};
  }
  const std::string removed = join(removed_keys(present, config.text), ", ");
  const std::string note =
      removed.empty() ? "" : " without " + removed + " (see engine.settings in skep.yaml)";
  Change change = write_file("write daemon.json" + note, paths.config, config.text);
  // An earlier failure must count neither against this file nor toward systemd's start limit.
  if (facts.service.active == "failed")
    change.followed_by = {RunTool{.argv = {"systemctl", "reset-failed", kService}}};
  return change;
}

/// Returns the next file to write before Docker starts, if any.
std::optional<Change> ensure_files(const Facts& facts, const Desired& desired,
                                   const DaemonConfig& config) {
  const Paths paths;
  if (facts.environment.value_or("") != desired.environment.reveal()) {
    return Change{.description = "write Docker's environment file",
                  .effect = ReplaceFile{paths.environment, desired.environment.reveal(), 0600}};
  }
  if (facts.config != config.text) return update_config(facts, config);
  if (const std::string unit_text = drop_in(facts.program, desired); facts.drop_in != unit_text) {
    return write_file("write Docker's systemd drop-in", paths.drop_in, unit_text);
  }
  return std::nullopt;
}

Result<Decision> tear_down(const Facts& facts) {
  const Paths paths;
  if (!is_stopped(facts.socket)) {
    return change_unit("stop docker.socket", UnitVerb::Stop, kSocket);
  }
  if (!is_stopped(facts.service)) return change_unit("stop Docker", UnitVerb::Stop, kService);
  if (facts.environment)
    return Change{"remove Docker's environment file", RemoveFile{paths.environment}};
  if (facts.working) return Change{"forget Docker's settings", RemoveFile{paths.working}};
  if (facts.drop_in) {
    return Change{.description = "remove Docker's systemd drop-in",
                  .effect = RemoveFile{paths.drop_in}};
  }
  if (facts.needs_reload) return change_unit("reload systemd", UnitVerb::Reload, "");
  if (!facts.undo) return Satisfied{};
  if (facts.undo->empty() && facts.config) {
    return Change{.description = "remove daemon.json", .effect = RemoveFile{paths.config}};
  }
  if (!facts.undo->empty() && facts.config != facts.undo) {
    return write_file("restore the original daemon.json", paths.config, *facts.undo);
  }
  return Change{.description = "remove the backup of daemon.json",
                .effect = RemoveFile{paths.undo}};
}

/// Stops the socket first, or the agent's own probes would activate the service again.
Change stop_for_interrupted_pull(const Facts& facts) {
  Change stop = change_unit("stop Docker to clean up an interrupted pull", UnitVerb::Stop,
                            is_stopped(facts.socket) ? kService : kSocket);
  stop.disruptive = true;
  return stop;
}

Change start_docker(const Facts& facts, const Desired& desired) {
  Change start = change_unit("start Docker", UnitVerb::Start, kService);
  start.failure_reason = Reason::DockerStartFailed;
  start.failure_explanation = {
      .cause = "Docker rejects a setting, or the host lacks something that it needs.",
      .evidence = split_lines(facts.complaint),
      .fix = {"Check its log: skep ssh " + desired.node + " -- journalctl -u docker",
              "Its settings come from `engine` in skep.yaml, and from the host's original "
              "daemon.json, which is now " +
                  Paths{}.undo}};
  explain_unsupported_store(facts, desired, start);
  return start;
}

/// Makes the running daemon use `config`. A reload is tried once, and only if it can be enough.
std::optional<Change> apply_config(const Facts& facts, const DaemonConfig& config) {
  const docker::Info& info = *facts.info;
  if (contains(info.labels, config.start_label)) {
    // Docker 20.10 reloads its labels even if it then rejects a mirror.
    const auto is_used = [&](const std::string& mirror) { return contains(info.mirrors, mirror); };
    if (contains(info.labels, config.reload_label) && std::ranges::all_of(config.mirrors, is_used))
      return std::nullopt;
    if (const std::string attempt = docker::fingerprint(config.text); facts.reloaded != attempt) {
      Change reload = change_unit("reload Docker's configuration", UnitVerb::Reload, kService);
      reload.followed_by = {ReplaceFile{Paths{}.reloaded, attempt}};
      return reload;
    }
  }
  if (!facts.suspect_layers.empty()) return stop_for_interrupted_pull(facts);
  Change restart =
      change_unit("restart Docker to apply its new configuration", UnitVerb::Restart, kService);
  restart.disruptive = true;
  restart.failure_reason = Reason::DockerStartFailed;
  return restart;
}

Result<Decision> ensure_running(const Facts& facts, const Desired& desired,
                                const DaemonConfig& config) {
  // Reinstalling the package starts Docker before the suspect layers have been removed.
  if (facts.service.enabled && !is_stopped(facts.service) && !facts.suspect_layers.empty()) {
    return stop_for_interrupted_pull(facts);
  }
  if (facts.service.enabled) {
    return change_unit("disable docker.service so that the agent controls its start",
                       UnitVerb::Disable, kService);
  }
  if (facts.socket.enabled) {
    return change_unit("disable docker.socket", UnitVerb::Disable, kSocket);
  }
  if (is_stopped(facts.service) && !facts.suspect_layers.empty()) {
    Change first = docker::discard_layer(facts.suspect_layers.front());
    first.restores_service = true;
    return first;
  }
  if (is_stopped(facts.service)) {
    const Change start = start_docker(facts, desired);
    return repair_damage(facts, desired, start).value_or(start);
  }
  if (auto step = unblock_store(facts, desired)) return *std::move(step);
  // A deadlocked daemon does not recover by itself.
  if (!facts.info && desired.hung && facts.service.active == "active") {
    return Change{
        .description = "restart Docker: it is not responding",
        .effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = kService, .kill_first = true},
        .disruptive = true,
        .restores_service = true};
  }
  // The unit has no start timeout, and interrupting a slow start may only repeat the work.
  if (desired.hung && facts.service.active == "activating") {
    return Wait{.reason = Reason::DockerStartStalled,
                .message = "Docker has been starting for over a minute",
                .explanation = {
                    .fix = {"Check its log: skep ssh " + desired.node + " -- journalctl -u docker",
                            "If it is stuck, kill it to force a restart: skep ssh " + desired.node +
                                " -- systemctl kill -s KILL docker"}}};
  }
  if (!facts.info || facts.service.active != "active") {
    return Wait{.reason = Reason::AwaitingDocker,
                .message = "waiting for Docker to respond",
                .recheck_after = Duration(500)};
  }
  if (auto change = apply_config(facts, config)) return *change;
  if (desired.restart && desired.restart->invocation == facts.service.invocation) {
    if (!facts.suspect_layers.empty()) return stop_for_interrupted_pull(facts);
    return restart_docker("restart Docker: " + desired.restart->cause);
  }
  return Satisfied{};
}

Result<Decision> converge(const Facts& facts, const Desired& desired) {
  const std::string original = facts.undo ? "" : facts.config.value_or("");
  if (!is_blank(original) && !JsonDocument(original).root().is_object()) {
    return refusal(Reason::DockerStartFailed, Paths{}.config + " is not a valid JSON object",
                   {.cause = "Skep cannot keep keys that it cannot read. The file is unchanged.",
                    .fix = {"Correct or remove it on " + desired.node + ", then run `skep up`."}});
  }
  const std::string options = desired_options(facts, desired);
  const DaemonConfig config =
      daemon_config(facts, desired, is_rejected(facts, options) ? *facts.working : options);
  if (auto change = detect_rejection(facts, options, config)) return *change;
  if (auto change = ensure_files(facts, desired, config)) return *change;
  if (facts.needs_reload) return change_unit("reload systemd", UnitVerb::Reload, "");
  auto decision = ensure_running(facts, desired, config);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  return conclude(facts, desired, options);
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (desired.down) return tear_down(facts);
  if (facts.program.empty() || facts.service.load == "not-found") {
    return Error{Code::NotFound, "Docker is not installed: docker.service does not exist",
                 Reason::DockerNotInstalled};
  }
  if (facts.file_system.empty()) {
    return Error{Code::Unavailable, "nothing is mounted at " + desired.docker_path,
                 Reason::VolumeNotMounted};
  }
  // Docker would fail to listen there, which must not count against its settings or its state.
  if (is_stopped(facts.service))
    RETURN_IF_ERROR(check_own_address(desired.node, desired.address, facts.addresses));
  auto decision = converge(facts, desired);
  // If Docker is down, every step toward starting it must run even with `drift: report`.
  const bool died = is_stopped(facts.service) || (!facts.info && desired.hung);
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr) {
    change->restores_service = change->restores_service || died;
  }
  return decision;
}

}  // namespace skep::agent::engine
