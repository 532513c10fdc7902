#include "agent/reconcilers/shared/start_attempts.h"

#include <sstream>

#include "agent/effects/results.h"

namespace skep::agent {

Change restart_docker(std::string description) {
  return {.description = std::move(description),
          .effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = "docker.service"},
          .disruptive = true,
          .restores_service = true};
}

std::string to_text(const StartAttempts& attempts) {
  return std::to_string(attempts.failed) + " " + attempts.last_container + " " +
         attempts.invocation + "\n";
}

Result<StartAttempts> read_attempts(const EffectResult& file, const EffectResult& unit) {
  ASSIGN_OR_RETURN(auto text, file_text(file));
  ASSIGN_OR_RETURN(auto daemon, as<UnitStatus>(unit));
  // A unit that has never run has no invocation.
  const std::string invocation = daemon.invocation.empty() ? "-" : daemon.invocation;
  if (!text) return StartAttempts{.invocation = invocation};
  StartAttempts stored;
  std::istringstream in(*text);
  const bool parsed{in >> stored.failed >> stored.last_container >> stored.invocation};
  if (!parsed || stored.invocation != invocation) stored = {};
  stored.invocation = invocation;
  return stored;
}

std::optional<Change> handle_failed_start(const StartAttempts& attempts,
                                          const docker::Container& container, std::string_view path,
                                          const std::string& description, std::uint32_t limit) {
  if (attempts.last_container != container.id) {
    const StartAttempts now{attempts.failed + 1, container.id, attempts.invocation};
    return Change{.description = "record a failed container start: " + container.error,
                  .effect = ReplaceFile{.path = std::string(path), .text = to_text(now)}};
  }
  if (attempts.failed < limit) return std::nullopt;
  return restart_docker(description + " " + std::to_string(attempts.failed) +
                        " times: " + container.error);
}

std::optional<std::uint32_t> attach_failure_limit(const docker::Container& container,
                                                  const docker::Info& info) {
  const auto mentions = [&](const char* description) {
    return info.swarm_error.empty() && container.error.find(description) != std::string::npos;
  };
  if (mentions("attaching to network failed")) return kMaxFailedStarts;
  if (!mentions("Could not attach to network")) return std::nullopt;
  return info.swarm_manager ? kMaxFailedStarts : kMaxFailedWorkerStarts;
}

}  // namespace skep::agent
