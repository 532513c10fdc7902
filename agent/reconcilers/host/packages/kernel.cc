#include "agent/reconcilers/host/packages/kernel.h"

#include "agent/reconcilers/host/packages/version.h"
#include "common/reasons/host.h"
#include "common/strings.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {

Names required_modules(const Context& context) {
  if (protocol::is_container(context.host)) return {};
  Names modules{"overlay", "bridge", "br_netfilter", "veth", "vxlan", "xt_addrtype"};
  if (uses_lvm(context)) modules.emplace_back("dm_mod");
  if (context.spec.disk.encryption.mode != protocol::Encryption::None)
    modules.emplace_back("dm_crypt");
  if (context.spec.disk.storage_driver == protocol::StorageDriver::DeviceMapper)
    modules.emplace_back("dm_thin_pool");
  return modules;
}

Names module_packages(const Facts& facts, const Desired& desired) {
  constexpr std::string_view kCore = "kernel-core-";
  const protocol::HostFacts& host = desired.host;
  if (desired.modules.empty() || !protocol::is_el(host) || protocol::major_version(host) < 10)
    return {};
  Names names;
  for (const auto& [name, package] : facts.packages) {
    if (!package.installed || !name.starts_with(kCore)) continue;
    const std::string kernel = name.substr(kCore.size());
    if (kernel == host.kernel || (!facts.joined_quorum && is_older_version(host.kernel, kernel)))
      names.push_back(std::string(kExtraModulesPackage) + "-" + kernel);
  }
  return names;
}

std::optional<Change> load_modules(const Facts& facts, const Desired& desired) {
  if (desired.modules.empty() || facts.joined_quorum) return std::nullopt;
  const std::string text = "# Written by Skep.\n" + join(desired.modules, "\n") + "\n";
  if (facts.file(kModulesPath) == text) return std::nullopt;
  RunTool modprobe{.argv = {"modprobe", "--all"}};
  modprobe.argv.insert(modprobe.argv.end(), desired.modules.begin(), desired.modules.end());
  return Change{.description = "load kernel modules",
                .effect = std::move(modprobe),
                .failure_reason = Reason::KernelModuleMissing,
                .failure_explanation = explain_missing_modules(desired),
                .followed_by = {ReplaceFile{kModulesPath, text}}};
}

Explanation explain_missing_modules(const Desired& desired) {
  const std::string install =
      desired.backend == Backend::Dnf
          ? desired.on_node("dnf install -y --best kernel kernel-modules-extra")
          : "Install the distribution's current standard kernel on " + desired.node + ".";
  return {.cause = "Docker needs modules that were built for the running kernel.",
          .evidence = {"the running kernel is " + desired.host.kernel},
          .fix = {install, desired.on_node("systemctl reboot")}};
}

}  // namespace skep::agent::packages
