#include "coordinator/render/status/security.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

Duration shortest_validity(const std::vector<CertificateView>& certificates, Utc now) {
  return std::ranges::min(certificates, {}, &CertificateView::expires_at).expires_at - now;
}

std::string validity_text(Duration left) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes, std::chrono::seconds;
  if (left >= days(2)) return plural(left / days(1), "day");
  if (left >= hours(2)) return plural(left / hours(1), "hour");
  return left >= minutes(2) ? plural(left / minutes(1), "minute")
                            : plural(left / seconds(1), "second");
}

}  // namespace

std::string security_text(const SecurityView& security, Utc now) {
  if (security.certificates.empty()) return "";
  std::string text = security.tls ? "TLS on" : "TLS off (except for Docker)";
  if (!security.consul_acls) text += ", Consul ACLs off";
  const Duration left = shortest_validity(security.certificates, now);
  if (left <= Duration{0}) return text + ", a certificate has expired\n";
  text += ", certificates valid for " + validity_text(left);
  if (security.authorities.empty()) return text + "\n";
  const Duration authority_left = shortest_validity(security.authorities, now);
  if (authority_left <= Duration{0}) return text + ", a CA has expired\n";
  return text + ", CAs for " + validity_text(authority_left) + "\n";
}

void security_fields(Fields& f, const SecurityView& security) {
  const auto expiry_fields = [](Fields& e, const CertificateView& certificate) {
    e("domain", certificate.domain);
    e("expires_at", certificate.expires_at);
  };
  f("tls", security.tls);
  f("consul_acls", security.consul_acls);
  f.nested("certificates", security.certificates, [&](Fields& c, const CertificateView& issued) {
    expiry_fields(c, issued);
    c("node", issued.node);
  });
  f.nested("authorities", security.authorities, expiry_fields);
}

}  // namespace skep::coordinator
