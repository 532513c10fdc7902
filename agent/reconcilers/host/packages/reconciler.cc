#include "agent/reconcilers/host/packages/reconciler.h"

#include <algorithm>
#include <set>

#include "agent/effects/results.h"

namespace skep::agent::packages {
namespace {

void add(std::vector<std::string>& to, const std::vector<std::string>& names) {
  for (const auto& name : names) {
    if (std::find(to.begin(), to.end(), name) == to.end()) to.push_back(name);
  }
}

}  // namespace

PackagesReconciler::PackagesReconciler(const Context& context)
    : system_(context.host.os_id + " " + context.host.os_version) {
  const auto backend = detect_backend(context.host);
  supported_ = backend.has_value();
  desired_.backend = backend.value_or(Backend::Apt);
  // Teardown only reinstalls Docker if it is missing, in order to remove its containers.
  const bool down = context.spec.down;
  auto names = down ? std::vector<std::string>{"engine"} : required_packages(context);
  if (!down) add(names, context.spec.packages.install);
  for (const auto& name : names) {
    add(desired_.install, resolve_name(name, desired_.backend));
    if (auto program = provided_program(name); !program.empty()) programs_.push_back(program);
  }
  desired_.may_install = desired_.install;
  add(desired_.may_install, docker_packages(desired_.backend));
  desired_.docker = resolve_name("engine", desired_.backend);
  if (!down) desired_.hold = docker_packages(desired_.backend);
  for (const auto& name : context.spec.packages.hold) {
    if (!down) add(desired_.hold, resolve_name(name, desired_.backend));
  }
  desired_.docker_repository = docker_repository(context.host);
  desired_.docker_path = context.spec.disk.docker_path;
  desired_.node = context.spec.node.value;
  desired_.btrfs_unsupported =
      is_el(context.host) && context.spec.disk.file_system == protocol::FileSystem::Btrfs;
}

std::vector<Effect> PackagesReconciler::probes() const {
  if (!supported_) return {};
  std::vector<std::string> names = desired_.install;
  add(names, desired_.hold);
  return packages::probes(desired_.backend, names);
}

std::vector<Effect> PackagesReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  if (!supported_ || desired_.docker_repository.empty()) return {};
  const auto facts = read(desired_.backend, results);
  if (!facts) return verification_probes();
  if (!needs_docker(*facts, desired_)) return {};
  return repository_probes(desired_.backend, desired_.docker.front());
}

Result<Decision> PackagesReconciler::decide(std::span<const EffectResult> results) const {
  if (!supported_) {
    return refusal(Reason::UnsupportedOs,
                   "cannot install packages on \"" + system_ +
                       "\": only Debian, Ubuntu and Enterprise Linux are supported");
  }
  auto facts = read(desired_.backend, results);
  if (!facts) {
    // If all programs exist, a corrupt rpm database is no reason to keep the member down.
    const auto programs = results.subspan(probes().size());
    if (!programs.empty() && verify(programs)) return Satisfied{};
    return std::move(facts).error();
  }
  return packages::decide(*facts, desired_);
}

std::vector<Effect> PackagesReconciler::verification_probes() const {
  return {ListDirectory{.path = "/usr/bin"}, ListDirectory{.path = "/usr/sbin"},
          ListDirectory{.path = "/sbin"}};
}

Result<void> PackagesReconciler::verify(std::span<const EffectResult> results) const {
  std::set<std::string> present;
  for (const EffectResult& result : results) {
    auto listed = as<DirectoryListing>(result);
    if (!listed) return std::move(listed).error();
    if (listed->names) present.insert(listed->names->begin(), listed->names->end());
  }
  for (const auto& program : programs_) {
    if (!present.contains(program)) {
      return Error{Code::Corrupt, program + " is missing although its package is installed",
                   Reason::ProgramMissing};
    }
  }
  return {};
}

}  // namespace skep::agent::packages
