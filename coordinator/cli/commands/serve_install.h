// ServeInstall: `skep serve --install`; gives the exit status.

#pragma once

#include "coordinator/cli/commands/call.h"
#include "coordinator/cli/commands/place.h"

namespace skep::coordinator {

/// The state folder is where it was before an install that was cut.
Result<void> take_back(const Place& place);

/// `file` becomes a link to `to` in one stroke; what it was stays beside it, as FILE.moved.
Result<void> leave_link(const std::string& file, const std::string& to);

int install_service(const Call& call, const Place& place);

}  // namespace skep::coordinator
