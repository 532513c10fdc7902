#include "tests/fakes/fake_certificates.h"

#include "common/reasons/certificates.h"
#include "common/strings.h"

namespace skep::fakes {
namespace {

/// Returns the word after `prefix`, or an empty string.
std::string word_after(std::string_view text, std::string_view prefix) {
  const std::size_t at = text.find(prefix);
  if (at == std::string_view::npos) return "";
  text.remove_prefix(at + prefix.size());
  return std::string(text.substr(0, text.find_first_of(kWhitespace)));
}

Utc fake_expiry(std::string_view certificate) {
  const auto count = parse_integer<std::int64_t>(word_after(certificate, " not_after="));
  return Utc(Duration(count.value_or(0)));
}

}  // namespace

std::string fake_key(std::string_view id) {
  return "private-key key=" + std::string(id) + "\n";
}

std::string fake_authority(std::string_view name) {
  return "authority name=" + std::string(name) + "\n";
}

std::string fake_request(std::string_view key) {
  return "request key=" + word_after(key, " key=") + "\n";
}

std::string fake_certificate(std::string_view request, std::string_view authority, Utc not_after) {
  return "certificate key=" + word_after(request, " key=") +
         " issuer=" + word_after(authority, " name=") +
         " not_after=" + std::to_string(not_after.time_since_epoch().count()) + "\n";
}

bool fake_accepts(std::string_view authorities, std::string_view certificate, Utc now) {
  return now < fake_expiry(certificate) &&
         contains(authorities, fake_authority(word_after(certificate, " issuer=")));
}

std::optional<x509::Defect> find_fake_defect(const x509::Identity& identity, Utc now) {
  using enum x509::Part;
  using x509::Defect;
  const std::string& certificate = identity.certificate;
  if (!identity.authorities.starts_with("authority "))
    return Defect{Authorities, Reason::CertificateUnreadable, "is not a certificate"};
  if (!certificate.starts_with("certificate "))
    return Defect{Certificate, Reason::CertificateUnreadable, "is not a certificate"};
  if (!identity.key.reveal().starts_with("private-key "))
    return Defect{Key, Reason::CertificateUnreadable, "is not a private key"};
  if (identity.key.reveal() != fake_key(word_after(certificate, " key=")))
    return Defect{Key, Reason::CertificateKeyMismatch, "does not match the certificate"};
  if (const Utc end = fake_expiry(certificate); now >= end)
    return Defect{Certificate, Reason::CertificateExpired, "expired on " + format_rfc3339(end)};
  if (fake_accepts(identity.authorities, certificate, now)) return std::nullopt;
  return Defect{Certificate, Reason::CertificateUntrusted, "is not trusted"};
}

protocol::IdentitySpec fake_identity(protocol::TrustDomain domain, int version) {
  const std::string name = std::string(to_string(domain)) + "-" + std::to_string(version);
  return {.domain = domain,
          .authorities = fake_authority(name),
          .certificate = fake_certificate(fake_request(fake_key(name)), fake_authority(name)),
          .supplied_key = Secret(fake_key(name))};
}

}  // namespace skep::fakes
