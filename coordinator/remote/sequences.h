// Lists a member's sequences, which a replica could not follow.

#pragma once

#include <string>
#include <vector>

#include "coordinator/remote/sql_session.h"

namespace skep::coordinator {

/// Returns the first few, as DATABASE.NAME.
Result<std::vector<std::string>> list_some_sequences(const InContainer& member);

}  // namespace skep::coordinator
