// The checks that the service makes of a request before it stores it, whoever has sent it.
//
// The commands make most of them too, but a client need not be a command. What depends on the
// state of the nodes is checked later, when the request runs (operations/definitions.h).

#pragma once

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/request.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// `config` is the applied configuration, and `view` the latest status, which may be empty. Fails
/// with Code::Invalid if no command would send the request, and otherwise with Code::Refused.
Result<void> validate_request(const Request& request, const Config& config, const Facts& facts,
                              const View& view);

}  // namespace skep::coordinator
