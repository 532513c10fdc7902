#include "agent/reconcilers/host/packages/docker_packages.h"

#include "agent/reconcilers/host/packages/version.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/explanation.h"
#include "common/reasons/host.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {
namespace {

bool uses_docker_ce(const Facts& facts, const Desired& desired) {
  if (desired.backend != Backend::Apt) return true;
  if (facts.package("docker.io").installed) return false;
  const bool in_use = facts.joined_quorum || contains(facts.lines(kHoldRecordPath), "docker-ce");
  return !desired.repository.empty() || (in_use && facts.package("docker-ce").installed);
}

/// Since Debian 13, docker.io only recommends the `docker` command.
bool has_separate_client(const protocol::HostFacts& host) {
  return host.os_id == "debian" && (protocol::major_version(host) >= 13 || host.os_version.empty());
}

/// Replacing an existing Docker would stop containers that are not ours.
Result<void> check_no_docker_ce(const Facts& facts, const Desired& desired) {
  const std::string present =
      join(facts.installed({"docker-ce", "docker-ce-cli", "containerd.io"}), " ");
  if (present.empty()) return {};
  return refusal(
      Reason::ForeignDockerInstalled, "a different Docker distribution is installed: " + present,
      {.cause = "Installing docker.io would replace it and stop its containers. Nothing was "
                "installed.",
       .fix = {
           "If it is no longer needed, remove it: " + desired.on_node("apt-get remove " + present),
           "Or stop it, and set engine.repository to https://download.docker.com to use it.",
           "Then empty /var/lib/docker on " + desired.node}});
}

}  // namespace

DockerPackages docker_packages(const Facts& facts, const Desired& desired) {
  if (uses_docker_ce(facts, desired))
    return {true, {"docker-ce", "docker-ce-cli"}, {"containerd.io"}};
  DockerPackages docker{false, {"docker.io"}, {"containerd", "runc"}};
  if (has_separate_client(desired.host)) docker.versioned.emplace_back("docker-cli");
  return docker;
}

std::string installed_docker_version(const Facts& facts, const Desired& desired) {
  const Package daemon = facts.package(docker_packages(facts, desired).daemon());
  return daemon.installed ? upstream_version(daemon.version) : "";
}

Result<void> check_conflicts(const Facts& facts, const Desired& desired) {
  const DockerPackages docker = docker_packages(facts, desired);
  if (facts.package(docker.daemon()).installed) return {};
  if (desired.btrfs_unsupported) {
    return refusal(Reason::BtrfsUnsupported,
                   "Docker's packages for Enterprise Linux do not support btrfs; "
                   "set `file_system: xfs` under `disks` in skep.yaml",
                   {.fix = {"If engine.storage_driver is btrfs, change it to overlay2."}});
  }
  // Source: "Uninstall old versions" in Docker's installation manual.
  Names conflicting{"podman-docker", "moby-engine"};
  if (docker.docker_ce) {
    conflicting.insert(conflicting.end(),
                       {"runc", "containerd", "docker-cli", "docker-common", "docker-engine"});
  } else if (auto checked = check_no_docker_ce(facts, desired); !checked) {
    return checked;
  }
  const Names present = facts.installed(conflicting);
  if (present.empty()) return {};
  return conflict_error(facts, desired, present, docker.daemon());
}

Result<void> check_driver_support(const Facts& facts, const Desired& desired,
                                  const std::string& version) {
  if (parse_leading_integer<int>(version) <= protocol::kLastDeviceMapperVersion) return {};
  const auto claim = decode_claim(facts.file(kClaimPath).value_or(""));
  if (!(claim ? claim->has_thin_pool() : desired.thin_pool)) return {};
  return Error{
      Code::Unavailable,
      "Docker " + version + " has no devicemapper driver",
      Reason::DeviceMapperUnsupported,
      {.cause = "The driver was removed in Docker 25.",
       .evidence = {claim ? "the node's images are in a thin pool"
                          : "engine.storage_driver is devicemapper"},
       .fix = {"Set engine.version to 24 or older, if this system has such a package.",
               "Or set engine.storage_driver to overlay2" +
                   (claim ? ", run `skep up`, then `skep replace " + desired.node + "`." : ".")}}};
}

Error conflict_error(const Facts& facts, const Desired& desired, const Names& packages,
                     const std::string& wanted) {
  const std::string names = join(packages, " ");
  Explanation explanation{
      .cause = "Skep does not remove packages that it did not install, as they may be in use.",
      .fix = {"If nothing needs them: " +
              desired.on_node(manager_program(desired.backend) + " remove -y " + names)}};
  for (const std::string& name : packages)
    explanation.evidence.push_back(name + " " + facts.package(name).version + " is installed");
  return {Code::Unavailable, "installed packages conflict with " + wanted + ": " + names,
          Reason::PackageConflict, std::move(explanation)};
}

}  // namespace skep::agent::packages
