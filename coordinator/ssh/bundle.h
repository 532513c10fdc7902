// Reads the build ID of the agent bundle, the tar archive that becomes /opt/skep on a node.

#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace skep::coordinator::install {

/// Returns `size` bytes at `offset`, or fewer at the end of the file.
using ReadAt = std::function<std::string(std::uint64_t offset, std::size_t size)>;

/// Returns the first line of the file `build-id` in a ustar archive. Fails with Code::Corrupt if
/// the archive is malformed or has no such file.
Result<std::string> find_build_id(const ReadAt& read);

/// Like find_build_id(). Fails with Reason::AgentBundleMissing if `path` cannot be opened.
Result<std::string> read_build_id(const std::string& path);

}  // namespace skep::coordinator::install
