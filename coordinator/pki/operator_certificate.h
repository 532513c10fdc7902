// The operator's client certificate: the only one that the nodes' Docker daemons accept.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/model/ledger/facts.h"

namespace skep::coordinator {

/// Makes `directory`/operator a valid DOCKER_CERT_PATH for the active Engine CA. Replaces the key
/// and certificate if they are damaged, from another CA or due for renewal. Does nothing if the CA
/// cannot sign.
Result<void> ensure_operator_certificate(const std::string& directory, const Facts& facts, Utc now);

}  // namespace skep::coordinator
