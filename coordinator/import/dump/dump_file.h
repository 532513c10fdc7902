// Reads the statements of a dump from a file.

#pragma once

#include <functional>
#include <string>

#include "common/result.h"
#include "common/units.h"
#include "coordinator/import/dump/splitter.h"

namespace skep::coordinator::dump {

/// Both sizes refer to the file as it is stored, before decompression.
struct ReadProgress {
  Bytes done;
  Bytes total;
};

using StatementHandler = std::function<Result<void>(Statement, const ReadProgress&)>;

/// Calls `handle` for each statement, and stops at its first error. Recognizes gzip, zstd, xz,
/// bzip2 and lz4 by the file's contents, and runs that program. Fails with Code::Invalid if `path`
/// is not a readable regular file, or if it is damaged or truncated.
Result<void> read_dump(const std::string& path, const Server& server,
                       const StatementHandler& handle);

}  // namespace skep::coordinator::dump
