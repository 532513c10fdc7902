#include "coordinator/render/status/security.h"

#include <algorithm>
#include <nlohmann/json.hpp>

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

Json expiries_json(const std::vector<CertificateView>& certificates) {
  Json list = Json::array();
  for (const CertificateView& certificate : certificates) {
    list.push_back({{"domain", to_string(certificate.domain)},
                    {"expires_at", format_rfc3339(certificate.expires_at)}});
    if (!certificate.node.empty()) list.back()["node"] = certificate.node.value;
  }
  return list;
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

Json security_json(const SecurityView& security) {
  return {{"tls", security.tls},
          {"consul_acls", security.consul_acls},
          {"certificates", expiries_json(security.certificates)},
          {"authorities", expiries_json(security.authorities)}};
}

}  // namespace skep::coordinator
