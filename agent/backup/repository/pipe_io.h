// Reads and writes blocking descriptors. System errors are Code::Unavailable.

#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "common/spawn.h"
#include "common/units.h"

namespace skep::backup {

/// Returns an error with `what` and the text of errno.
Error errno_error(std::string_view what);

/// Returns a pipe with a large buffer.
Result<Pipe> make_bulk_pipe();

Result<void> write_fully(int descriptor, std::string_view bytes);

/// Passes the input to `sink` in pieces, until it ends or `sink` fails.
Result<void> read_chunks(int descriptor, const std::function<Result<void>(std::string_view)>& sink);

/// Returns a function that reads a descriptor into `text`, and fails with Code::Corrupt if there is
/// more than `max`.
std::function<Result<void>(int)> collect_into(std::string& text, Bytes max);

/// Moves everything from one pipe to another without copying it. `on_progress` gets the total.
Result<void> move_stream(int from, int to, const std::function<void(Bytes)>& on_progress);

}  // namespace skep::backup
