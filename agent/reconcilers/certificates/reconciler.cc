#include "agent/reconcilers/certificates/reconciler.h"

#include <algorithm>

namespace skep::agent::certificates {

bool CertificatesReconciler::is_tolerable(const Error& /*error*/,
                                          std::span<const EffectResult> results) const {
  const auto all = read(targets_, results);
  const auto blocks = [this](const Facts& facts) { return blocks_start(facts, member_); };
  return all && std::ranges::none_of(*all, blocks);
}

Result<Decision> CertificatesReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto all, read(targets_, results));
  return certificates::decide(all, member_);
}

Findings CertificatesReconciler::findings(std::span<const EffectResult> results) const {
  const auto all = read(targets_, results);
  if (!all) return {};
  Findings found;
  for (const Facts& facts : *all) {
    const protocol::IdentitySpec& spec = facts.target.spec;
    if (!facts.key.request.empty())
      found.certificates.requests.push_back({spec.domain, spec.key_version, facts.key.request});
    if (!facts.is_current()) found.certificates.pending.push_back(spec.domain);
  }
  return found;
}

}  // namespace skep::agent::certificates
