// Carries what applications depend on from a lost cluster's state over to its successor, and from a
// primary to its replica.

#pragma once

#include <cstddef>
#include <string>

#include "common/result.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

struct InheritedCredentials {
  std::size_t passwords = 0;
  /// The successor already has a client CA. The inherited one is stored as its next version.
  bool needs_rotation = false;
};

/// Stores the users' generated passwords and the client CA of `lost` in the state directory
/// `directory`, whose ledger has `facts`. Idempotent.
Result<InheritedCredentials> inherit_client_credentials(const StateFile& lost,
                                                        const std::string& directory,
                                                        const Facts& facts);

/// Makes the CA in `pem`, which includes its key, the cluster's client CA. Idempotent. Fails with
/// Reason::SeedRefused if another CA has already issued a certificate to one of the nodes.
Result<void> adopt_client_authority(const Secret& pem, const std::string& directory,
                                    const Facts& facts);

}  // namespace skep::coordinator
