// Carries what applications depend on from a lost cluster's state over to its successor.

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

}  // namespace skep::coordinator
