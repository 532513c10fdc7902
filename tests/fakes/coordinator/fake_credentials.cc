#include "tests/fakes/coordinator/fake_credentials.h"

#include <fmt/format.h>

#include <utility>

#include "common/reasons/commands.h"
#include "tests/fakes/fake_certificates.h"

namespace skep::coordinator {

Material fake_material(CredentialVersion id) {
  const std::string name =
      std::string(protocol::to_string(id.kind)) + "-" + std::to_string(id.version);
  if (is_authority(id.kind)) {
    return {.public_part = fakes::fake_authority(name),
            .expires_at = std::chrono::sys_days(std::chrono::year(2200) / 1 / 1),
            .can_sign = true};
  }
  if (id.kind == Credential::ConsulTokens)
    return {.secret = Secret(fmt::format("{}{:012}", kFakeTokenPrefix, id.version))};
  return {.secret = Secret(name + "-Not-to-be-seen"),
          .public_part = id.kind == Credential::CoordinatorKey ? name : ""};
}

Keyring sample_keyring(const Facts& facts) {
  Keyring keyring;
  for (const CredentialVersion id : required_material(facts))
    keyring.entries[id] = fake_material(id);
  return keyring;
}

CertificatesSigned fake_signatures(SignCertificates effect) {
  for (IssuedCertificate& draft : effect.drafts) {
    if (!draft.request.starts_with("request ")) {
      return {effect.node, Error{Code::Invalid, "the signing request is malformed",
                                 Reason::CertificateRequestInvalid}};
    }
    draft.certificate = fakes::fake_certificate(draft.request, draft.authority, draft.expires_at());
  }
  return {effect.node, std::move(effect.drafts)};
}

}  // namespace skep::coordinator
