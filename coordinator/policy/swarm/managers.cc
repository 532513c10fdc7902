#include "coordinator/policy/swarm/managers.h"

#include <algorithm>

#include "common/reasons/docker.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/policy/maintenance/server_roles.h"
#include "coordinator/policy/security/certificates.h"

namespace skep::coordinator {

bool runs_managers(const Config& config, const Facts& facts) {
  return config.classic.has_managers() && swarm_kind(config, facts) == protocol::SwarmKind::Classic;
}

void add_manager_spec(const Config& config, const NodeState& node, protocol::NodeSpec& spec) {
  if (!config.classic.has_managers() || !node.server) return;
  spec.manager.enabled = true;
  protocol::ImageSources& sources = spec.image_sources;
  if (!config.classic.manager_archive.empty()) {
    for (const protocol::ImageArchive& archive : config.image_sources.archives) {
      if (protocol::is_bundled_image(archive.image)) continue;
      spec.manager.image = archive.image;
      sources.archives.push_back(archive);
    }
    return;
  }
  spec.manager.image = config.classic.manager_image;
  for (const protocol::RegistryLogin& login : config.image_sources.logins) {
    if (login.registry == protocol::registry_of(spec.manager.image) &&
        std::ranges::count(sources.logins, login) == 0)
      sources.logins.push_back(login);
  }
}

bool is_engine_client(const PolicyInput& input, const NodeState& node) {
  if (!runs_managers(input.config, input.state.facts)) return false;
  // Neither a new machine nor one that is leaving should restart Docker when its role changes.
  if (!is_retiring(input.state, node.name)) return is_or_becomes_server(input, node);
  const auto* issued = issued_certificate(input.state, node.name, protocol::TrustDomain::Engine);
  return issued != nullptr && issued->profile.client;
}

bool is_manager_starting(const NodeState& node) {
  if (node.phase != Phase::Online || !node.health || !node.spec.sent || node.spec.sent->paused)
    return false;
  const ReconcilerStatus* image = node.reconciler(protocol::reconciler::kManagerImage);
  const ReconcilerStatus* manager = node.reconciler(protocol::reconciler::kManager);
  if (!node.spec.sent->manager.enabled || image == nullptr || manager == nullptr) return false;
  if (image->report.state == protocol::ReconcilerState::Working) return true;
  if (image->report.reason == Reason::AwaitingImage) return !node.delivery.error;
  const bool has_problem =
      image->report.reason != Reason::None || manager->report.reason != Reason::None;
  const bool has_started = node.health->manager.role > protocol::ManagerRole::Down;
  return !has_problem && !has_started;
}

}  // namespace skep::coordinator
