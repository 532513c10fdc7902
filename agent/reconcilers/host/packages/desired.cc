#include "agent/reconcilers/host/packages/desired.h"

#include "agent/reconcilers/host/packages/kernel.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {

std::string Desired::on_node(const std::string& command) const {
  return "skep ssh " + node + " -- " + command;
}

Desired make_desired(const Context& context) {
  const protocol::PackagesSpec& spec = context.spec.packages;
  const bool el = protocol::is_el(context.host);
  Desired desired{
      .backend = detect_backend(context.host).value_or(Backend::Apt),
      .host = context.host,
      .node = context.spec.node.value,
      .down = context.spec.down,
      .programs = {"dockerd", "docker"},
      .repository = spec.engine_repository,
      .repository_key = spec.engine_repository_key,
      .proxy = context.spec.http_proxy,
      .btrfs_unsupported = el && context.spec.disk.file_system == protocol::FileSystem::Btrfs,
      .thin_pool = context.spec.disk.storage_driver == protocol::StorageDriver::DeviceMapper,
      .docker_path = context.spec.disk.docker_path};
  if (el && desired.repository.empty()) desired.repository = spec.default_el_repository;
  desired.needs_cluster_store = context.spec.consul.store.enabled;
  if (desired.down) return desired;

  for (const Tool& tool : required_tools(context)) {
    const std::string_view package = tool.package(desired.backend);
    if (!package.empty()) desired.tools.emplace_back(package);
    desired.programs.emplace_back(tool.program);
  }
  desired.modules = required_modules(context);
  desired.extra = spec.extra;
  desired.encryption = encryption_packages(context, desired.backend);
  desired.update = spec.update;
  desired.firewall = context.spec.firewall.enabled;
  desired.assigned = context.assigned;
  const std::string system = protocol::system_name(context.host);
  desired.engine_version = protocol::version_for(spec.engine_versions, system);
  desired.pinned_version = protocol::version_for(spec.pinned_versions, system);
  return desired;
}

}  // namespace skep::agent::packages
