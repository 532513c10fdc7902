#include "agent/reconcilers/docker/swarm/credentials.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::swarm {
namespace {

constexpr const char* kTokenVersionLabel = "skep.token-version";
constexpr const char* kCaVersionLabel = "skep.ca-version";
/// Ten years. With Docker's 90 days, a cluster that was off for a few weeks might not start.
constexpr std::chrono::nanoseconds kNodeCertificateLifetime = std::chrono::days(3650);

}  // namespace

Credentials read_credentials(const JsonView& swarm, std::string_view document) {
  if (!swarm["Spec"].is_object()) return {};
  const auto version = [&](const char* label) {
    return parse_integer<std::uint64_t>(swarm["Spec"]["Labels"][label].text()).value_or(0);
  };
  return {.token_version = version(kTokenVersionLabel),
          .ca_version = version(kCaVersionLabel),
          .rotating = swarm["RootRotationInProgress"].flag().value_or(false),
          .document = Secret(std::string(document))};
}

nlohmann::json initial_settings(const protocol::SwarmSpec& desired, bool is_new) {
  nlohmann::json settings;
  settings["CAConfig"] = {{"NodeCertExpiry", kNodeCertificateLifetime.count()},
                          {"ForceRotate", desired.ca_version + 1}};
  if (is_new) {
    settings["Labels"][kTokenVersionLabel] = std::to_string(desired.token_version);
    settings["Labels"][kCaVersionLabel] = std::to_string(desired.ca_version);
  }
  return settings;
}

std::optional<Change> rotate_credentials(const Credentials& current,
                                         const protocol::SwarmSpec& desired) {
  const bool new_ca = current.ca_version < desired.ca_version;
  if (!new_ca && current.token_version >= desired.token_version) return std::nullopt;
  const auto swarm = parse_json(current.document.reveal());
  if (!swarm) return std::nullopt;

  // An update replaces all settings, so it starts from the current ones.
  nlohmann::json settings = json_object(*swarm, "Spec");
  nlohmann::json labels = json_object(settings, "Labels");
  nlohmann::json authority = json_object(settings, "CAConfig");
  labels[kTokenVersionLabel] =
      std::to_string(std::max(current.token_version, desired.token_version));
  if (new_ca) {
    labels[kCaVersionLabel] = std::to_string(desired.ca_version);
    const auto rotations = static_cast<std::uint64_t>(json_int(authority, "ForceRotate"));
    authority["NodeCertExpiry"] = kNodeCertificateLifetime.count();
    authority["ForceRotate"] = std::max(rotations, desired.ca_version) + 1;
  }
  settings["Labels"] = labels;
  settings["CAConfig"] = authority;
  const std::string version = std::to_string(json_int(*swarm, "Version.Index"));
  return Change{.description = new_ca ? "rotate the swarm's CA and join tokens"
                                      : "rotate the swarm's join tokens",
                .effect = CallDocker{.method = "POST",
                                     .path = "/swarm/update?version=" + version +
                                             "&rotateWorkerToken=true&rotateManagerToken=true",
                                     .body = dump_json(settings)},
                .publish_only = true,        // A pause must not delay a revocation.
                .reprobe_on_failure = true,  // Another manager may be faster.
                .retry_key = "rotate " + version,
                .failure_reason = Reason::SwarmRotationFailed};
}

}  // namespace skep::agent::swarm
