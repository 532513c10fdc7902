#include "agent/inspect/checks.h"

#include <algorithm>
#include <iterator>

#include "agent/reconcilers/host/packages/docker_packages.h"
#include "protocol/capacity.h"

namespace skep::agent::inspect {
namespace {

CheckResults check_software(const Host& host) {
  if (!packages::detect_backend(host.context.host)) return {};
  const packages::Desired desired = packages::make_desired(host.context);
  const auto facts = packages::read(desired, host.execute_all(packages::probes(desired)));
  if (!facts) return {from_error(Check::Packages, facts.error())};
  const CheckResult modules = check_modules(host, *facts);
  if (facts->cloud_init_running && !facts->joined_quorum) {
    return {modules, CheckResult::warn(Check::Packages, Reason::AwaitingCloudInit,
                                       "not checked, as cloud-init is still running",
                                       {.cause = "It may change packages and their sources.",
                                        .fix = {host.remote("cloud-init status --wait")}})};
  }
  const auto compatible = packages::check_conflicts(*facts, desired);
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

}  // namespace

CheckResults check_host(const Host& host) {
  CheckResults results{check_os(host), protocol::check_memory(host.context.spec, host.context.host),
                       check_clock(host), check_users(host), check_subnets(host)};
  for (const auto check : {check_disks, check_ports, check_software, check_daemon_json})
    std::ranges::move(check(host), std::back_inserter(results));
  return results;
}

}  // namespace skep::agent::inspect
