#include "agent/reconcilers/host/packages/reconciler.h"

#include <set>

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/docker_packages.h"
#include "common/reasons/host.h"

namespace skep::agent::packages {

PackagesReconciler::PackagesReconciler(const Context& context, bool changes_joined_node)
    : supported_(detect_backend(context.host).has_value()), desired_(make_desired(context)) {
  desired_.changes_joined_node = changes_joined_node;
}

std::vector<Effect> PackagesReconciler::probes() const {
  return supported_ ? packages::probes(desired_) : std::vector<Effect>{};
}

std::vector<Effect> PackagesReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  if (!supported_) return {};
  const auto facts = read(desired_, results);
  if (facts) return packages::follow_up_probes(*facts, desired_);
  return desired_.backend == Backend::Apt ? std::vector<Effect>{} : verification_probes();
}

Result<Decision> PackagesReconciler::decide(std::span<const EffectResult> results) const {
  if (!supported_) {
    return refusal(Reason::UnsupportedOs,
                   "cannot install packages on \"" + desired_.host.os_id + " " +
                       desired_.host.os_version +
                       "\": only Debian, Ubuntu and Enterprise Linux are supported");
  }
  auto facts = read(desired_, results);
  if (!facts) {
    // If all programs exist, a corrupt rpm database is no reason to keep the member down.
    const auto programs = results.subspan(probes().size());
    if (!desired_.changes_joined_node && !programs.empty() && verify(programs)) return Satisfied{};
    return std::move(facts).error();
  }
  return packages::decide(*facts, desired_, results);
}

Findings PackagesReconciler::findings(std::span<const EffectResult> results) const {
  if (!supported_) return {};
  const auto facts = read(desired_, results);
  return {.packages = {facts ? installed_docker_version(*facts, desired_) : ""}};
}

std::vector<Effect> PackagesReconciler::verification_probes() const {
  return {ListDirectory{.path = "/usr/bin"}, ListDirectory{.path = "/usr/sbin"},
          ListDirectory{.path = "/sbin"}};
}

Result<void> PackagesReconciler::verify(std::span<const EffectResult> results) const {
  std::set<std::string> present;
  for (const EffectResult& result : results) {
    ASSIGN_OR_RETURN(auto listed, as<DirectoryListing>(result));
    if (listed.names) present.insert(listed.names->begin(), listed.names->end());
  }
  for (const auto& program : desired_.programs) {
    if (!present.contains(program)) {
      return Error{Code::Corrupt, program + " is missing although its package is installed",
                   Reason::ProgramMissing};
    }
  }
  return {};
}

}  // namespace skep::agent::packages
