#include "coordinator/health/expiry.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/reasons/health.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/security/certificate_profile.h"
#include "coordinator/policy/security/client_tls.h"

namespace skep::coordinator {
namespace {

using protocol::TrustDomain;

constexpr Duration kCertificateWarning = std::chrono::days(30);
constexpr Duration kCertificateCritical = std::chrono::days(7);
/// ACME clients renew when 30 days are left.
constexpr Duration kSuppliedCertificateWarning = std::chrono::days(14);
/// Replacing the Client CA involves every application, which takes time.
constexpr Duration kAuthorityWarning = std::chrono::days(180);
constexpr Duration kAuthorityCritical = std::chrono::days(30);

std::string describe_expiry(TrustDomain domain, std::string_view noun, Utc expires_at, Utc now) {
  return fmt::format("the {} {} {} on {}", to_string(domain), noun,
                     now >= expires_at ? "expired" : "expires", format_rfc3339(expires_at));
}

std::string authority_rotation_command(TrustDomain domain) {
  return domain == TrustDomain::Client ? "skep rotate client-ca" : "skep rotate ca";
}

/// Returns nullopt unless the members present the operator's own certificate.
std::optional<Utc> supplied_expiry(const Config& config) {
  const bool known = has_supplied_certificate(config) && config.client_tls.expires != Utc{};
  return known ? std::optional(config.client_tls.expires) : std::nullopt;
}

}  // namespace

void check_certificate_expiry(const PolicyInput& input, const NodeState& node,
                              Conditions& conditions) {
  if (const auto& error = node.signing.error)
    conditions.relay(error->reason, error->message, Severity::Warning).explanation =
        error->explanation;
  const IssuedCertificate* first = nullptr;
  for (const IssuedCertificate& issued : input.state.get(fact::kCertificates.of(node.name))) {
    if (!needs_certificate(input.config, node, issued.domain)) continue;
    if (first == nullptr || issued.expires_at() < first->expires_at()) first = &issued;
  }
  if (first == nullptr) return;
  const Duration left = first->expires_at() - input.now.utc;
  // A short-lived certificate raises no alarm until half of the time for its renewal has passed.
  const Duration renewal_period = first->expires_at() - first->renews_at();
  if (left > std::min(kCertificateWarning, renewal_period / 2)) return;
  const std::string command =
      is_paused(input.state, node.name) ? "skep resume " + node.name.value : "skep up";
  const std::string message =
      describe_expiry(first->domain, "certificate", first->expires_at(), input.now.utc) +
      ". Run `" + command + "` to renew it";
  const bool is_imminent = left <= std::min(kCertificateCritical, renewal_period / 4);
  conditions.add(Reason::CertificateExpiring, message, severe_if(is_imminent)).explanation = {
      .cause = "A certificate is renewed only while the service or `skep up` manages the node.",
      .fix = {command}};
}

void check_supplied_certificate(const PolicyInput& input, Conditions& conditions) {
  const auto expires_at = supplied_expiry(input.config);
  if (!expires_at || *expires_at - input.now.utc > kSuppliedCertificateWarning) return;
  const std::string message =
      describe_expiry(TrustDomain::Client, "certificate or its CA", *expires_at, input.now.utc) +
      ". Renew the files that client.tls names, then run `skep up`";
  const bool is_imminent = *expires_at - input.now.utc <= kCertificateCritical;
  conditions.add(Reason::CertificateExpiring, message, severe_if(is_imminent));
}

void check_authorities(const PolicyInput& input, const Keyring& keyring, Conditions& conditions) {
  for (const TrustDomain domain : kTrustDomains) {
    const Material& authority = keyring.active(input.state.facts, authority_of(domain));
    if (authority.public_part.empty() || !uses_authority(input.config, domain)) continue;
    const auto add = [&](ReasonCode reason, const std::string& problem, const std::string& command,
                         Grade grade) {
      const std::string message = problem + ". Run `" + command + "`";
      conditions.add(reason, message, grade).subject = to_string(domain);
    };
    const std::string rotate = authority_rotation_command(domain);
    if (!authority.can_sign)
      add(Reason::AuthorityKeyMissing, missing_authority_key(domain).message, rotate, Grade::Usual);
    const Duration left = authority.expires_at - input.now.utc;
    if (left > kAuthorityWarning) continue;
    const bool renewable = authority.can_sign && domain != TrustDomain::Client;
    add(Reason::AuthorityExpiring,
        describe_expiry(domain, "CA", authority.expires_at, input.now.utc),
        renewable ? "skep up" : rotate, severe_if(left <= kAuthorityCritical));
  }
}

Error missing_authority_key(TrustDomain domain) {
  return {Code::Refused,
          fmt::format("the {} CA has no private key, so it cannot issue or renew certificates",
                      to_string(domain)),
          Reason::AuthorityKeyMissing,
          {.cause = "No node has this key, so `skep state adopt` could not restore it.",
           .fix = {authority_rotation_command(domain)}}};
}

SecurityView build_security_view(const PolicyInput& input, const Keyring& keyring) {
  SecurityView view{.tls = input.config.security.tls,
                    .consul_acls = input.config.security.consul_acls};
  for (const NodeState& node : input.fleet.nodes) {
    for (const IssuedCertificate& issued : input.state.get(fact::kCertificates.of(node.name))) {
      if (needs_certificate(input.config, node, issued.domain))
        view.certificates.push_back({issued.domain, node.name, issued.expires_at()});
    }
    if (const auto supplied = supplied_expiry(input.config); supplied && !node.arbitrator)
      view.certificates.push_back({TrustDomain::Client, node.name, *supplied});
  }
  for (const TrustDomain domain : kTrustDomains) {
    const Material& authority = keyring.active(input.state.facts, authority_of(domain));
    if (!authority.public_part.empty() && uses_authority(input.config, domain))
      view.authorities.push_back({.domain = domain, .expires_at = authority.expires_at});
  }
  return view;
}

}  // namespace skep::coordinator
