#include "agent/reconcilers/shared/start_attempts.h"

#include <sstream>

#include "agent/effects/answers.h"

namespace skep::agent {

Change restart_engine(std::string words) {
  return {.words = std::move(words),
          .effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = "docker.service"},
          .disruptive = true,
          .revives = true};
}

std::string to_text(const Attempts& attempts) {
  return std::to_string(attempts.failed) + " " + attempts.last + " " + attempts.invocation + "\n";
}

Result<Attempts> read_attempts(const Answer& file, const Answer& unit) {
  auto text = text_of(file);
  if (!text) return std::move(text).error();
  auto engine = as<UnitSeen>(unit);
  if (!engine) return std::move(engine).error();
  // A unit that has never run has none.
  const std::string invocation = engine->invocation.empty() ? "-" : engine->invocation;
  if (!*text) return Attempts{.invocation = invocation};
  Attempts kept;
  std::istringstream in(**text);
  const bool well{in >> kept.failed >> kept.last >> kept.invocation};
  if (!well || kept.invocation != invocation) kept = {};
  kept.invocation = invocation;
  return kept;
}

std::optional<Change> mind_attempts(const Attempts& attempts, const docker::Container& container,
                                    std::string_view path, const std::string& words,
                                    std::uint32_t most) {
  if (attempts.last != container.id) {
    const Attempts now{attempts.failed + 1, container.id, attempts.invocation};
    return Change{.words = "count a start that failed: " + container.error,
                  .effect = ReplaceFile{.path = std::string(path), .text = to_text(now)}};
  }
  if (attempts.failed < most) return std::nullopt;
  return restart_engine(words + " " + std::to_string(attempts.failed) +
                        " times: " + container.error);
}

std::optional<std::uint32_t> attaches_nothing_after(const docker::Container& container,
                                                    const docker::Info& info) {
  const auto says = [&](const char* words) {
    return info.swarm_error.empty() && container.error.find(words) != std::string::npos;
  };
  if (says("attaching to network failed")) return kStartsMost;
  if (!says("Could not attach to network")) return std::nullopt;
  return info.swarm_manager ? kStartsMost : kStartsOfWorkerMost;
}

}  // namespace skep::agent
