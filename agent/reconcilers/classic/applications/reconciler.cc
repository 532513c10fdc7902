#include "agent/reconcilers/classic/applications/reconciler.h"

#include <utility>

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::applications {
namespace {

/// Has a line "ID TIME_OF_EXIT" for each exited container that the agent has tried to start.
constexpr const char* kAttemptsPath = "/run/skep/application-starts";
constexpr Duration kStartAllTimeout{60'000};

enum ResultIndex : std::uint8_t { kListing, kAttempts, kOverlay, kFirstContainer };

/// A successful start clears the error, so a container that was stopped afterwards has none.
bool failed_to_attach(const JsonView& container, const docker::Network& network) {
  const std::string policy = container["HostConfig"]["RestartPolicy"]["Name"].text();
  const std::string error = container["State"]["Error"].text();
  return !policy.empty() && policy != "no" &&
         (contains(error, "network " + network.id + " not found") ||
          error.ends_with("already exists in network " + network.name));
}

}  // namespace

std::vector<Effect> ApplicationsReconciler::probes() const {
  const std::string filters = R"({"status":["exited"],"network":[")" + network_ + R"("]})";
  return {CallDocker{.method = "GET",
                     .path = "/containers/json?all=1&filters=" + docker::url_encode(filters)}};
}

std::vector<Effect> ApplicationsReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const JsonDocument listing = parse_json_body(results[kListing]);
  const std::vector<JsonView> exited = listing.root().elements();
  if (!active_ || exited.empty()) return {};
  std::vector<Effect> all{ReadFile{.path = kAttemptsPath}, docker::inspect_network(network_)};
  for (const JsonView& entry : exited)
    all.emplace_back(docker::inspect_container(entry["Id"].text()));
  return all;
}

Result<Decision> ApplicationsReconciler::decide(std::span<const EffectResult> results) const {
  if (results.size() <= kFirstContainer) return Satisfied{};
  const auto earlier = file_text(results[kAttempts]);
  const auto network = docker::read_network(results[kOverlay]);
  if (!earlier || !network || !*network) return Satisfied{};

  // Unlike a request to the API, a failure of this command does not count as a fault of Docker.
  RunTool start{.argv = {"docker", "start"}, .timeout = kStartAllTimeout};
  std::vector<std::string> names;
  std::string attempts;
  for (const EffectResult& result : results.subspan(kFirstContainer)) {
    const JsonDocument document = parse_json_body(result);
    const JsonView container = document.root();
    const std::string id = container["Id"].text();
    const std::string name = trim(container["Name"].text(), "/");
    const std::string attempt = id + " " + container["State"]["FinishedAt"].text() + "\n";
    if (!contains(earlier->value_or(""), attempt)) {
      // Its stale endpoint has to be removed first.
      if (!failed_to_attach(container, **network) || contains((*network)->endpoints, name))
        continue;
      start.argv.push_back(id);
      names.push_back(name);
    }
    attempts += attempt;
  }
  if (names.empty()) return Satisfied{};
  return Change{.description = "start what Docker could not restart: " + join(names, ", "),
                .effect = ReplaceFile{.path = kAttemptsPath, .text = attempts},
                .restores_service = true,
                .reprobe_on_failure = true,
                .retry_key = attempts,
                .followed_by = {std::move(start)}};
}

}  // namespace skep::agent::applications
