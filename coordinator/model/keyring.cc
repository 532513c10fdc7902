#include "coordinator/model/keyring.h"

namespace skep::coordinator {

CredentialState credential_state(const Facts& facts, Credential kind) {
  return facts.get(fact::kCredential.of(protocol::to_string(kind)));
}

FactUpdate set_credential_state(Credential kind, CredentialState state) {
  return {fact::kCredential.of(protocol::to_string(kind)), state};
}

std::vector<CredentialVersion> required_material(const Facts& facts) {
  std::vector<CredentialVersion> required;
  for (const Credential kind : kStoredCredentials) {
    const CredentialState state = credential_state(facts, kind);
    if (state.oldest() != state.version) required.push_back({kind, state.oldest()});
    required.push_back({kind, state.version});
  }
  return required;
}

const Material& Keyring::get(CredentialVersion id) const {
  static const Material missing;
  const auto found = entries.find(id);
  return found == entries.end() ? missing : found->second;
}

const Material& Keyring::active(const Facts& facts, Credential kind) const {
  return get({kind, credential_state(facts, kind).active()});
}

const Material& Keyring::also_accepted(const Facts& facts, Credential kind) const {
  return get({kind, credential_state(facts, kind).also_accepted().value_or(0)});
}

std::string Keyring::authorities(const Facts& facts, protocol::TrustDomain domain) const {
  const Credential kind = authority_of(domain);
  const CredentialState state = credential_state(facts, kind);
  const std::string& newest = get({kind, state.version}).public_part;
  return state.also_accepted() ? get({kind, state.oldest()}).public_part + newest : newest;
}

}  // namespace skep::coordinator
