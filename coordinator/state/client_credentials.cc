#include "coordinator/state/client_credentials.h"

#include "common/files.h"
#include "coordinator/model/keyring.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/credential_store.h"

namespace skep::coordinator {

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

}  // namespace skep::coordinator
