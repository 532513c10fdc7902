#include "coordinator/state/client_credentials.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/operations.h"
#include "coordinator/model/keyring.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/credential_store.h"

namespace skep::coordinator {
namespace {

bool has_issued_client_certificate(const Facts& facts) {
  return std::ranges::any_of(facts.nodes_with(fact::kCertificates), [&](const NodeId& node) {
    return std::ranges::count(facts.get(fact::kCertificates.of(node)),
                              protocol::TrustDomain::Client, &IssuedCertificate::domain) > 0;
  });
}

}  // namespace

Result<InheritedCredentials> inherit_client_credentials(const StateFile& lost,
                                                        const std::string& directory,
                                                        const Facts& facts) {
  const std::string root = directory + "/";
  InheritedCredentials inherited;
  for (const auto& [user, id] : lost.facts.all(fact::kAppliedPassword)) {
    const auto password = lost.files.find(generated_password_file(lost.facts, user));
    if (password == lost.files.end()) continue;
    const std::string path = root + generated_password_file(facts, user);
    RETURN_IF_ERROR(store_copy(directory, path, password->second));
    ++inherited.passwords;
  }

  constexpr Credential kKind = Credential::ClientCa;
  const auto authority =
      lost.files.find(credential_file({kKind, credential_state(lost.facts, kKind).active()}));
  if (authority == lost.files.end()) return inherited;
  CredentialVersion target{kKind, credential_state(facts, kKind).version};
  ASSIGN_OR_RETURN(const auto current, read_file(root + credential_file(target)));
  inherited.needs_rotation = current && *current != authority->second;
  if (inherited.needs_rotation) ++target.version;
  RETURN_IF_ERROR(store_copy(directory, root + credential_file(target), authority->second));
  return inherited;
}

Result<void> adopt_client_authority(const Secret& pem, const std::string& directory,
                                    const Facts& facts) {
  constexpr Credential kKind = Credential::ClientCa;
  const CredentialVersion id{kKind, credential_state(facts, kKind).active()};
  ASSIGN_OR_RETURN(const auto shared, Authority::parse(pem.reveal()));
  const auto own = read_credential(directory, id);
  const bool is_same = own && own->public_part == shared.certificate();
  if (!is_same && has_issued_client_certificate(facts)) {
    return refusal(Reason::SeedRefused,
                   "this cluster has another client CA than the primary. Nothing was changed",
                   {.cause = "The sites verify each other with the CA that the applications trust.",
                    .fix = {"Create the replica as a new cluster, in a new directory."}});
  }
  return store_copy(directory, directory + "/" + credential_file(id), pem.reveal());
}

}  // namespace skep::coordinator
