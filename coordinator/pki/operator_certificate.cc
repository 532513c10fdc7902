#include "coordinator/pki/operator_certificate.h"

#include "common/files.h"
#include "common/reasons/certificates.h"
#include "coordinator/config/security.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/credential_store.h"

namespace skep::coordinator {
namespace {

bool is_current_operator_identity(const std::string& folder, const std::string& authority,
                                  Utc now) {
  const auto text = [&](const char* name) {
    const auto content = read_file(folder + name, kib(64));
    return content ? content->value_or("") : "";
  };
  const x509::Identity identity{text("/ca.pem"), text("/cert.pem"), Secret(text("/key.pem"))};
  const auto defect = x509::find_defect(identity, {}, now);
  // The last check is whether the certificate suits a server, which this one must not.
  if (defect && defect->reason != Reason::CertificateUnsuitable) return false;
  const auto described = x509::describe(identity.certificate);
  return identity.authorities == authority && described &&
         described->front().not_after - now > kDefaultCertificateLifetime / 2;
}

}  // namespace

Result<void> ensure_operator_certificate(const std::string& directory, const Facts& facts,
                                         Utc now) {
  const std::string folder = directory + "/operator";
  const CredentialVersion id{Credential::EngineCa,
                             credential_state(facts, Credential::EngineCa).active()};
  ASSIGN_OR_RETURN(const auto material, read_credential(directory, id));
  if (!material.can_sign || is_current_operator_identity(folder, material.public_part, now))
    return {};
  ASSIGN_OR_RETURN(const auto authority, read_authority(directory, id));
  ASSIGN_OR_RETURN(const auto identity,
                   authority.issue_identity({.common_name = "operator",
                                             .server = false,
                                             .client = true,
                                             .lifetime = kDefaultCertificateLifetime},
                                            now));
  auto written = make_directory(folder, 0700);
  if (written) written = replace_file(folder + "/ca.pem", identity.authorities);
  if (written) written = replace_file(folder + "/key.pem", identity.key.reveal(), 0600);
  if (written) written = replace_file(folder + "/cert.pem", identity.certificate);
  return written;
}

}  // namespace skep::coordinator
