// `skep-agent inspect`: the host's side of protocol/report/inspection.h.

#pragma once

#include "common/result.h"

namespace skep::agent::inspect {

/// Answers the three requests on stdin. Writes files only to $TMPDIR, which must be a new
/// directory. Fails if a request is malformed or stdin ends early. If the coordinator vanishes
/// without closing the connection, SIGALRM ends the process.
Result<void> answer_requests();

}  // namespace skep::agent::inspect
