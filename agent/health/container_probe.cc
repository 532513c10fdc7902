#include "agent/health/container_probe.h"

#include <algorithm>
#include <optional>
#include <string>

#include "agent/clients/database.h"
#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "agent/health/cpu_pressure_probe.h"
#include "agent/health/limits.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

/// Returns whether an argument or environment variable bootstraps or sets a start position.
bool overrides_start(const std::string& setting) {
  std::string text = to_lower(setting);
  std::ranges::replace(text, '-', '_');
  return contains(text, "start_position") || contains(text, "new_cluster") ||
         contains(text, "wsrep_recover");
}

/// A member must start from the position that the start program has just recovered, because a
/// stale one diverges silently (galera.md 10.6). Returns what prevents that, or an empty string.
std::string start_fault(const JsonView& container) {
  const JsonView config = container["Config"];
  for (const JsonView& list :
       {config["Entrypoint"], config["Cmd"], config["Env"], container["Args"]}) {
    for (const JsonView& setting : list.elements()) {
      if (!overrides_start(setting.text())) continue;
      return "the MariaDB container is configured with \"" +
             setting.text().substr(0, kMaxReportTextBytes / 4) +
             "\", which overrides position recovery and can lose data at the next start";
    }
  }
  const std::string program = container["Path"].text();
  if (program.empty() || program == database::kEntrypoint) return {};
  return "the MariaDB container bypasses Skep's start program, so no position was recovered";
}

}  // namespace

std::optional<bool> read_running(const EffectResult& result) {
  const auto body = http_body(result);
  if (!body) return std::nullopt;
  if (!*body) return false;
  return parse_json_body(result).root()["State"]["Running"].flag();
}

bool ContainerProbe::enabled(const HealthState& state) const {
  if (state.check_container) return true;
  // A member may still be running although the spec asks for none.
  const auto& spec = state.context.spec;
  return !state.member_expected() && !state.running() &&
         (state.prepared() || spec.down || spec.galera.stopped);
}

Effect ContainerProbe::request(const HealthState& state) const {
  return docker::inspect_container(database::container_name(state.context.spec));
}

Duration ContainerProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  const std::optional<bool> running = read_running(result);
  const JsonDocument document = parse_json_body(result);
  if (!state.member.answered && running.has_value()) {
    state.set_running(*running, now);
    state.run.paused = *running && document.root()["State"]["Status"].text() == "paused";
  }
  if (running.value_or(false)) {
    state.run.fault = start_fault(document.root());
    state.run.cpu_pressure_paths = cpu_pressure_paths(document.root()["Id"].text());
  }
  // Without Docker, only the process list tells a stopped server from a starting or hung one.
  state.check_process = !running.has_value() && (state.socket_closed || state.run.sql_error);
  return running.has_value() && !state.member_expected() ? kDockerProbeInterval
                                                         : kHeartbeatInterval;
}

}  // namespace skep::agent
