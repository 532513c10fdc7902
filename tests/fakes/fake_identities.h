// Performs the effects of agent/effects/identity.h with fake certificates.

#pragma once

#include "agent/effects/effect.h"
#include "tests/fakes/fake_volume.h"

namespace skep::fakes {

struct FakeIdentities {
  FakeVolume files;  // Only `text` and `put` are used.
  Utc now{};         // The host's clock.

  /// The label determines the key, so that runs can be compared.
  agent::Done handle(const agent::GenerateKey& file) const;
  agent::GeneratedKey handle(const agent::ReadKey& file) const;
  agent::IdentityVerdict handle(const agent::ValidateIdentity& probe) const;
  agent::Done handle(const agent::InstallIdentity& install) const;
  agent::InstalledIdentity handle(const agent::InspectIdentity& probe) const;

  /// Leaves the new certificate with the old key, as a power cut can.
  void interrupt(const agent::InstallIdentity& install) const;
};

template <typename T>
concept IdentityEffect = requires(const FakeIdentities& fake, const T& effect) {
  fake.handle(effect);
};

}  // namespace skep::fakes
