#include "agent/reconcilers/docker/engine/rollback.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/shared/damaged_state.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::engine {
namespace {

/// The first major version with `dockerd --validate`.
constexpr int kFirstValidatingVersion = 23;

bool is_untried(const Facts& facts, const std::string& options) {
  return facts.working && facts.working != options && !is_rejected(facts, options);
}

}  // namespace

bool is_rejected(const Facts& facts, const std::string& options) {
  return facts.working && facts.rejected &&
         facts.rejected->starts_with(docker::fingerprint(options) + "\n");
}

std::optional<RunTool> complaint_probe(const Facts& facts, const Desired& desired) {
  if (desired.down) return std::nullopt;
  if (facts.service.active == "failed")
    return RunTool{.argv = {"journalctl", "--identifier=dockerd", "--output=cat",
                            "--lines=" + std::to_string(kExitLogLines)}};
  if (!facts.info || parse_leading_integer<int>(facts.info->version) < kFirstValidatingVersion)
    return std::nullopt;
  const std::string options = desired_options(facts, desired);
  if (!is_untried(facts, options)) return std::nullopt;
  return RunTool{.argv = {facts.program, "--validate", "--config-file=/dev/stdin"},
                 .input = daemon_config(facts, desired, options).text};
}

std::string read_complaint(const EffectResult& result) {
  const auto tool = as<ToolResult>(result);
  if (!tool || tool->status != 0) return tool ? trim(tool->err) : "";
  // A successful validation prints only to stderr.
  const std::vector<std::string> log = split_lines(tool->out);
  const auto report = exit_report(log);
  return join(report, "\n");
}

std::optional<Change> detect_rejection(const Facts& facts, const std::string& options,
                                       const DaemonConfig& config) {
  // A failure is reset when daemon.json is written, so this one belongs to the current file.
  const bool rejected =
      facts.service.active == "failed" ? facts.config == config.text : !facts.complaint.empty();
  if (!rejected || !is_untried(facts, options)) return std::nullopt;
  return Change{.description = "return to Docker's previous settings",
                .effect = ReplaceFile{.path = Paths{}.rejected,
                                      .text = docker::fingerprint(options) + "\n" + facts.complaint,
                                      .mode = 0600}};
}

Result<Decision> conclude(const Facts& facts, const Desired& desired, const std::string& options) {
  const Paths paths;
  if (is_rejected(facts, options)) {
    return refusal(
        Reason::EngineSettingsRejected, "Docker does not accept its new settings",
        {.cause = "A value is invalid, or this version of Docker lacks a key. Docker is running "
                  "with its previous settings.",
         .evidence = split_lines(facts.rejected->substr(facts.rejected->find('\n') + 1)),
         .fix = {"Correct the section `engine` of skep.yaml, then run `skep up`.",
                 "To try the same settings again, first run: skep ssh " + desired.node + " -- rm " +
                     paths.rejected}});
  }
  if (facts.rejected)
    return Change{"forget Docker's rejected settings", RemoveFile{paths.rejected}};
  if (facts.working == options) return Satisfied{};
  return Change{.description = "record that Docker works with its settings",
                .effect = ReplaceFile{.path = paths.working, .text = options, .mode = 0600}};
}

}  // namespace skep::agent::engine
