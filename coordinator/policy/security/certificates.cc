// Decides which certificates to sign for a node, and which of them its spec carries.
//
// A node has one identity (key, certificate and trusted CAs) in each trust domain: Docker's engine,
// Consul, Galera and the clients. It generates the key itself, and reports a signing request. The
// ledger keeps that request, so a renewal needs nothing from the node.
//
// Two rules shape this file. A spec never pairs a certificate with a key of another version. And
// Docker cannot reload a certificate, so a new Engine certificate means a restart, and is issued
// only when the cluster can afford one.

#include "coordinator/policy/security/certificates.h"

#include <algorithm>
#include <utility>

#include "coordinator/policy/explain/view_builder.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/security/certificate_profile.h"

namespace skep::coordinator {
namespace {

using protocol::TrustDomain;

/// Limits the ledger writes that a faulty agent can cause by changing its requests.
constexpr Duration kChangedRequestInterval{5'000};

/// Returns whether the node keeps its key in spite of a rotation: Docker's until its restart, and
/// an adopted one until there is a CA that can sign for a new key.
bool is_identity_held(const ClusterState& state, const NodeId& node, TrustDomain domain) {
  const IssuedCertificate* issued = issued_certificate(state, node, domain);
  if (issued == nullptr) return false;
  if (domain == TrustDomain::Engine && state.get(fact::kEngineIdentityHeld.of(node))) return true;
  const bool is_adopted = issued->request.empty();  // Found by `skep state adopt`.
  return is_adopted &&
         issued->authority_version == credential_state(state.facts, authority_of(domain)).active();
}

std::uint64_t wanted_key_version(const ClusterState& state, const NodeId& node,
                                 TrustDomain domain) {
  return is_identity_held(state, node, domain)
             ? issued_certificate(state, node, domain)->key_version
             : credential_state(state.facts, Credential::NodeKeys).active();
}

/// Returns the request for the key that the node should use, or "" if it has not sent one yet.
std::string_view request_to_sign(const PolicyInput& input, const NodeState& node,
                                 TrustDomain domain) {
  const std::uint64_t version = wanted_key_version(input.state, node.name, domain);
  const IssuedCertificate* issued = issued_certificate(input.state, node.name, domain);
  std::string_view recorded;
  if (issued != nullptr && issued->key_version == version) recorded = issued->request;
  const auto& renewed_at = node.signing.renewed_at;
  const bool too_soon = renewed_at && input.now.tick - *renewed_at < kChangedRequestInterval;
  const ReconcilerStatus* status = node.reconciler(protocol::reconciler::kCertificates);
  if (status == nullptr || (too_soon && !recorded.empty())) return recorded;
  for (const protocol::SigningRequest& reported : status->report.findings.certificates.requests) {
    if (reported.domain == domain && reported.key_version == version) return reported.request;
  }
  return recorded;
}

/// A new Engine certificate restarts Docker. With a running member that needs a permit, and the
/// wait for one must not hold back a repair. `needed` means that the old certificate is unusable.
bool may_renew_engine(const PolicyInput& input, const NodeState& node, bool needed) {
  const ClusterState& state = input.state;
  if (is_tearing_down(input)) return false;
  // Without a running member, the restart disrupts nothing and needs no permit.
  const bool member_is_down = node.health && !node.health->galera.container_running;
  if (needed && member_is_down) return true;
  if (!needed && is_identity_held(state, node.name, TrustDomain::Engine)) return false;
  // An operation decides which node is out of service, so wait until it restarts this Docker.
  if (const Operation* operation = current_operation(state)) {
    const Step& step = operation->steps[operation->current];
    return step.kind == StepKind::RestartDocker && step.node == node.name;
  }
  if (input.request.kind() != RunKind::Up && input.request.kind() != RunKind::Watch) return false;
  return open_recovery(state) == nullptr &&
         std::ranges::all_of(input.fleet.nodes, [&](const NodeState& other) {
           return other.phase == Phase::Online &&
                  displayed_stage(input, other) == protocol::Stage::Serving;
         });
}

bool should_replace(const PolicyInput& input, const NodeState& node,
                    const IssuedCertificate& issued, const IssuedCertificate& draft) {
  if (issued.request.empty()) return !is_identity_held(input.state, node.name, draft.domain);
  const bool key_changed =
      issued.key_version != draft.key_version || issued.request != draft.request;
  if (key_changed) return true;
  const Utc now = input.now.utc;
  // A certificate from the future was issued by a wrong clock.
  const bool is_valid_now = now >= issued.issued_at - kBackdating && now < issued.expires_at();
  const bool needed = issued.profile != draft.profile || !is_valid_now;
  const bool due = needed || now >= issued.renews_at() || issued.authority != draft.authority;
  return due && (draft.domain != TrustDomain::Engine || may_renew_engine(input, node, needed));
}

}  // namespace

const IssuedCertificate* issued_certificate(const ClusterState& state, const NodeId& node,
                                            TrustDomain domain) {
  const auto& all = state.facts.get(fact::kCertificates.of(node));
  const auto found = std::ranges::find(all, domain, &IssuedCertificate::domain);
  return found == all.end() ? nullptr : &*found;
}

std::vector<IssuedCertificate> due_certificates(const PolicyInput& input, const Keyring& keyring,
                                                const NodeState& node) {
  const ClusterState& state = input.state;
  // A paused node would not install them, and status would then show the wrong expiry.
  if (is_paused(state, node.name)) return {};
  std::vector<IssuedCertificate> due;
  for (const TrustDomain domain : kTrustDomains) {
    const std::string_view request = request_to_sign(input, node, domain);
    if (request.empty() || !needs_certificate(input.config, node, domain)) continue;
    const Material& authority = keyring.active(state.facts, authority_of(domain));
    IssuedCertificate draft{
        .domain = domain,
        .key_version = wanted_key_version(state, node.name, domain),
        .request = std::string(request),
        .profile = certificate_profile(input, node, domain),
        .issued_at = std::chrono::floor<std::chrono::seconds>(input.now.utc),
        .authority_version = credential_state(state.facts, authority_of(domain)).active(),
        .authority = authority.public_part};
    const IssuedCertificate* issued = issued_certificate(state, node.name, domain);
    if (issued == nullptr || (authority.can_sign && should_replace(input, node, *issued, draft)))
      due.push_back(std::move(draft));
  }
  return due;
}

bool is_authority_due(Credential kind, const Material& material, Utc now) {
  // Applications have their own copies of the Client CA. Renewing it early would only silence the
  // warning that those expire.
  const Duration margin = kind == Credential::ClientCa ? Duration{0} : kDefaultCertificateLifetime;
  return material.can_sign && (now < material.valid_from || now + margin >= material.expires_at);
}

protocol::TlsSpec build_common_tls_spec(const PolicyInput& input, const Keyring& keyring) {
  const Facts& facts = input.state.facts;
  protocol::TlsSpec tls;
  for (const TrustDomain domain : kTrustDomains) {
    if (!uses_authority(input.config, domain)) continue;
    tls.identities.push_back({.domain = domain, .authorities = keyring.authorities(facts, domain)});
  }
  return tls;
}

void add_certificates(const PolicyInput& input, const NodeState& node, protocol::TlsSpec& tls) {
  std::erase_if(tls.identities, [&](const protocol::IdentitySpec& identity) {
    return !needs_certificate(input.config, node, identity.domain);
  });
  for (protocol::IdentitySpec& identity : tls.identities) {
    identity.key_version = wanted_key_version(input.state, node.name, identity.domain);
    const IssuedCertificate* issued = issued_certificate(input.state, node.name, identity.domain);
    if (issued == nullptr) continue;
    if (issued->key_version == identity.key_version) identity.certificate = issued->certificate;
    // Engines do not talk to each other, so each changes its CA and certificate in one restart.
    if (identity.domain == TrustDomain::Engine) identity.authorities = issued->authority;
  }
}

bool has_current_certificates(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  if (!node.spec.sent || node.signing.busy) return false;
  return std::ranges::all_of(kTrustDomains, [&](TrustDomain domain) {
    if (!needs_certificate(input.config, node, domain)) return true;
    const IssuedCertificate* issued = issued_certificate(state, node.name, domain);
    const protocol::IdentitySpec* sent = node.spec.sent->tls.find(domain);
    if (issued == nullptr || sent == nullptr || sent->certificate != issued->certificate)
      return false;
    const std::uint64_t active = credential_state(state.facts, authority_of(domain)).active();
    return issued->key_version == wanted_key_version(state, node.name, domain) &&
           (issued->authority_version == active || is_identity_held(state, node.name, domain));
  });
}

}  // namespace skep::coordinator
