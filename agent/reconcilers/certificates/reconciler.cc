#include "agent/reconcilers/certificates/reconciler.h"

#include <algorithm>

#include "common/reasons/certificates.h"

namespace skep::agent::certificates {
namespace {

using protocol::TrustDomain;

/// A new spec starts a pass at once, so this matters only if the clock is wrong.
constexpr Duration kRecheckInterval{3'000};

std::string certificate_name(const Facts& facts) {
  return "the " + std::string(to_string(facts.target.spec.domain)) + " certificate";
}

/// Returns one change that generates all missing keys, if there are any.
std::optional<Change> generate_keys(const std::vector<Facts>& all) {
  std::vector<Effect> effects;
  for (const Facts& facts : all) {
    const ReadKey& file = facts.target.key_file;
    if (facts.key.key.empty()) effects.emplace_back(GenerateKey{file.path, file.label});
  }
  if (effects.empty()) return std::nullopt;
  return Change{.description = "generate TLS keys",
                .effect = effects.front(),
                .restores_service = true,
                .followed_by = {effects.begin() + 1, effects.end()}};
}

Change install(const Facts& facts, const Member& member) {
  const Target& target = facts.target;
  const bool is_new = facts.revision != facts.desired_revision();
  Change change{.description = (is_new ? "install " : "restore ") + certificate_name(facts),
                .effect = InstallIdentity{target.files.directory, target.files.group,
                                          facts.desired(), facts.desired_revision()},
                .restores_service = is_new || member.serving == Serving::No};
  if (facts.bad_file && !facts.revision.empty())
    change.description += ": " + facts.bad_file->message;
  if (is_new) change.affects = tls::consumer(target.spec.domain);
  return change;
}

/// A new identity makes Docker wait for a restart, which is not allowed while the member joins.
/// That wait must not hold back the recovery from an outage.
bool is_postponed(const Facts& facts, const Member& member) {
  const bool intact = !facts.bad_file || !facts.bad_file->modified;
  return facts.target.spec.domain == TrustDomain::Engine && intact &&
         member.serving == Serving::Starting;
}

/// Explains why an identity that is not current cannot be installed now.
Error obstacle(const Facts& facts) {
  const protocol::IdentitySpec& spec = facts.target.spec;
  if (!facts.defect) {
    return {Code::Unavailable, certificate_name(facts) + " is replaced once MariaDB has joined",
            Reason::AwaitingCertificate};
  }
  const x509::Defect& defect = *facts.defect;
  if (spec.certificate.empty() || (defect.part == x509::Part::Key && spec.supplied_key.empty())) {
    return {Code::Unavailable, "waiting for the coordinator to sign " + certificate_name(facts),
            Reason::AwaitingCertificate};
  }
  const std::string file = identity_file(facts.target.files.directory, defect.part);
  const bool is_new = facts.revision != facts.desired_revision();
  return {Code::Invalid,
          (is_new ? "the new " : "") + file + " " + defect.predicate,
          defect.reason,
          {.cause = is_new ? "Skep does not install a certificate that peers would reject."
                           : "Peers reject this certificate.",
           .fix = {tls::renewal_advice(spec, defect.reason)}}};
}

}  // namespace

bool blocks_start(const Facts& facts, const Member& member) {
  const bool runs = member.serving != Serving::No && member.serving != Serving::Unknown;
  if (runs || !facts.bad_file) return false;
  // A member that has failed to reach its peers does not accept the SQL to load a new certificate.
  return facts.bad_file->modified ||
         (facts.target.spec.domain == TrustDomain::Galera && member.has_peers);
}

Result<Decision> decide(const std::vector<Facts>& all, const Member& member) {
  if (auto change = generate_keys(all)) return *std::move(change);
  for (const Facts& facts : all) {
    if (!facts.is_current() && !facts.defect && !is_postponed(facts, member))
      return install(facts, member);
  }
  for (const Facts& facts : all) {
    if (blocks_start(facts, member)) return to_wait({obstacle(facts), kRecheckInterval});
  }
  for (const Facts& facts : all) {
    if (!facts.is_current()) return obstacle(facts);
  }
  return Satisfied{};
}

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
