// Restores the file position after the follower of MySQL was lost. See alignment.h.

#pragma once

#include "coordinator/import/live/member.h"
#include "protocol/spec/live_import.h"

namespace skep::coordinator::live_import {

/// Makes the follower's row exact again. Call it only if the agents report
/// ImportState::PositionUnknown, which means that no member follows. Fails with
/// Reason::ImportStopped if the copy must be repeated.
Result<void> recover_file_position(const Members& members, SqlSession& source,
                                   const protocol::ImportSpec& spec, const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
