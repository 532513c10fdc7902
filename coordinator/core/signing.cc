#include "coordinator/core/signing.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/health/expiry.h"
#include "coordinator/policy/security/certificate_profile.h"
#include "coordinator/policy/security/certificates.h"

namespace skep::coordinator {
namespace {

constexpr Duration kSigningRetryInterval{30'000};
/// A service that has not loaded a certificate by then reports why.
constexpr Duration kCertificateLoadTimeout{60'000};

void on_signing_failed(RunState& run, NodeState& node, Error error) {
  error.message = "cannot sign a certificate: " + error.message;
  if (error.reason == Reason::None) error.reason = Reason::CertificateSigningFailed;
  if (error.reason == Reason::CertificateRequestInvalid) {
    error.explanation = {.cause = "The node's agent is faulty or has been tampered with.",
                         .fix = {"skep replace " + node.name.value}};
  }
  const bool lacks_one = std::ranges::any_of(kTrustDomains, [&](protocol::TrustDomain domain) {
    return needs_certificate(run.config(), node, domain) &&
           issued_certificate(run.state(), node.name, domain) == nullptr;
  });
  node.signing.retry_at = run.now().tick + kSigningRetryInterval;
  if (lacks_one) return run.refuse(node, std::move(error));
  if (!node.signing.error)
    run.log_event(node.name, "", EventKind::CertificateRenewalFailed, one_line(error.message));
  node.signing.error = std::move(error);
}

}  // namespace

void renew_due_authorities(RunState& run) {
  if (run.awaits_material()) return;
  for (const auto& [id, material] : run.keyring().entries) {
    if (!is_authority_due(id.kind, material, run.now().utc)) continue;
    run.request_material(RenewAuthority{id});
    run.log_event({}, "", EventKind::AuthorityRenewed,
                  "extended the validity of " + std::string(protocol::to_string(id.kind)));
  }
}

bool sign_due_certificates(RunState& run, NodeState& node) {
  if (node.signing.busy) return true;
  if (run.now().tick < node.signing.retry_at) return false;
  auto drafts = due_certificates(run.policy_input(), run.keyring(), node);
  if (drafts.empty()) {
    node.signing.error.reset();
    return false;
  }
  for (const IssuedCertificate& draft : drafts) {
    if (run.keyring().active(run.state().facts, authority_of(draft.domain)).can_sign) continue;
    on_signing_failed(run, node, missing_authority_key(draft.domain));
    return true;
  }
  node.signing.busy = true;
  run.emit(SignCertificates{node.name, std::move(drafts)});
  return true;
}

void on_certificates_signed(RunState& run, const CertificatesSigned& event) {
  NodeState* node = run.fleet().find(event.node);
  if (node == nullptr) return;
  node->signing.busy = false;
  run.invalidate_health();
  if (!event.certificates) return on_signing_failed(run, *node, event.certificates.error());
  node->signing.error.reset();
  std::vector<IssuedCertificate> all = run.state().get(fact::kCertificates.of(node->name));
  std::vector<std::string_view> domains;
  for (const IssuedCertificate& issued : *event.certificates) {
    const auto replaced = std::erase_if(
        all, [&](const IssuedCertificate& old) { return old.domain == issued.domain; });
    if (replaced > 0) node->signing.renewed_at = run.now().tick;
    all.push_back(issued);
    domains.push_back(to_string(issued.domain));
  }
  std::ranges::sort(all, {}, &IssuedCertificate::domain);
  run.save(Put{{{fact::kCertificates.of(node->name), std::move(all)}}});
  run.log_event(node->name, "", EventKind::CertificateSigned,
                "issued " + plural(domains.size(), "certificate") + ": " + join(domains, ", "));
}

bool is_loading_certificates(const NodeState& node, Tick now) {
  if (node.signing.busy) return true;
  const auto& renewed_at = node.signing.renewed_at;
  if (!renewed_at || now - *renewed_at > kCertificateLoadTimeout) return false;
  using namespace protocol::reconciler;
  constexpr std::array kInvolved{kCertificates, kEngine, kConsul, kGalera};
  return std::ranges::any_of(kInvolved, [&](const char* name) {
    const ReconcilerStatus* status = node.reconciler(name);
    return status != nullptr &&
           (status->report.generation < node.spec.assign.generation || status->report.outdated);
  });
}

}  // namespace skep::coordinator
