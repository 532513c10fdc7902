// Tool: runs one of the host's programs to its end; and waiting for what has no event.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/files.h"
#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator::local {

/// A killed machine is gone within milliseconds, unless it hangs in a slow disk's write.
inline constexpr Duration kStopTimeout{20'000};
/// From start to the first sign of life of what was started here: nspawn, QEMU, depot, registry.
inline constexpr Duration kStartTimeout{10'000};

/// What it printed.  An exit status that is not 0 is an error with its last words.
Result<std::string> run_tool(const std::vector<std::string>& argv);

/// Only whether it ended with 0; for looks.
bool tool_succeeds(const std::vector<std::string>& argv);

/// Asks again until it is so; false: not within `limit`.
bool poll_until(Duration timeout, const std::function<bool()>& condition);

/// Waits for a lock that another command holds.  Code::Unavailable after kLocalLock.
Result<FileLock> wait_for_lock(const std::string& path);

}  // namespace skep::coordinator::local
