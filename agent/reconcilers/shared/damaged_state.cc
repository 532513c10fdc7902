#include "agent/reconcilers/shared/damaged_state.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent {

std::span<const std::string> exit_report(std::span<const std::string> log) {
  // Consul logs this after its error.
  if (!log.empty() && contains(log.back(), "Exit code:")) log = log.first(log.size() - 1);
  if (log.empty()) return log;
  const bool ends_in_trace = log.back().starts_with('\t') && contains(log.back(), ".go:");
  if (!ends_in_trace) return log.last(1);
  const auto panic = std::find_if(log.rbegin(), log.rend(), [](const std::string& line) {
    return line.starts_with("panic: ") || line.starts_with("fatal error: ");
  });
  return panic == log.rend() ? log : std::span(std::prev(panic.base()), log.end());
}

bool is_host_error(const std::string& message) {
  constexpr std::array kErrors{"no space left",         "permission denied",
                               "read-only file system", "address already in use",
                               "too many open files",   "cannot allocate memory"};
  return std::ranges::any_of(kErrors, [&](const char* text) { return contains(message, text); });
}

RunTool move_aside(const std::string& path) {
  return {.argv = {"mv", "--no-target-directory", "--backup=numbered", path, path + ".aside"}};
}

Change set_docker_state_aside(std::string description, const std::string& path) {
  // The socket stops first, or the agent's own probes would start Docker in between.
  return {
      .description = std::move(description),
      .effect = ChangeUnit{.verb = UnitVerb::Stop, .unit = "docker.socket"},
      .disruptive = true,
      .restores_service = true,
      .failure_reason = Reason::DockerStartFailed,
      .followed_by = {ChangeUnit{.verb = UnitVerb::Stop, .unit = "docker.service"},
                      move_aside(path), RunTool{.argv = {"systemctl", "reset-failed", "docker.*"}},
                      ChangeUnit{.verb = UnitVerb::Start, .unit = "docker.service"}}};
}

Explanation reset_advice(const std::string& group) {
  return {
      .cause = "This node's copy of the state of " + group +
               " is damaged. Skep rebuilds it once `skep up` or the service sees that the "
               "other nodes have a leader.",
      .fix = {"skep up  # rebuilds it",
              "If most nodes are affected, run `skep rebuild` instead. It stops the database."}};
}

}  // namespace skep::agent
