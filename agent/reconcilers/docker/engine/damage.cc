#include "agent/reconcilers/docker/engine/damage.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "agent/reconcilers/shared/damaged_state.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::engine {
namespace {

constexpr Duration kDamagedSwarmRetryInterval{60'000};
constexpr const char* kContainerdDatabase =
    "/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db";

bool mentions(const Facts& facts, std::initializer_list<const char*> texts) {
  return std::ranges::any_of(texts,
                             [&](const char* text) { return contains(facts.complaint, text); });
}

/// Returns the damaged path below Docker's directory, or "". Each part is recognized by its error
/// message, or by its package in a stack trace.
std::string find_damaged_path(const Facts& facts) {
  const bool unreadable =
      mentions(facts, {"invalid database", "checksum error", "version mismatch",
                       "file size too small", "/bbolt", "invalid character", "EOF"});
  if (!unreadable) return "";
  if (mentions(facts, {"network controller", "/libnetwork"})) return "network/files/local-kv.db";
  if (mentions(facts, {"volume store", "/volume/service"})) return "volumes/metadata.db";
  if (mentions(facts, {"buildkit"})) return "buildkit";
  if (!mentions(facts, {"reference store"})) return "";
  return "image/" + std::string(to_string(facts.storage_driver)) + "/repositories.json";
}

Decision repair_swarm(const Facts& facts, const Desired& desired, const Change& start) {
  if (desired.may_reset_swarm)
    return set_docker_state_aside("set the swarm's state aside", desired.docker_path + "/swarm");
  Explanation advice = reset_advice("the swarm");
  advice.evidence = {first_line(facts.complaint)};
  return Wait{.reason = Reason::SwarmComponentFailed,
              .message = "Docker cannot start, because its swarm state is damaged",
              .explanation = std::move(advice),
              .recheck_after = 5s,
              .on_timeout = TimeoutAction{kDamagedSwarmRetryInterval, start}};
}

}  // namespace

std::optional<Decision> repair_damage(const Facts& facts, const Desired& desired,
                                      const Change& start) {
  if (facts.service.active != "failed" || is_host_error(facts.complaint)) return std::nullopt;
  if (mentions(facts, {"cluster component", "/swarmkit"}))
    return repair_swarm(facts, desired, start);
  const auto set_aside = [](const std::string& path) {
    return set_docker_state_aside("set the damaged " + path + " aside", path);
  };
  // containerd runs without these services if it cannot open its database.
  if (mentions(facts, {"unknown service containerd.services"})) {
    Change change = set_aside(kContainerdDatabase);
    change.followed_by.insert(change.followed_by.end() - 1,
                              ChangeUnit{.verb = UnitVerb::Restart, .unit = "containerd.service"});
    return change;
  }
  const std::string path = find_damaged_path(facts);
  if (path.empty()) return std::nullopt;
  return set_aside(desired.docker_path + "/" + path);
}

}  // namespace skep::agent::engine
