#include "tests/fakes/fake_identities.h"

#include "tests/fakes/fake_certificates.h"

namespace skep::fakes {

using agent::identity_file;
using x509::Part;

agent::Done FakeIdentities::handle(const agent::GenerateKey& file) const {
  files.put(file.path, fake_key(file.label));
  return {};
}

agent::GeneratedKey FakeIdentities::handle(const agent::ReadKey& file) const {
  const std::string key = fake_key(file.label);
  if (files.text(file.path) != key) return {};
  return {Secret(key), fake_request(key)};
}

agent::IdentityVerdict FakeIdentities::handle(const agent::ValidateIdentity& probe) const {
  return {find_fake_defect(probe.identity, now)};
}

void FakeIdentities::interrupt(const agent::InstallIdentity& install) const {
  files.put(identity_file(install.directory, Part::Authorities), install.identity.authorities);
  files.put(identity_file(install.directory, Part::Certificate), install.identity.certificate);
}

agent::Done FakeIdentities::handle(const agent::InstallIdentity& install) const {
  interrupt(install);
  files.put(identity_file(install.directory, Part::Key), install.identity.key.reveal());
  files.put(agent::revision_file(install.directory), install.revision);
  return {};
}

agent::InstalledIdentity FakeIdentities::handle(const agent::InspectIdentity& probe) const {
  const auto text = [&](Part part) {
    return files.text(identity_file(probe.directory, part)).value_or("");
  };
  const x509::Identity identity{text(Part::Authorities), text(Part::Certificate),
                                Secret(text(Part::Key))};
  return {identity.authorities, identity.certificate,
          files.text(agent::revision_file(probe.directory)).value_or(""),
          find_fake_defect(identity, now)};
}

}  // namespace skep::fakes
