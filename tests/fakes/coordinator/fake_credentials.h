// Stands in for coordinator/pki. Material follows from its kind and version, so nothing is stored.

#pragma once

#include "coordinator/core/events.h"
#include "coordinator/model/keyring.h"

namespace skep::coordinator {

inline constexpr std::string_view kFakeTokenPrefix = "5ec2e700-0000-0000-0000-";

/// Each secret contains "Not-to-be-seen" or kFakeTokenPrefix, for which the simulator scans. CAs do
/// not expire.
Material fake_material(CredentialVersion id);

/// Returns the material that `facts` refer to.
Keyring sample_keyring(const Facts& facts = {});

/// Signs the drafts, or fails if a request is not one of fakes::fake_request().
CertificatesSigned fake_signatures(SignCertificates effect);

}  // namespace skep::coordinator
