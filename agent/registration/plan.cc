#include "agent/registration/plan.h"

#include <nlohmann/json.hpp>

#include "agent/clients/consul.h"
#include "agent/clients/docker.h"
#include "agent/registration/services.h"

namespace skep::agent::registration {
namespace {

constexpr const char* kRevisionMeta = "skep_revision";

}  // namespace

Registered read_registered(const JsonView& services) {
  Registered registered;
  for (const auto& [id, service] : services.members()) {
    const JsonView revision = service["Meta"][kRevisionMeta];
    if (id.starts_with(kServiceIdPrefix) && revision.exists())
      registered.emplace(id, revision.text());
  }
  return registered;
}

Plan plan_changes(const Observed& observed, std::uint64_t token_version) {
  Plan plan;
  std::vector<Service> desired;
  for (const Container& container : observed.containers) {
    const auto services = services_of(container, observed.metadata.at(container.id));
    if (!services) {
      plan.skipped.push_back(container.name + ": " + services.error().message);
    } else if (desired.size() + services->size() > kMaxServices) {
      plan.skipped.push_back(container.name + ": the node would have more than " +
                             std::to_string(kMaxServices) + " services");
    } else {
      desired.insert(desired.end(), services->begin(), services->end());
    }
  }
  Registered obsolete = observed.registered;
  for (const Service& service : desired) {
    nlohmann::json body{{"ID", service.id},
                        {"Name", service.name},
                        {"Tags", service.tags},
                        {"Address", service.address},
                        {"Port", service.port}};
    const std::string revision = docker::fingerprint(body.dump() + std::to_string(token_version));
    const auto existing = obsolete.extract(service.id);
    if (existing && existing.mapped() == revision) continue;
    body["Meta"][kRevisionMeta] = revision;
    plan.calls.push_back(consul::put({}, "/v1/agent/service/register", body.dump()));
  }
  for (const auto& [id, revision] : obsolete)
    plan.calls.push_back(consul::put({}, "/v1/agent/service/deregister/" + docker::url_encode(id)));
  return plan;
}

}  // namespace skep::agent::registration
