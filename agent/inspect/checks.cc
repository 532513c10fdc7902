#include "agent/inspect/checks.h"

#include <algorithm>
#include <iterator>

#include "agent/reconcilers/erasure/scope.h"
#include "agent/reconcilers/host/packages/cluster_store.h"
#include "agent/reconcilers/host/packages/docker_packages.h"
#include "common/reasons/commands.h"
#include "common/reasons/host.h"
#include "common/reasons/storage.h"
#include "protocol/spec/capacity.h"

namespace skep::agent::inspect {
namespace {

CheckResults check_software(const Host& host) {
  if (!packages::detect_backend(host.context.host)) return {};
  const packages::Desired desired = packages::make_desired(host.context);
  auto facts = packages::read(desired, host.execute_all(packages::probes(desired)));
  if (!facts) return {from_error(Check::Packages, facts.error())};
  // Without Consul's data, the host is set up like a new one.
  if (host.context.spec.rebuild != 0) facts->joined_quorum = false;
  const CheckResult modules = check_modules(host, *facts);
  if (const auto usable = packages::check_cluster_store(*facts, desired); !usable)
    return {modules, from_error(Check::Packages, usable.error())};
  if (facts->cloud_init_running && !facts->joined_quorum) {
    return {modules, CheckResult::warn(Check::Packages, Reason::AwaitingCloudInit,
                                       "not checked, as cloud-init is still running",
                                       {.cause = "It may change packages and their sources.",
                                        .fix = {host.remote("cloud-init status --wait")}})};
  }
  auto compatible = packages::check_conflicts(*facts, desired);
  for (const auto& version :
       {packages::installed_docker_version(*facts, desired), desired.engine_version}) {
    if (compatible) compatible = packages::check_driver_support(*facts, desired, version);
  }
  CheckResult conflicts = compatible ? CheckResult::pass(Check::Packages, "no conflicts")
                                     : from_error(Check::Packages, compatible.error());
  CheckResult sources = check_sources(host, *facts);
  if (sources.reason == Reason::PackageConflict) {
    sources.check = Check::Packages;
    if (compatible) conflicts = sources;
    sources = CheckResult::pass(Check::Sources, "reachable");
  }
  return {modules, conflicts, sources};
}

/// Only a refusal is certain. The teardown mounts a missing volume, and a running Docker may
/// disturb the search.
CheckResults check_erasure(const Host& host) {
  const protocol::DiskSpec& disk = host.context.spec.disk;
  const auto scope = erasure::read_scope(host.execute_all(erasure::scope_probes(disk)), disk);
  if (scope || scope.error().reason == Reason::VolumeNotMounted) return {};
  if (scope.error().code == Code::Refused) return {CheckResult::fail(Check::Disks, scope.error())};
  return {CheckResult::warn(Check::Disks, Reason::NotChecked, "cannot locate the database's files",
                            {.cause = "If this lasts, the rebuild stops with the cluster down.",
                             .evidence = {scope.error().message},
                             .fix = {"Correct it, then repeat `skep rebuild --dry-run`."}})};
}

}  // namespace

CheckResults check_host(const Host& host) {
  CheckResults results{check_os(host), protocol::check_memory(host.context.spec, host.context.host),
                       check_clock(host), check_users(host), check_subnets(host)};
  std::vector checks{check_disks, check_encryption, check_ports, check_software};
  if (host.context.spec.rebuild == 0) {
    checks.push_back(check_daemon_json);  // A rebuild replaces a broken one.
  } else {
    checks.insert(checks.end(), {check_erasure, check_registries});
  }
  for (const auto check : checks) std::ranges::move(check(host), std::back_inserter(results));
  return results;
}

}  // namespace skep::agent::inspect
