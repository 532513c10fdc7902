#include "agent/reconcilers/host/packages/repository.h"

#include "agent/reconcilers/host/packages/commands.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {
namespace {

/// Docker's directory for CentOS 8 is no longer updated, and that for RHEL 7 has no x86 packages.
std::string repository_directory(const protocol::HostFacts& host) {
  if (!protocol::is_el(host)) return host.os_id;
  const int major = protocol::major_version(host);
  return major == 7 || (host.os_id == "centos" && major != 8) ? "centos" : "rhel";
}

}  // namespace

std::string repository_text(const Desired& desired) {
  const Repository repository = docker_repository(desired);
  const std::string header = "# Written by Skep. Change engine.repository in skep.yaml instead.\n";
  if (desired.backend == Backend::Apt) {
    return header + "# The key is from " + repository.key_url + "\ndeb [signed-by=" + kAptKeyPath +
           "] " + repository.url + " " + desired.host.os_codename + " stable\n";
  }
  // An outage of this repository must not break the host's other updates. Without module_hotfixes,
  // EL 8 hides packages that provide runc.
  return header + "[" + kRepositoryId + "]\nname=Docker CE\nbaseurl=" + repository.url +
         "\nenabled=1\ngpgcheck=1\ngpgkey=" + repository.key_url +
         "\nskip_if_unavailable=1\nmodule_hotfixes=1\n";
}

Repository docker_repository(const Desired& desired) {
  const std::string base =
      (desired.repository.empty() ? "https://download.docker.com" : desired.repository) +
      "/linux/" + repository_directory(desired.host);
  const std::string key = desired.repository_key.empty() ? base + "/gpg" : desired.repository_key;
  if (desired.backend == Backend::Apt) return {base, key};
  const std::string url =
      base + "/" + std::to_string(protocol::major_version(desired.host)) + "/$basearch/stable";
  return {url, key};
}

std::optional<Change> define_repository(const Facts& facts, const Desired& desired) {
  const ReplaceFile file{repository_path(desired.backend), repository_text(desired)};
  if (facts.file(file.path) == file.text) return std::nullopt;
  Change change{.description = "add the Docker package repository", .effect = file};
  if (desired.backend == Backend::Apt) {
    change.effect = RemoveFile{kListStampPath};
    change.followed_by = {file};
  }
  return change;
}

std::optional<Change> remove_repository(const Facts& facts, const Desired& desired) {
  const char* path = repository_path(desired.backend);
  if (!facts.file(path)) return std::nullopt;
  return Change{.description = "remove the Docker package repository",
                .effect = RemoveFile{kAptKeyPath},
                .followed_by = {RemoveFile{path}}};
}

Change refresh_apt_lists(const Facts& facts, const Desired& desired) {
  Change change{.description = "update the package lists", .effect = update_apt_lists()};
  if (!facts.file(repository_path(Backend::Apt))) return change;
  // apt-helper would treat an existing file as a partial download.
  change.effect = RemoveFile{kAptKeyPath};
  change.followed_by = {package_tool({"/usr/lib/apt/apt-helper", "download-file",
                                      docker_repository(desired).key_url, kAptKeyPath}),
                        update_apt_lists()};
  return change;
}

}  // namespace skep::agent::packages
