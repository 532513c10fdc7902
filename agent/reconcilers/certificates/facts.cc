#include "agent/reconcilers/certificates/facts.h"

#include "agent/effects/results.h"

namespace skep::agent::certificates {
namespace {

/// Parses the results of probes().
Result<std::vector<Facts>> read_files(const std::vector<Target>& targets,
                                      std::span<const EffectResult> results) {
  std::vector<Facts> all;
  std::size_t next = 0;
  for (const Target& target : targets) {
    ASSIGN_OR_RETURN(auto key, as<GeneratedKey>(results[next++]));
    if (!target.spec.supplied_key.empty()) key = {.key = target.spec.supplied_key};
    ASSIGN_OR_RETURN(auto installed, as<InstalledIdentity>(results[next++]));
    all.push_back({target, std::move(key), installed.revision,
                   tls::find_bad_file(target.spec.domain, installed)});
  }
  return all;
}

}  // namespace

std::vector<Target> targets(const protocol::NodeSpec& spec) {
  std::vector<Target> all;
  all.reserve(spec.tls.identities.size());
  for (const protocol::IdentitySpec& identity : spec.tls.identities) {
    const std::string domain(to_string(identity.domain));
    // With these names in the label, a host that was cloned from a node does not keep its keys.
    const std::string label = spec.cluster.value + "/" + spec.node.value + "/" + domain + "/" +
                              std::to_string(identity.key_version);
    all.push_back({.spec = identity,
                   .key_file = {"/etc/skep/keys/" + domain + ".pem", label},
                   .files = tls::inspect(spec, identity.domain)});
  }
  return all;
}

std::vector<Effect> probes(const std::vector<Target>& targets) {
  std::vector<Effect> all;
  for (const Target& target : targets) {
    all.emplace_back(target.key_file);
    all.emplace_back(target.files);
  }
  return all;
}

std::vector<Effect> follow_up_probes(const std::vector<Target>& targets,
                                     std::span<const EffectResult> results) {
  const auto all = read_files(targets, results);
  if (!all) return {};
  std::vector<Effect> validations;
  for (const Facts& facts : *all)
    validations.emplace_back(ValidateIdentity{facts.desired(), facts.target.files.usage});
  return validations;
}

Result<std::vector<Facts>> read(const std::vector<Target>& targets,
                                std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto all, read_files(targets, results));
  std::size_t next = results.size() - targets.size();
  for (Facts& facts : all) {
    ASSIGN_OR_RETURN(auto verdict, as<IdentityVerdict>(results[next++]));
    facts.defect = std::move(verdict.defect);
  }
  return all;
}

}  // namespace skep::agent::certificates
