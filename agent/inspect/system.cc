// Checks the operating system, its clock and its kernel.

#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "agent/reconcilers/host/packages/kernel.h"
#include "agent/reconcilers/host/time/reconciler.h"
#include "common/reasons/host.h"
#include "common/strings.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::inspect {

CheckResult check_os(const Host& host) {
  const protocol::HostFacts& facts = host.context.host;
  const std::string name =
      trim(facts.os_id + " " + (facts.os_version.empty() ? facts.os_codename : facts.os_version));
  const Explanation advice{
      .cause = "Skep needs systemd, and Docker packages from apt, dnf or yum.",
      .evidence = {"/etc/os-release: ID=" + facts.os_id + " VERSION_ID=" + facts.os_version},
      .fix = {"Install a stable release: Enterprise Linux 7 to 10, Debian 11+ or Ubuntu 22.04+."}};
  if (!packages::detect_backend(facts))
    return CheckResult::fail(Check::Os, Reason::UnsupportedOs, name + " is not supported", advice);
  const auto systemd = as<DirectoryListing>(host.execute(ListDirectory{"/run/systemd/system"}));
  if (systemd && !systemd->names)
    return CheckResult::fail(Check::Os, Reason::UnsupportedOs, "systemd is not running", advice);
  if (!protocol::is_supported_release(facts))
    return CheckResult::warn(Check::Os, Reason::UnsupportedOs, name + " may not work", advice);
  return CheckResult::pass(Check::Os, name + ", kernel " + facts.kernel);
}

CheckResult check_clock(const Host& host) {
  if (protocol::is_container(host.context.host))
    return CheckResult::pass(Check::Clock, "a container, with the clock of its host");
  auto facts = time::read(host.observe(time::TimeReconciler(host.context)));
  if (!facts) return from_error(Check::Clock, facts.error());
  facts->joined_quorum = false;  // The reconciler tolerates any clock on a member.
  const auto decision = time::decide(*facts);
  if (!decision) return from_error(Check::Clock, decision.error());
  if (const auto* change = std::get_if<Change>(&*decision))
    return CheckResult::pass(Check::Clock,
                             "not synchronized yet; Skep will " + change->description);
  const auto* wait = std::get_if<Wait>(&*decision);
  if (wait == nullptr) return CheckResult::pass(Check::Clock, "synchronized");
  return CheckResult::warn(
      Check::Clock, wait->reason, "not synchronized",
      {.cause = "A new node waits for its clock. That is normal for a minute after a boot.",
       .evidence = {wait->message},
       .fix = {"Configure a time server that the host can reach on UDP port 123."}});
}

CheckResult check_modules(const Host& host, const packages::Facts& facts) {
  if (host.context.spec.disk.layout == protocol::Layout::Lvm && !host.context.host.device_mapper) {
    Explanation advice{.cause = "The disk layout `lvm` needs it.",
                       .fix = {"Set `layout: plain` under `disks` in skep.yaml."}};
    if (host.context.spec.disk.storage_driver == protocol::StorageDriver::DeviceMapper) {
      advice = {.cause = "The storage driver devicemapper needs it. A container cannot use it.",
                .fix = {"Set engine.storage_driver to overlay2 in skep.yaml.",
                        "Or, with provider local, create the machines with `machines: vm`."}};
    }
    return CheckResult::fail(Check::Modules, Reason::KernelModuleMissing,
                             "the kernel has no device-mapper (dm_mod)", advice);
  }
  const packages::Desired desired = packages::make_desired(host.context);
  if (desired.modules.empty())
    return CheckResult::pass(Check::Modules, "not tested: a container cannot load modules");
  const packages::Names extra = packages::module_packages(facts, desired);
  const bool installs_more = facts.installed(extra) != extra;
  packages::Names missing;
  for (const std::string& name : desired.modules) {
    const auto plan =
        as<ToolResult>(host.execute(RunTool{.argv = {"modprobe", "--dry-run", "--verbose", name}}));
    if (!plan) return from_error(Check::Modules, plan.error());
    if (plan->status != 0) missing.push_back(name);
    // Hardening guides disable a module with "install NAME /bin/false".
    if (!contains(plan->out, "bin/false") && !contains(plan->out, "bin/true")) continue;
    return CheckResult::fail(
        Check::Modules, Reason::KernelModuleMissing, name + " is disabled",
        {.cause = "Docker needs this module, but modprobe is configured not to load it.",
         .evidence = split_lines(plan->out),
         .fix = {"Find and remove its line: " + host.remote("grep -r ^install /etc/modprobe.d")}});
  }
  if (missing.empty()) return CheckResult::pass(Check::Modules, join(desired.modules, " "));
  if (installs_more) {
    return CheckResult::pass(Check::Modules,
                             "Skep will install kernel-modules-extra for " + join(missing, " "));
  }
  return CheckResult::fail(Check::Modules, Reason::KernelModuleMissing,
                           "missing: " + join(missing, " "),
                           packages::explain_missing_modules(desired));
}

}  // namespace skep::agent::inspect
