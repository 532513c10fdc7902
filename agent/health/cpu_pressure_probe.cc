#include "agent/health/cpu_pressure_probe.h"

#include <cstdint>

#include "agent/health/limits.h"
#include "common/strings.h"

namespace skep::agent {

std::vector<std::string> cpu_pressure_paths(const std::string& container_id) {
  if (container_id.empty()) return {};
  return {"/sys/fs/cgroup/docker/" + container_id + "/cpu.pressure",
          "/sys/fs/cgroup/system.slice/docker-" + container_id + ".scope/cpu.pressure"};
}

bool CpuPressureProbe::enabled(const HealthState& state) const {
  return state.member.answered && !state.run.cpu_pressure_paths.empty();
}

Effect CpuPressureProbe::request(const HealthState& state) const {
  return ReadFile{.path = state.run.cpu_pressure_paths.back()};
}

Duration CpuPressureProbe::on_result(const EffectResult& result, HealthState& state, Tick) const {
  MemberRun& run = state.run;
  const auto file = file_text(result);
  // "some" would also count the threads of a busy server that wait for each other.
  run.cpu_stall_percent = parse_leading_integer<std::uint32_t>(
      text_between(file ? file->value_or("") : "", "full avg10=", " "));
  if (!run.cpu_stall_percent && !run.cpu_pressure_paths.empty()) run.cpu_pressure_paths.pop_back();
  return kHeartbeatInterval;
}

}  // namespace skep::agent
